package io.mangonel.planner;

import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.text.LookUp;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The one stage of a {@link LookUp}, with holes for its keys. It reads all of its table's files, so
 * only its SQL depends on them. A hole takes other keys once that has given the very plan that the
 * planner made for one of them.
 *
 * @param plan of the statement that it was made from
 * @param holes in the order of the SQL
 */
record StageTemplate(QueryPlan plan, List<Hole> holes) {
  /**
   * @param key its place among the keys
   * @param start where {@code value} is in the stage's SQL
   * @param proven whether it may take other values
   */
  record Hole(int key, int start, String value, boolean proven) {}

  /**
   * Returns empty unless each key is in the SQL exactly once.
   *
   * @param files all that the table has
   */
  static Optional<StageTemplate> of(QueryPlan plan, List<FilePin> files, List<LookUp.Key> keys) {
    StagePlan stage = plan.stages().getFirst();
    // The places of casts in the statement move with the lengths of its keys.
    if (plan.stages().size() > 1
        || !readsWhole(stage, files)
        || !stage.source().casts().isEmpty()) {
      return Optional.empty();
    }
    List<Token> tokens = Tokens.of(stage.sql());
    List<Hole> holes = new ArrayList<>();
    for (int key = 0; key < keys.size(); key++) {
      String value = text(keys.get(key));
      List<Token> places = tokens.stream().filter(token -> isLiteral(token, value)).toList();
      if (places.size() != 1) {
        return Optional.empty();
      }
      Token place = places.getFirst();
      int start = place.start() + (place.kind() == Token.Kind.STRING ? 1 : 0);
      holes.add(new Hole(key, start, value, false));
    }
    holes.sort(Comparator.comparingInt(Hole::start));
    return holes.stream().map(Hole::start).distinct().count() == keys.size()
        ? Optional.of(new StageTemplate(plan, List.copyOf(holes)))
        : Optional.empty();
  }

  /** What a task fetches of an object depends on the keys. */
  private static boolean readsWhole(StagePlan stage, List<FilePin> files) {
    List<FileSlice> all = files.stream().map(file -> new FileSlice(file.path(), null)).toList();
    return stage.inputs().size() == 1
        && stage.inputs().getFirst() instanceof StageInput.Scan scan
        && scan.demand() == null
        && scan.table() == null
        && scan.splits().equals(List.of(all));
  }

  private static boolean isLiteral(Token token, String value) {
    return (token.kind() == Token.Kind.NUMBER || token.kind() == Token.Kind.STRING)
        && token.value().equals(value);
  }

  /** No character of a key needs an escape. */
  private static String text(LookUp.Key key) {
    return switch (key) {
      case LookUp.Key.Whole(long value) -> Long.toString(value);
      case LookUp.Key.Text(String value) -> value;
    };
  }

  /** Returns the plan for these keys, or empty if one of them is new to a hole that is unproven. */
  Optional<QueryPlan> filled(List<LookUp.Key> keys) {
    return holes.stream().allMatch(hole -> hole.proven || !differs(hole, keys))
        ? Optional.of(withKeys(keys))
        : Optional.empty();
  }

  /**
   * Returns the template with the holes proven in which these keys differ, or empty if the planner
   * has made another plan for them.
   */
  Optional<StageTemplate> provenBy(QueryPlan planned, List<LookUp.Key> keys) {
    List<Hole> proven =
        holes.stream()
            .map(hole ->
                new Hole(hole.key, hole.start, hole.value, hole.proven || differs(hole, keys)))
            .toList();
    return withKeys(keys).equals(planned)
        ? Optional.of(new StageTemplate(plan, proven))
        : Optional.empty();
  }

  private static boolean differs(Hole hole, List<LookUp.Key> keys) {
    return !hole.value.equals(text(keys.get(hole.key)));
  }

  private QueryPlan withKeys(List<LookUp.Key> keys) {
    String sql = plan.stages().getFirst().sql();
    var filled = new StringBuilder();
    int from = 0;
    for (Hole hole : holes) {
      filled.append(sql, from, hole.start).append(text(keys.get(hole.key)));
      from = hole.start + hole.value.length();
    }
    String whole = filled.append(sql, from, sql.length()).toString();
    return plan.withStages(stage -> stage.withSql(whole));
  }
}
