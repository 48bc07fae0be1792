package io.mangonel.workbench.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mangonel.workbench.contest.CpuByThread.Kind;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The figures of an {@link AgeBenchmark}. Each is the median over its runs. */
record AgeReport(List<Run> runs, Ageing ageing) {
  /** One turn of each contestant. */
  record Run(List<Round> young, List<Round> old, Round plain) {}

  /**
   * @param ms the time of each query
   * @param cpuMs the processor time of all of them
   */
  record Round(List<Double> ms, Map<Kind, Double> cpuMs) {
    double meanMs() {
      return ms.stream().mapToDouble(Double::doubleValue).average().orElseThrow();
    }

    double meanCpuMs(Kind... kinds) {
      return Stream.of(kinds).mapToDouble(kind -> cpuMs.getOrDefault(kind, 0.0)).sum() / ms.size();
    }
  }

  String text() {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Milliseconds for a query. From 'cpu' on they are processor time, and then its shares.");
    lines.add(
        row(
            "round",
            "",
            "query 1",
            "mean",
            "/old",
            "/plain",
            "cpu",
            "tasks",
            "C1",
            "C2",
            "planning",
            "other"));
    for (JsonNode line : rounds()) {
      lines.add(row(line.valueStream().map(JsonNode::asText).toArray()));
    }
    lines.add("");
    lines.add(ageing.text());
    return String.join("\n", lines);
  }

  private static String row(Object... cells) {
    return "%5s %-5s %8s %7s %5s %6s %7s %7s %5s %5s %8s %6s".formatted(cells);
  }

  JsonNode json() {
    return rounds().addAll(ageing.json());
  }

  private ArrayNode rounds() {
    ArrayNode lines = JsonNodeFactory.instance.arrayNode();
    for (int i = 0; i < runs.getFirst().young.size(); i++) {
      int round = i;
      lines.add(line(round, "young", run -> run.young.get(round)));
      lines.add(line(round, "old", run -> run.old.get(round)));
    }
    return lines.add(line(0, "plain", Run::plain));
  }

  private JsonNode line(int round, String contestant, Function<Run, Round> own) {
    ObjectNode line =
        JsonNodeFactory.instance
            .objectNode()
            .put("round", round + 1)
            .put("contestant", contestant)
            .put("first_ms", median(1, run -> own.apply(run).ms.getFirst()))
            .put("mean_ms", median(1, run -> own.apply(run).meanMs()))
            .put(
                "ratio_to_old",
                median(2, run -> own.apply(run).meanMs() / run.old.get(round).meanMs()))
            .put("ratio_to_plain", median(2, run -> own.apply(run).meanMs() / run.plain.meanMs()))
            .put("cpu_ms", median(1, run -> own.apply(run).meanCpuMs(Kind.values())));
    for (Kind kind : Kind.values()) {
      line.put(
          kind.name().toLowerCase(Locale.ROOT) + "_cpu_ms",
          median(1, run -> own.apply(run).meanCpuMs(kind)));
    }
    return line;
  }

  private BigDecimal median(int decimals, Function<Run, Double> figure) {
    return BigDecimal.valueOf(Figures.median(runs.stream().map(figure).toList()))
        .setScale(decimals, RoundingMode.HALF_UP);
  }
}
