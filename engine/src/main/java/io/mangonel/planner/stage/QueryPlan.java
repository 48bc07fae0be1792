package io.mangonel.planner.stage;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.input.FilePin;
import io.mangonel.planner.text.TextEdits;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A statement cut into stages. The last stage is the root: it has a {@link StageOutput.Result},
 * each of its tasks a part of the answer; or one task and a {@link StageOutput.Publish} for what
 * the stage before it wrote.
 *
 * @param stages producers before consumers; {@code stages.get(i).id() == i}
 * @param columns the answer's columns from the bound plan: names may repeat or be empty
 * @param fallback why the whole statement runs as one task on one executor, or null when it was
 *     distributed
 * @param analyze whether the answer is not the rows of the root but what became of each stage;
 *     {@code columns} are then those of that text
 * @param small whether it is one stage with so little to read that it may use an executor's lane
 * @param notices what the answer says about how files are read
 */
public record QueryPlan(
    List<StagePlan> stages,
    List<ResultColumn> columns,
    @Nullable String fallback,
    boolean analyze,
    boolean small,
    List<String> notices) {
  /**
   * The most tasks that a stage gets to save memory. A shuffle may have a file for each pair of
   * them.
   */
  public static final int SMALL_TASKS_MAX = 128;

  public QueryPlan {
    // The stored JSON of a plan has no notices: they follow it.
    notices = notices == null ? List.of() : List.copyOf(notices);
    stages = List.copyOf(stages);
    columns = List.copyOf(columns);
  }

  /** A plan whose rows are the answer. */
  public QueryPlan(
      List<StagePlan> stages,
      List<ResultColumn> columns,
      @Nullable String fallback,
      boolean small) {
    this(stages, columns, fallback, false, small, List.of());
  }

  /** The only column of the answer of a statement that writes, as in DuckDB. */
  public static final ResultColumn COUNT = new ResultColumn("Count", "BIGINT", "BIGINT");

  /**
   * A plan whose last stage's rows are the answer, or are written and counted.
   *
   * @param stages the last one has a {@link StageOutput.Result} or a {@link StageOutput.Write}
   * @param columns of its rows
   */
  public static QueryPlan of(
      List<StagePlan> stages,
      List<ResultColumn> columns,
      @Nullable String fallback,
      boolean small) {
    StagePlan last = stages.getLast();
    if (!(last.output() instanceof StageOutput.Write(WriteTarget target, var _, var _, var _))) {
      return new QueryPlan(stages, columns, fallback, small);
    }
    var written =
        new StageInput.Exchange(
            "written", last.id(), EdgeKind.ALL, List.of(), List.of(), List.of(), null);
    List<StagePlan> all = new ArrayList<>(stages);
    all.add(
        new StagePlan(
            last.id() + 1,
            1,
            List.of(),
            "",
            List.of(written),
            new StageOutput.Publish(target),
            true,
            1));
    return new QueryPlan(all, List.of(COUNT), fallback, false);
  }

  /** Returns whether the statement writes files. Its answer is then a row count. */
  public boolean writes() {
    return stages.getLast().output() instanceof StageOutput.Publish;
  }

  /** The same plan with another source map for each stage. */
  public QueryPlan withSources(Function<StagePlan, SourceMap> source) {
    return withStages(stage -> stage.withSource(source.apply(stage)));
  }

  public QueryPlan withNotices(List<String> lines) {
    return new QueryPlan(stages, columns, fallback, analyze, small, lines);
  }

  /** Returns the input files of all stages. */
  public Stream<FilePin> pins() {
    return stages.stream()
        .flatMap(stage -> stage.inputs().stream())
        .flatMap(input -> input.pins().stream());
  }

  /** Returns whether it reads files in as many tasks as its estimates asked for, and not whole. */
  public boolean mayBeDivided() {
    return fallback == null && pins().findAny().isPresent();
  }

  /** Returns the most tasks of any stage. */
  public int width() {
    return stages.stream().mapToInt(StagePlan::tasks).max().orElseThrow();
  }

  /** Returns whether both plans have the same input files, in the same versions. */
  public boolean readsTheFilesOf(QueryPlan other) {
    return pins().collect(Collectors.toSet()).equals(other.pins().collect(Collectors.toSet()));
  }

  /** Returns whether both plans also have the same snapshots of tables. */
  public boolean readsTheDataOf(QueryPlan other) {
    return readsTheFilesOf(other) && snapshots().equals(other.snapshots());
  }

  private Set<String> snapshots() {
    return stages.stream()
        .flatMap(stage -> stage.inputs().stream())
        .flatMap(input -> input.tables().stream())
        .map(TableRead::identity)
        .collect(Collectors.toSet());
  }

  QueryPlan withoutStages() {
    return new QueryPlan(List.of(), columns, fallback, analyze, small, notices);
  }

  public QueryPlan withStages(UnaryOperator<StagePlan> change) {
    return new QueryPlan(
        stages.stream().map(change).toList(), columns, fallback, analyze, small, notices);
  }

  /** The same plan, whose errors are shown in the text of which these edits made its statement. */
  public QueryPlan from(TextEdits edits) {
    return withSources(stage -> stage.source().from(edits));
  }

  /** Returns the number of parts of the answer. */
  public int parts() {
    return stages.getLast().tasks();
  }

  /** The same stages, to be told about: their tasks measure what they spill. */
  public QueryPlan analyzed() {
    return new QueryPlan(
        stages.stream().map(StagePlan::measured).toList(),
        List.of(new ResultColumn("explain", "VARCHAR", "VARCHAR")),
        fallback,
        true,
        small,
        notices);
  }

  /**
   * @param type DuckDB type as SQL, as the bound plan has it
   * @param clientType the type the root stage casts it to, because Arrow or clients cannot carry
   *     {@code type} exactly; equal to {@code type} otherwise
   */
  public record ResultColumn(String name, String type, String clientType) {}
}
