package io.mangonel.executor.task;

import io.mangonel.planner.database.DuckDbError;
import io.mangonel.planner.database.Json;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.stage.SourceMap;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.text.ErrorText;
import io.mangonel.planner.text.TextEdits;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Words an error for the person who wrote the statement: with that person's line and column names
 * in place of those of the SQL that the task ran.
 */
final class ErrorPlace {
  private static final String FROM_COLUMN = " when casting from source column ";

  /** The end of a failed cast's message. A value that is quoted is followed by its target type. */
  private static final Pattern SOURCE_COLUMN =
      Pattern.compile(FROM_COLUMN + "(?!.*' to )([^\n]*)\\z");

  private static final Pattern STAGE_COLUMN = Pattern.compile("\\bc\\d+\\b");

  /** With columns of a stage, or casts that nobody wrote. */
  private static final Pattern STAGE_EXPRESSION =
      Pattern.compile(
          "\\A([\\w ]+ Error: Division by zero) in expression"
              + " (?>.*?(?:\\bc\\d+\\b|CAST\\()).*?\\. (?=Use TRY\\()");

  private ErrorPlace() {}

  /**
   * The message with the user's line, or without one.
   *
   * @param executed the SQL to which the error's position refers; empty when it is not the stage's
   */
  static String ofUser(DuckDbError error, String executed, StagePlan plan) {
    TextEdits.Range range = executed.isEmpty() ? null : Json.location(error.location(), executed);
    return plan.inputs().stream().anyMatch(StageInput.Files.class::isInstance)
        ? inWholeStatement(error.message(), executed, range, plan.source())
        : inStage(
            error.message(),
            range == null ? "" : executed.substring(range.start(), range.end()),
            plan.source());
  }

  private static String inWholeStatement(
      String message, String executed, TextEdits.@Nullable Range range, SourceMap source) {
    String statement = source.rewritten();
    int start = executed.indexOf(statement);
    return range == null
            || start < 0
            || range.start() < start
            || range.start() >= start + statement.length()
        ? message
        : source.withLine(message, range.shifted(-start));
  }

  private static String inStage(String message, String failed, SourceMap source) {
    Expression.Origin origin = source.casts().get(SourceMap.key(failed));
    String column =
        origin == null || origin.column().isEmpty() ? "" : FROM_COLUMN + origin.column();
    Matcher named = SOURCE_COLUMN.matcher(message);
    boolean ours =
        named.find(Math.max(0, message.lastIndexOf(FROM_COLUMN)))
            && (origin != null || STAGE_COLUMN.matcher(named.group(1)).find());
    String text = ours ? message.substring(0, named.start()) + column : message;
    text = STAGE_EXPRESSION.matcher(text).replaceFirst("$1. ");
    if (origin == null || origin.startBytes() < 0) {
      return text;
    }
    String planned = source.rewritten();
    return source.withLine(
        text,
        new TextEdits.Range(
            ErrorText.characterOf(planned, origin.startBytes()),
            ErrorText.characterOf(planned, origin.startBytes() + origin.lengthBytes())));
  }
}
