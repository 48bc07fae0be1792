package io.mangonel.workbench.bench;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.mangonel.workbench.contest.CpuByThread.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * How a cluster gets quicker while it works, and what its compilers have taken by then. A round's
 * time is divided by its tasks' processor time, because the machine's speed drifts within minutes.
 */
record Ageing(List<Turn> turns) {
  /**
   * @param compiledMs the processor time of all compilers, from the servers' start to the round's
   */
  record Turn(double compiledMs, AgeReport.Round round) {}

  /**
   * Several turns. Each span has as many as all ahead of it, except the last.
   *
   * @param queriesAhead how many the cluster had answered
   * @param ratio their median time, relative to that of the last quarter of all turns
   */
  private record Span(int queriesAhead, double compiledS, double ratio) {}

  String text() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "The old cluster on its way: queries answered, seconds compiled, and time / that at the end.");
    for (Span span : spans()) {
      lines.add(
          String.format(
              Locale.ROOT, "%7d %7.1f %6.2f", span.queriesAhead, span.compiledS, span.ratio));
    }
    return String.join("\n", lines);
  }

  ArrayNode json() {
    ArrayNode lines = JsonNodeFactory.instance.arrayNode();
    for (Span span : spans()) {
      lines
          .addObject()
          .put("contestant", "ageing")
          .put("queries_ahead", span.queriesAhead)
          .put("compiled_s", span.compiledS)
          .put("ratio_to_old", span.ratio);
    }
    return lines;
  }

  private List<Span> spans() {
    List<Span> spans = new ArrayList<>();
    for (int from = 0; from < turns.size(); from = Math.max(1, 2 * from)) {
      Turn first = turns.get(from);
      int to = Math.clamp(2L * from, 1, turns.size());
      spans.add(
          new Span(
              from * first.round.ms().size(),
              first.compiledMs / 1_000,
              time(from, to) / time(turns.size() * 3 / 4, turns.size())));
    }
    return spans;
  }

  private double time(int from, int to) {
    return Figures.median(
        turns.subList(from, to).stream()
            .map(turn -> turn.round.meanMs() / turn.round.meanCpuMs(Kind.TASKS))
            .toList());
  }
}
