package io.mangonel.scheduler.query;

import io.mangonel.planner.carrier.ClientType;
import io.mangonel.planner.ir.TypeText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a client learns of a statement before it runs it.
 *
 * @param header of its answer; without columns for a statement that only changes something
 * @param parameters in the order of their numbers
 */
public record Preparation(Submission.Header header, List<Parameter> parameters) {
  public Preparation {
    parameters = List.copyOf(parameters);
  }

  /** Where a parameter's type comes from. */
  public enum Basis {
    /** DuckDB has told it. */
    TOLD,
    /** It is the first with which the statement could be bound. */
    GUESSED,
    /** It is a guessed integer in a place that also takes fractions. */
    ANY_NUMBER
  }

  /**
   * A place for a value.
   *
   * @param name its number when it has no name
   * @param type the type that DuckDB would like, or null when it takes any
   */
  public record Parameter(String name, @Nullable String type, Basis basis) {
    public Parameter(String name, @Nullable String type) {
      this(name, type, Basis.TOLD);
    }

    public boolean guessed() {
      return type != null && basis != Basis.TOLD;
    }

    /** The type of the values that clients send: a text where DuckDB takes any. */
    public String clientType() {
      return clientType(type == null ? "VARCHAR" : type);
    }

    /** As {@link ClientType#of}, for a type as text. */
    public static String clientType(String type) {
      return ClientType.of(TypeText.parse(type)).sql();
    }
  }
}
