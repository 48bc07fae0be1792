package io.mangonel.flightsql;

import com.google.common.base.Strings;
import io.mangonel.flightsql.parameter.AnyNumbers;
import io.mangonel.flightsql.parameter.ArrowLiterals;
import io.mangonel.flightsql.parameter.LiteralBudget;
import io.mangonel.flightsql.parameter.UnsupportedParameterException;
import io.mangonel.scheduler.query.Preparation;
import java.time.DateTimeException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TimeStampMilliVector;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.pojo.DictionaryEncoding;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/** Turns the Arrow columns that a client binds into SQL literals. */
final class ParameterColumns {
  private final ResultSchemas schemas;

  ParameterColumns(ResultSchemas schemas) {
    this.schemas = schemas;
  }

  /** Columns that have exactly the parameters' names go by them, and all others by position. */
  static List<FieldVector> inOrder(List<String> parameters, List<FieldVector> sent) {
    Map<String, FieldVector> byName = new HashMap<>();
    sent.forEach(vector ->
        byName.put(Strings.nullToEmpty(vector.getName()).toLowerCase(Locale.ROOT), vector));
    return sent.size() == parameters.size() && byName.keySet().containsAll(parameters)
        ? parameters.stream().map(byName::get).toList()
        : sent;
  }

  /**
   * Returns the literals of a column.
   *
   * @param type what DuckDB expects in the parameter's place, if it can tell
   */
  List<String> literals(
      FieldVector vector,
      @Nullable String type,
      DictionaryProvider dictionaries,
      LiteralBudget budget) {
    try {
      DictionaryEncoding encoding = vector.getField().getDictionary();
      IntFunction<String> literals =
          encoding == null
              ? ofRows(vector, type)
              : lookedUp(vector, dictionaries.lookup(encoding.getId()).getVector(), type);
      return IntStream.range(0, vector.getValueCount())
          .mapToObj(literals)
          .map(budget::spend)
          .toList();
    } catch (UnsupportedParameterException e) {
      throw CallStatus.INVALID_ARGUMENT
          .withDescription("parameter " + vector.getName() + ": " + e.getMessage())
          .toRuntimeException();
    } catch (ArithmeticException | DateTimeException e) {
      throw CallStatus.INVALID_ARGUMENT
          .withDescription(
              "parameter " + vector.getName() + " is outside the range of its type in DuckDB")
          .toRuntimeException();
    }
  }

  /** A decoded vector could be far larger than its message, before any budget counts it. */
  private IntFunction<String> lookedUp(
      FieldVector indices, FieldVector entries, @Nullable String type) {
    IntFunction<String> literals = ofRows(entries, type);
    return row -> {
      if (indices.isNull(row)) {
        try (FieldVector none = entries.getField().createVector(entries.getAllocator())) {
          none.setValueCount(1);
          return ofRows(none, type).apply(0);
        }
      }
      long index = ((BaseIntVector) indices).getValueAsLong(row);
      if (index < 0 || index >= entries.getValueCount()) {
        throw new UnsupportedParameterException("its dictionary has no entry " + index);
      }
      return literals.apply((int) index);
    };
  }

  /**
   * Returns the literal of each row. It has the type that DuckDB expects where the sent values fit
   * that, and otherwise the sent type.
   */
  private IntFunction<String> ofRows(FieldVector vector, @Nullable String type) {
    if (type != null && AnyNumbers.areIn(vector)) {
      return row -> AnyNumbers.literal(vector, row, type);
    }
    if (type == null || !isFormOf(vector.getField(), type)) {
      boolean text = type == null || type.equals("VARCHAR");
      return row -> text ? ArrowLiterals.of(vector, row) : ArrowLiterals.untyped(vector, row);
    }
    // Seconds are announced as milliseconds, which a cast would round ahead of a comparison.
    return type.equals("TIMESTAMP_S") && hasFractions(vector)
        ? row -> ArrowLiterals.of(vector, row)
        : row -> "CAST(" + ArrowLiterals.of(vector, row) + " AS " + type + ")";
  }

  private static boolean hasFractions(FieldVector vector) {
    return vector instanceof TimeStampMilliVector times
        && IntStream.range(0, times.getValueCount())
            .anyMatch(row -> !times.isNull(row) && times.get(row) % 1_000 != 0);
  }

  private boolean isFormOf(Field sent, String type) {
    String client = Preparation.Parameter.clientType(type);
    return Stream.of(schemas.parameter("", client), schemas.field("", client))
        .anyMatch(form -> ResultSchemas.sameLayout(List.of(form), List.of(sent)));
  }
}
