package io.mangonel.planner.database;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An error of DuckDB. Decisions go by its kind, because its text may quote the user's data.
 *
 * @param kind as DuckDB names it; empty for an error that is not DuckDB's
 * @param location its place in the statement, as {@link Json#location} reads it; empty for none
 */
public record DuckDbError(String kind, String text, String location) {
  private static final Pattern KIND = Pattern.compile("([A-Z][A-Za-z ]{1,30}?) Error: ");
  private static final String JSON_START = "{\"exception_type\":";

  /** A text quotes values of any length. */
  private static final ObjectMapper JSON =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
              .build());

  /** Reads both forms: JSON under {@code errors_as_json}, else a text that begins with the kind. */
  public static DuckDbError of(Exception error) {
    String message = String.valueOf(error.getMessage());
    if (message.startsWith(JSON_START)) {
      try {
        JsonNode fields = JSON.readTree(message);
        return new DuckDbError(
            fields.path("exception_type").asText(),
            fields.path("exception_message").asText(),
            fields.path("location").asText());
      } catch (JsonProcessingException cutOff) {
        return new DuckDbError("", message, "");
      }
    }
    Matcher kind = KIND.matcher(message);
    return kind.lookingAt()
        ? new DuckDbError(kind.group(1), message.substring(kind.end()), "")
        : new DuckDbError("", message, "");
  }

  /** Kind and text, as DuckDB's shell shows them. */
  public String message() {
    return kind.isEmpty() ? text : kind + " Error: " + text;
  }

  /** Whether the instance refuses all further statements, as it does after an internal error. */
  public boolean isFatal() {
    return kind.equals("FATAL") || kind.equals("INTERNAL");
  }
}
