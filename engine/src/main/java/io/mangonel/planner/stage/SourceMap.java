package io.mangonel.planner.stage;

import io.mangonel.planner.ir.Expression.Origin;
import io.mangonel.planner.text.ErrorText;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.TextEdits.Range;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Leads from a place in the SQL of a task back to the statement that the user wrote, for error
 * messages. Positions are only computed when a task has failed.
 *
 * @param statement as the user wrote it; empty when no line of it can be shown
 * @param rewrites the steps that made of it the text that DuckDB planned, or runs whole
 * @param casts the origins of the stage's casts in that text, by {@link #key}
 */
public record SourceMap(
    String statement, List<List<TextEdits.Edit>> rewrites, Map<Integer, Origin> casts) {
  public static final SourceMap NONE = ofCasts(Map.of());

  /** A longer statement does not travel with each stage, and its errors show no line. */
  private static final int CHARACTERS_MAX = 64 << 10;

  public SourceMap {
    rewrites = List.copyOf(rewrites);
    casts = Collections.unmodifiableMap(new TreeMap<>(casts));
  }

  public static SourceMap ofCasts(Map<Integer, Origin> casts) {
    return new SourceMap("", List.of(), casts);
  }

  /** Identifies a cast of a stage by its SQL, however that is indented. */
  public static int key(String sql) {
    return sql.replace(" ", "").hashCode();
  }

  /**
   * The map for casts whose origins are in this text.
   *
   * @param startBytes the position that DuckDB gave to the text's first character; smaller ones are
   *     in views
   */
  public SourceMap in(TextEdits text, int startBytes) {
    Map<Integer, Origin> shifted = new TreeMap<>();
    casts.forEach((key, at) ->
        shifted.put(key, new Origin(at.startBytes() - startBytes, at.lengthBytes(), at.column())));
    return ofCasts(shifted).preceded(text);
  }

  /** The map that leads one step further back: these edits made {@link #statement}. */
  public SourceMap from(TextEdits edits) {
    return statement.isEmpty() ? this : preceded(edits);
  }

  private SourceMap preceded(TextEdits edits) {
    return edits.original().length() > CHARACTERS_MAX
        ? ofCasts(casts)
        : new SourceMap(
            edits.original(),
            Stream.concat(Stream.of(edits.edits()), rewrites.stream()).toList(),
            casts);
  }

  /** The text that DuckDB planned, or runs whole. */
  public String rewritten() {
    return rewrites.isEmpty() ? statement : steps().getLast().edited();
  }

  /** The message with the user's line for a range of {@link #rewritten}. */
  public String withLine(String message, Range range) {
    Range original = range;
    for (TextEdits step : steps().reversed()) {
      original = step.originalOf(original);
    }
    return ErrorText.of(message, statement, statement.isEmpty() ? null : original);
  }

  private List<TextEdits> steps() {
    List<TextEdits> steps = new ArrayList<>();
    for (List<TextEdits.Edit> rewrite : rewrites) {
      var step = new TextEdits(steps.isEmpty() ? statement : steps.getLast().edited());
      rewrite.forEach(edit -> step.replace(edit.start(), edit.end(), edit.replacement()));
      steps.add(step);
    }
    return steps;
  }
}
