package io.mangonel.planner.postgres;

import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Writes an array as a list, and refuses it as soon as no statement could hold it. */
public final class PgArrayLiteral {
  private static final int CHARACTERS_MAX = 1 << 20;

  private final PgType type;
  private final StringJoiner list;
  private boolean hasValue;

  public PgArrayLiteral(PgType type) {
    this.type = type;
    this.list = new StringJoiner(hasIntegers() ? "," : ", ", "[", "]");
  }

  private boolean hasIntegers() {
    return switch (type.scalar()) {
      case INT2, INT4, INT8, OID -> true;
      default -> false;
    };
  }

  /** Adds an element in PostgreSQL's text format. */
  public void add(@Nullable String element) {
    hasValue |= element != null;
    list.add(element == null ? "NULL" : literal(element));
    if (list.length() > CHARACTERS_MAX) {
      throw new PgException(
          SqlState.LIMIT_EXCEEDED,
          "the limit of %s characters in an array's values is exceeded: read them from a file"
              .formatted(CHARACTERS_MAX));
    }
  }

  private String literal(String element) {
    if (hasIntegers()) {
      return PgLiterals.integer(element);
    }
    return type.scalar() == PgType.Scalar.NUMERIC
        ? PgLiterals.numeric(element.strip(), 1)
        : PgLiterals.of(element, type.scalar().type());
  }

  /** Integers are one text, which is a third as long as their casts and needs no parsing. */
  public String sql() {
    if (hasIntegers()) {
      return PgLiterals.cast(list.toString(), type.sql());
    }
    return hasValue ? "(" + list + ")" : "CAST(" + list + " AS " + type.sql() + ")";
  }
}
