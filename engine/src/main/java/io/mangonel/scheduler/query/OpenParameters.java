package io.mangonel.scheduler.query;

import io.mangonel.planner.text.Parameters;
import io.mangonel.scheduler.query.Preparation.Basis;
import io.mangonel.scheduler.query.Preparation.Parameter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Improves on one {@link StandIn} for all open parameters, because Arrow's JDBC driver converts
 * each value to the type that it is told. DuckDB gives up at a parameter such as that of {@code
 * price * ?}, and leaves all later ones open. It tells their types once that one has a value.
 *
 * <p>Programs may have sent integers for all of them, so a parameter keeps that type unless it
 * loses fractions or can never be right.
 */
final class OpenParameters {
  /** So many are examined one by one. */
  private static final int EXAMINED_MAX = 32;

  private static final Pattern FRACTIONAL = Pattern.compile("FLOAT|DOUBLE|DECIMAL[^\\[]*");
  private static final Pattern NO_NUMBER = Pattern.compile("DATE|TIME[^\\[]*|UUID|BLOB");

  /**
   * DuckDB's complaint about a text beside a long integer, whose digits a double would not hold.
   */
  private static final Pattern LONG_OPERAND =
      Pattern.compile("types '\"?([-+%]|//)\"?\\([^']*(BIG|HUGE)INT");

  private final Parameters statement;
  private final StandIn common;
  private final Function<List<String>, Answer<Submission.Header>> describe;
  private final Function<String, Answer<List<@Nullable String>>> typesOf;
  private final List<Parameter> parameters = new ArrayList<>();
  private final List<String> values = new ArrayList<>();
  private final NavigableSet<Integer> open = new TreeSet<>();

  /** An answer such as overload, after which the others mean nothing. */
  private Answer<?> trouble = new Answer.Ok<>(true);

  /**
   * @param common with which the statement could be planned
   * @param describe plans the statement with a value for each parameter
   * @param typesOf asks DuckDB for the types of the parameters in some SQL
   */
  OpenParameters(
      Parameters statement,
      StandIn common,
      Function<List<String>, Answer<Submission.Header>> describe,
      Function<String, Answer<List<@Nullable String>>> typesOf) {
    this.statement = statement;
    this.common = common;
    this.describe = describe;
    this.typesOf = typesOf;
  }

  Answer<Preparation> settle(Preparation first) {
    if (!common.isInteger() && common != StandIn.UNTYPED) {
      return new Answer.Ok<>(first);
    }
    for (Parameter parameter : first.parameters()) {
      String known = parameter.guessed() ? null : parameter.type();
      if (known == null) {
        open.add(parameters.size());
      }
      parameters.add(parameter);
      values.add(common.unlessTyped(known));
    }
    adoptTold();
    Integer next = open.ceiling(0);
    for (int examined = 0; next != null && examined < EXAMINED_MAX; examined++) {
      if (told(List.of(next)).isEmpty()) {
        choose(next);
        adoptTold();
      }
      next = open.higher(next);
    }
    if (common.isInteger()
        && !open.isEmpty()
        && complaint(with(open, StandIn.FRACTION)).isEmpty()) {
      List.copyOf(open).forEach(i -> settle(i, common.type, Basis.ANY_NUMBER));
    }
    return trouble.then(_ -> new Answer.Ok<>(new Preparation(first.header(), parameters)));
  }

  /** Settles a parameter whose type DuckDB cannot tell even if it is the only one. */
  private void choose(int index) {
    StandIn chosen =
        common.isInteger()
            ? common
            : Stream.of(StandIn.values())
                .filter(each -> takes(index, each))
                .findFirst()
                .orElse(common);
    boolean any =
        chosen.isInteger()
            && isMoreThanTested(index)
            && takes(index, StandIn.FRACTION)
            && !isBesideLongInteger(index);
    values.set(index, (any ? StandIn.FRACTION : chosen).sql);
    settle(index, chosen.type, any ? Basis.ANY_NUMBER : Basis.GUESSED);
  }

  /**
   * The first value of {@code ? IS NULL OR id > ?} may be a long, and loses nothing with its
   * fraction.
   */
  private boolean isMoreThanTested(int index) {
    return Pattern.compile("(?i)\\$" + (index + 1) + "\\b(?!\\s+IS\\s+(NOT\\s+)?NULL)")
        .matcher(statement.numbered())
        .find();
  }

  private boolean isBesideLongInteger(int index) {
    List<String> probe = with(open, common.isInteger() ? StandIn.INTEGER : common);
    probe.set(index, StandIn.TEXT.sql);
    return complaint(probe).filter(LONG_OPERAND.asPredicate()).isPresent();
  }

  private void adoptTold() {
    told(List.copyOf(open))
        .forEach(
            (index, type) -> {
              if (!common.isInteger() || NO_NUMBER.matcher(type).matches()) {
                settle(index, type, Basis.TOLD);
              } else {
                settle(
                    index,
                    common.type,
                    FRACTIONAL.matcher(type).matches() ? Basis.ANY_NUMBER : Basis.GUESSED);
              }
            });
  }

  private void settle(int index, @Nullable String type, Basis basis) {
    parameters.set(index, new Parameter(parameters.get(index).name(), type, basis));
    open.remove(index);
  }

  /**
   * Returns the types that DuckDB finds for some parameters, while the others have their values.
   */
  private Map<Integer, String> told(List<Integer> asked) {
    List<String> places = new ArrayList<>(values);
    for (int i = 0; i < asked.size(); i++) {
      places.set(asked.get(i), "$" + (i + 1));
    }
    Map<Integer, String> told = new TreeMap<>();
    if (!asked.isEmpty()
        && noted(typesOf.apply(statement.bound(places)))
            instanceof Answer.Ok<List<@Nullable String>> types
        && types.value().size() == asked.size()) {
      for (int i = 0; i < asked.size(); i++) {
        String type = types.value().get(i);
        if (type != null) {
          told.put(asked.get(i), type);
        }
      }
    }
    return told;
  }

  private boolean takes(int index, StandIn value) {
    return complaint(with(List.of(index), value)).isEmpty();
  }

  private List<String> with(Collection<Integer> indexes, StandIn value) {
    List<String> changed = new ArrayList<>(values);
    indexes.forEach(i -> changed.set(i, value.sql));
    return changed;
  }

  private Optional<String> complaint(List<String> probe) {
    return trouble instanceof Answer.Ok
            && noted(describe.apply(probe)) instanceof Answer.UserFault<?>(String message)
        ? Optional.of(message)
        : Optional.empty();
  }

  private <T> Answer<T> noted(Answer<T> answer) {
    if (!(answer instanceof Answer.Ok || answer instanceof Answer.UserFault)) {
      trouble = answer;
    }
    return answer;
  }
}
