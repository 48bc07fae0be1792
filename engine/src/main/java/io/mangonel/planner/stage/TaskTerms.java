package io.mangonel.planner.stage;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a user's rights and limits demand of a task. They are the first entry of its prelude, which
 * is no SQL: an executor that does not know them fails the task instead of ignoring them.
 *
 * @param concealed whether the task reads rows or columns that its user must not see
 * @param secrets the names of the secrets that it needs
 */
public record TaskTerms(
    long memoryBytes,
    long spillBytes,
    long resultRows,
    long resultBytes,
    boolean concealed,
    List<String> secrets) {
  public static final long UNLIMITED = Long.MAX_VALUE;
  public static final TaskTerms NONE =
      new TaskTerms(UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED, false, List.of());

  /** Replaces the text of an error that could quote what a view hides. */
  public static final String WITHHELD =
      "the details are withheld, because the statement reads a view that hides rows or columns from you";

  private static final String MARK = "MANGONEL TERMS ";
  private static final int VERSION = 1;

  public TaskTerms {
    secrets = List.copyOf(secrets);
  }

  /** Returns only the kind of an error. */
  public static String withheld(String message) {
    Matcher kind = Pattern.compile("[A-Z][A-Za-z ]{1,30}? Error: ").matcher(message);
    return (kind.lookingAt() ? kind.group() : "an input cannot be read: ") + WITHHELD;
  }

  public static boolean areIn(String prelude) {
    return prelude.startsWith(MARK);
  }

  public static TaskTerms of(StagePlan stage) {
    if (stage.prelude().isEmpty() || !areIn(stage.prelude().getFirst())) {
      return NONE;
    }
    var in =
        new RecordReader(
            Bytes.of(
                Base64.getDecoder().decode(stage.prelude().getFirst().substring(MARK.length()))));
    in.version("terms", VERSION);
    return new TaskTerms(
        in.number(), in.number(), in.number(), in.number(), in.flag(), in.list(RecordReader::text));
  }

  /** Returns the plan whose tasks run under these terms. */
  public QueryPlan imposedOn(QueryPlan plan) {
    if (equals(NONE)) {
      return plan;
    }
    Bytes encoded =
        new RecordWriter()
            .number(VERSION)
            .number(memoryBytes)
            .number(spillBytes)
            .number(resultRows)
            .number(resultBytes)
            .flag(concealed)
            .list(secrets, RecordWriter::text)
            .toBytes();
    String entry = MARK + Base64.getEncoder().encodeToString(encoded.toByteArray());
    return plan.withStages(stage ->
        new StagePlan(
            stage.id(),
            stage.tasks(),
            Stream.concat(Stream.of(entry), stage.prelude().stream()).toList(),
            stage.catalog(),
            stage.sql(),
            stage.inputs(),
            stage.output(),
            stage.deterministic(),
            stage.estimatedRows(),
            stage.source()));
  }
}
