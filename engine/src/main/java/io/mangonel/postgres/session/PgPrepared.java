package io.mangonel.postgres.session;

import io.mangonel.planner.postgres.PgCatalog;
import io.mangonel.planner.postgres.PgColumn;
import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.PgTokens;
import io.mangonel.planner.postgres.PgType;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.planner.text.Parameters;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.postgres.value.PgParameters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A prepared statement. It is only text: each execution is planned with its values. */
final class PgPrepared {
  private static final int UNKNOWN_OID = 705;

  private final String sql;
  private final Parameters parameters;
  private final int[] declared;
  private @Nullable List<PgType> inferred;

  /** The columns that the client was last told. */
  @Nullable List<PgColumn> promised;

  /**
   * @param types the numbers of the first parameters' types, with 0 where the client leaves one
   *     open
   */
  PgPrepared(String sql, int[] types) {
    this.sql = sql;
    this.parameters = Parameters.of(sql);
    PgLimits.check(parameters.count(), 0xFFFF, "parameters");
    this.declared = Arrays.copyOf(types, Math.max(types.length, parameters.count()));
  }

  String sql() {
    return sql;
  }

  int count() {
    return declared.length;
  }

  long weight() {
    return sql.length() + 8L * declared.length;
  }

  private boolean isOpen(int i) {
    return declared[i] == 0 || declared[i] == UNKNOWN_OID;
  }

  private PgType type(int i) {
    return isOpen(i) && inferred != null
        ? inferred.get(i)
        : PgType.ofOid(declared[i]).orElse(PgType.TEXT);
  }

  int oid(int i) {
    return isOpen(i) ? type(i).oid() : declared[i];
  }

  /** Finds the types of the open parameters, and returns the columns. */
  List<PgColumn> describe(Function<String, PgEngine.Shape> shapes) {
    List<String> places =
        IntStream.range(0, count())
            .mapToObj(
                i -> isOpen(i) ? "$" + (i + 1) : "CAST($" + (i + 1) + " AS " + type(i).sql() + ")")
            .toList();
    PgEngine.Shape shape = PgException.within(parameters.binding(places), shapes);
    inferred =
        IntStream.range(0, count())
            .mapToObj(i -> i < shape.parameters().size() ? shape.parameters().get(i) : PgType.TEXT)
            .toList();
    if (count() > 0 && PgCatalog.isNamedIn(new PgTokens(sql))) {
      // DuckDB names no columns while a parameter's type is open.
      return PgException.within(
              parameters.binding(
                  IntStream.range(0, count())
                      .mapToObj(i -> "CAST($" + (i + 1) + " AS " + type(i).sql() + ")")
                      .toList()),
              shapes)
          .columns();
    }
    return shape.columns();
  }

  /** Returns the edits that put the values in the place of the parameters. */
  TextEdits bind(
      List<@Nullable ByteBuffer> values,
      IntPredicate binary,
      Function<String, PgEngine.Shape> shapes) {
    if (values.size() != count()) {
      throw new PgException(
          SqlState.PROTOCOL_VIOLATION,
          "bind message supplies "
              + values.size()
              + " parameters, but the prepared statement requires "
              + count());
    }
    boolean openBinary = IntStream.range(0, count()).anyMatch(i -> isOpen(i) && binary.test(i));
    // The catalogue's columns all take strings, so its questions are spared the second binding.
    if (inferred == null
        && IntStream.range(0, count()).anyMatch(this::isOpen)
        && (openBinary || !PgCatalog.isNamedIn(new PgTokens(sql)))) {
      try {
        describe(shapes);
      } catch (PgException e) {
        if (openBinary || !e.state().code().startsWith("42")) {
          throw e;
        }
        // Some statements can be bound only with their values. If this one is wrong, it fails
        // again.
      }
    }
    var literals = new ArrayList<String>();
    for (int i = 0; i < count(); i++) {
      boolean foreign = !isOpen(i) && PgType.ofOid(declared[i]).isEmpty();
      if (foreign && binary.test(i)) {
        throw new PgException(
            SqlState.NOT_SUPPORTED, "send a parameter of type " + declared[i] + " as text");
      }
      literals.add(
          PgParameters.literal(values.get(i), type(i), binary.test(i), isOpen(i) || foreign));
    }
    TextEdits binding = parameters.binding(literals);
    PgLimits.check(
        binding.edits().stream().mapToLong(edit -> edit.replacement().length()).sum(),
        PgLimits.MESSAGE_BYTES_MAX,
        "characters in a statement's values");
    return binding;
  }
}
