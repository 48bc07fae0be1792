package io.mangonel.postgres.session;

import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.PgTokens;
import io.mangonel.planner.postgres.PgType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * Settles the types that DuckDB leaves open, as in {@code price * $1}. An integer would bind there,
 * but drivers cut the fraction off a value that they are told to send as one. DuckDB also gives up
 * on all later parameters, so it is asked again after each.
 */
final class GuessedTypes {
  /** Further parameters are settled together with those in like places. */
  private static final int ROUNDS_MAX = 32;

  private static final PgType NUMERIC = PgType.Scalar.NUMERIC.type();

  private final Function<List<String>, PgEngine.Shape> shapes;
  private final Map<Integer, PgType> settled = new HashMap<>();
  private final List<Integer> widened = new ArrayList<>();
  private List<String> places;
  private PgEngine.Shape shape;

  private GuessedTypes(List<String> places, Function<List<String>, PgEngine.Shape> shapes) {
    this.places = places;
    this.shapes = shapes;
    this.shape = shapes.apply(places);
  }

  /**
   * Returns the shape in which only those parameters are guessed that take both integers and
   * fractions.
   *
   * @param places what stands for each parameter
   * @param shapes describes the statement with such places
   */
  static PgEngine.Shape settle(
      PgTokens tokens,
      List<String> places,
      IntPredicate open,
      Function<List<String>, PgEngine.Shape> shapes) {
    return new GuessedTypes(places, shapes).settle(tokens, open);
  }

  private PgEngine.Shape settle(PgTokens tokens, IntPredicate open) {
    for (int round = 0; ; round++) {
      List<Integer> left =
          shape.guessed().stream().filter(i -> open.test(i) && !settled.containsKey(i)).toList();
      if (left.isEmpty()) {
        break;
      }
      choose(
          round < ROUNDS_MAX ? left.subList(0, 1) : likeFirst(left, tokens),
          tokens.castOfParameter(left.getFirst() + 1));
    }
    List<PgType> types = new ArrayList<>(shape.parameters());
    settled.forEach(types::set);
    return new PgEngine.Shape(types, widened, shape.columns());
  }

  /** The others may be open only because DuckDB gave up ahead of them, and need be no numbers. */
  private static List<Integer> likeFirst(List<Integer> indexes, PgTokens tokens) {
    Map<Integer, List<String>> places = tokens.placesOfParameters();
    List<String> first = places.get(indexes.getFirst() + 1);
    return indexes.stream().filter(i -> Objects.equals(places.get(i + 1), first)).toList();
  }

  /**
   * A fraction is allowed where it changes no column's type. So a column {@code id + $1} stays an
   * integer.
   */
  private void choose(List<Integer> indexes, Optional<PgType> written) {
    PgType guess = written.orElse(shape.parameters().get(indexes.getFirst()));
    boolean wide =
        written.isEmpty()
            && guess.scalar() != PgType.Scalar.FLOAT8
            && adopt(indexes, NUMERIC, true);
    if (wide) {
      widened.addAll(indexes);
    } else {
      adopt(indexes, guess, written.isEmpty());
    }
    indexes.forEach(i -> settled.put(i, wide ? NUMERIC : guess));
  }

  /** Goes on with a type for some parameters, if the statement takes it. */
  private boolean adopt(List<Integer> indexes, PgType type, boolean sameColumns) {
    List<String> cast = new ArrayList<>(places);
    indexes.forEach(i -> cast.set(i, "CAST($" + (i + 1) + " AS " + type.sql() + ")"));
    try {
      PgEngine.Shape other = shapes.apply(cast);
      if (!sameColumns
          || (oids(other).equals(oids(shape))
              && !other.columns().equals(PgEngine.UNKNOWN_COLUMNS))) {
        shape = other;
        places = cast;
        return true;
      }
    } catch (PgException e) {
      if (!e.state().code().matches("(22|42).*")) {
        throw e;
      }
    }
    return false;
  }

  private static List<Integer> oids(PgEngine.Shape shape) {
    return shape.columns().stream().map(column -> column.type().oid()).toList();
  }
}
