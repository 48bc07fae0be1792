package io.mangonel.workbench.verify;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the statements of a file in the sqllogictest format, as DuckDB's tests have it. The
 * expected rows are passed over, because plain DuckDB gives them.
 */
final class LogicScript {
  /** A loop runs for its first values and its last one. */
  private static final int ROUNDS_MAX = 4;

  /** Loops inside so many others run once. */
  private static final int DEPTH_MAX = 2;

  private static final Splitter WORDS = Splitter.on(CharMatcher.whitespace()).omitEmptyStrings();

  private static final Map<String, List<String>> TYPES =
      Map.of(
          "<signed>", List.of("tinyint", "hugeint"),
          "<unsigned>", List.of("utinyint", "uhugeint"),
          "<integral>", List.of("tinyint", "ubigint", "hugeint"),
          "<numeric>", List.of("tinyint", "hugeint", "float"),
          "<alltypes>", List.of("bool", "hugeint", "interval", "varchar"));

  private LogicScript() {}

  /** The SQL of a record, and the number of the record's first line. */
  record Step(int line, String sql) {}

  private record Loop(String variable, List<String> values, List<Step> ahead) {}

  /** Returns the statements that are meant to succeed, with loops written out. */
  static List<Step> read(List<String> lines) {
    Deque<Loop> loops = new ArrayDeque<>();
    List<Step> steps = new ArrayList<>();
    boolean skipping = false;
    for (int at = 0; at < lines.size(); at++) {
      List<String> words = WORDS.splitToList(lines.get(at));
      String argument = words.size() > 1 ? words.get(1) : "";
      switch (words.isEmpty() ? "" : words.getFirst()) {
        case "statement", "query" -> {
          List<String> body =
              lines.subList(at + 1, lines.size()).stream()
                  .takeWhile(line -> !line.isEmpty())
                  .toList();
          if (!skipping && !argument.equals("error") && !argument.equals("maybe")) {
            steps.add(new Step(at + 1, sql(body)));
          }
          at += body.size();
        }
        case "mode" ->
            skipping = argument.equals("skip") || (skipping && !argument.equals("unskip"));
        case "loop", "concurrentloop", "foreach", "concurrentforeach" -> {
          List<String> values = values(words);
          loops.push(
              new Loop(argument, few(values, loops.size() < DEPTH_MAX ? ROUNDS_MAX : 1), steps));
          steps = new ArrayList<>();
        }
        case "endloop" -> steps = loops.isEmpty() ? steps : unrolled(loops.pop(), steps);
        default -> {}
      }
    }
    while (!loops.isEmpty()) {
      steps = unrolled(loops.pop(), steps);
    }
    return steps;
  }

  private static String sql(List<String> body) {
    return body.stream()
        .takeWhile(line -> !line.equals("----") && !line.startsWith("#"))
        .collect(Collectors.joining("\n"));
  }

  /** A loop over numbers runs for its start only. */
  private static List<String> values(List<String> words) {
    return words.stream()
        .skip(2)
        .limit(words.getFirst().endsWith("loop") ? 1 : words.size())
        .flatMap(word -> TYPES.getOrDefault(word, List.of(word)).stream())
        .toList();
  }

  private static List<String> few(List<String> values, int count) {
    return values.size() <= count
        ? values
        : Stream.concat(values.stream().limit(count - 1L), Stream.of(values.getLast())).toList();
  }

  private static List<Step> unrolled(Loop loop, List<Step> body) {
    String place = "{" + loop.variable + "}";
    for (String value : loop.values) {
      for (Step step : body) {
        loop.ahead.add(
            new Step(step.line, step.sql.replace("$" + place, value).replace(place, value)));
      }
    }
    return loop.ahead;
  }
}
