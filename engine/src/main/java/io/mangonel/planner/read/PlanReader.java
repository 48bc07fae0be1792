package io.mangonel.planner.read;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@code json_serialize_plan(sql, optimize := true)} gives for one statement. It never
 * guesses: a part it does not know makes the whole plan {@link ReadOutcome.Unsupported}. Safe for
 * use by several threads.
 */
public final class PlanReader {
  /**
   * Every phase recurses over the plan. An expression takes two levels of JSON, and 700 nested
   * expressions overflow a stack of 1 MiB.
   */
  private static final int NESTING_DEPTH_MAX = 1_000;

  private static final String NO_JSON = "plan has no JSON form";

  private static final int STRING_LENGTH_MAX = 64 * 1024 * 1024;

  private static final ObjectMapper JSON =
      new ObjectMapper(
          JsonFactory.builder()
              .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
              .streamReadConstraints(
                  StreamReadConstraints.builder()
                      .maxNestingDepth(NESTING_DEPTH_MAX)
                      .maxStringLength(STRING_LENGTH_MAX)
                      .build())
              .build());

  /**
   * Each value in a list, map or STRUCT starts with this. A string cannot contain it, because its
   * quotes are escaped.
   */
  private static final String ELEMENT = "{\"is_null\":";

  private static final int ELEMENT_CHARACTERS = 4;

  /** A string constant starts with this. */
  private static final String TEXT = "\"value\":\"";

  private final FunctionStability stability;

  public PlanReader(FunctionStability stability) {
    this.stability = stability;
  }

  /**
   * Estimates the length of the plan's constants as SQL. A folded constant such as {@code
   * range(1000000)} can be far longer than the statement.
   */
  public static long constantCharacters(String json) {
    long characters = 0;
    for (int at = json.indexOf(ELEMENT); at >= 0; at = json.indexOf(ELEMENT, at + 1)) {
      characters += ELEMENT_CHARACTERS;
    }
    for (int at = json.indexOf(TEXT); at >= 0; at = json.indexOf(TEXT, at)) {
      int start = at + TEXT.length();
      at = endOfText(json, start);
      characters += at - start;
    }
    return characters;
  }

  private static int endOfText(String json, int start) {
    int at = start;
    while (at < json.length() && json.charAt(at) != '"') {
      at += json.charAt(at) == '\\' ? 2 : 1;
    }
    return Math.min(at, json.length());
  }

  /**
   * @param json the function's value; null when DuckDB could not write the plan as JSON
   */
  public ReadOutcome read(@Nullable String json) {
    if (json == null) {
      return new ReadOutcome.Unsupported(NO_JSON);
    }
    try {
      JsonNode document = parsed(json);
      if (!document.isObject()) {
        return new ReadOutcome.Unsupported(NO_JSON);
      }
      if (document.path("error").asBoolean()) {
        return new ReadOutcome.NoPlan(
            document.path("error_type").asText().toLowerCase(Locale.ROOT),
            document.path("error_message").asText());
      }
      JsonObject fields = new JsonObject("plan", document).empty("error");
      if (fields.elements("plans").size() != 1) {
        return new ReadOutcome.Unsupported(fields.elements("plans").size() + " statements");
      }
      return new ReadOutcome.Plan(
          new OperatorReader(stability).plan(fields.elements("plans").getFirst()));
    } catch (UnsupportedPlan unsupported) {
      return new ReadOutcome.Unsupported(unsupported.reason());
    } catch (JsonProcessingException notJson) {
      return new ReadOutcome.Unsupported(NO_JSON);
    }
  }

  /** DuckDB spells NaN in a way that Jackson does not know. */
  private static JsonNode parsed(String json) throws JsonProcessingException {
    try {
      return JSON.readTree(json);
    } catch (JsonProcessingException unknownWord) {
      return JSON.readTree(json.replace("\"value\":NAN", "\"value\":NaN"));
    }
  }
}
