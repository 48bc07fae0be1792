package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.split.Colocation;
import io.mangonel.planner.split.GrowingParts;
import java.util.List;
import java.util.Optional;

/**
 * Cuts a large answer into parts that grow, by the files of its {@link StreamedScans}. A client has
 * the first rows at once, and reads on while the other tasks run.
 *
 * @param stages the stages that compute the other sides of joins, producers first
 * @param answer what each task of the last stage computes
 * @param parts what each of these tasks reads of the streamed tables
 */
record AnswerCut(List<StageDraft> stages, Located answer, List<GrowingParts.Part> parts) {
  /** The record of a job's end lists all parts of its answer, and must fit into one commit. */
  static final int PARTS_MAX = 256;

  /**
   * Returns nothing if the answer is small or cannot stream, or if streaming would cost more than
   * it saves.
   *
   * @param tasks the number of tasks of a stage whose rows are divided
   */
  static Optional<AnswerCut> of(DistributeRequest asked, int tasks) {
    if (!isPossible(asked)) {
      return Optional.empty();
    }
    DistributeRequest request = asked.of(RandomKeys.drawnAhead(asked.relation()));
    return largeScans(request)
        .filter(streamed -> streamed.joins().isEmpty() || request.joinMode() != JoinMode.HASH)
        .flatMap(streamed -> of(request, tasks, streamed));
  }

  private static Optional<AnswerCut> of(
      DistributeRequest request, int tasks, StreamedScans streamed) {
    var cost = request.cost(tasks);
    var exchanges = new Exchanges(request, cost, false);
    var distributor =
        new Distributor(
            exchanges,
            new Cardinality(request.tables()),
            cost,
            request,
            Colocation.none(),
            LaterKeys.none(),
            streamed.joins());
    Located answer = distributor.distribute(request.relation());
    if (!isLarge(request, streamed, answer.estimate().rows())) {
      return Optional.empty();
    }
    double repeatedNs =
        distributor.sidesInEachTask().stream().mapToDouble(exchanges::rebuildCost).sum();
    double affordable = 1 + CostModel.handOver(answer.estimate()) / Math.max(1, repeatedNs);
    List<GrowingParts.Part> parts = GrowingParts.of(streamed.tables());
    // One small part and one for each slot are the fewest that are both quick and parallel.
    if (parts.size() < 2 || affordable < Math.min(tasks + 1, parts.size())) {
      return Optional.empty();
    }
    return Optional.of(
        new AnswerCut(
            exchanges.drafts(),
            answer,
            GrowingParts.merged(parts, (int) Math.min(PARTS_MAX, affordable))));
  }

  static boolean isPossible(DistributeRequest request) {
    return largeScans(request).isPresent();
  }

  private static Optional<StreamedScans> largeScans(DistributeRequest request) {
    return StreamedScans.of(request.relation(), request.tables())
        .filter(streamed -> isLarge(request, streamed, streamed.rows()))
        // Parts that grow by bytes put no bound on the files of a task.
        .filter(streamed ->
            streamed.tables().stream()
                .allMatch(table ->
                    table.slices() == null || table.fileCount() <= PlannerLimits.TABLE_FILES_MAX));
  }

  private static boolean isLarge(DistributeRequest request, StreamedScans streamed, double rows) {
    return request.wantsParts(rows, streamed.bytes() / Math.max(1, streamed.rows()));
  }
}
