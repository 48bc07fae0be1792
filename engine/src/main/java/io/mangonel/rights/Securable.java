package io.mangonel.rights;

import io.mangonel.planner.text.DefinitionKind;
import java.util.List;
import java.util.Locale;

/**
 * Something on which privileges are granted.
 *
 * @param parts its full name, which begins with the database for all that is in one
 */
public record Securable(Kind kind, List<String> parts) {
  /** The database of all schemas, views, macros and types. */
  public static final Securable DATABASE = of(Kind.DATABASE, "mangonel");

  /** The names are stored. A table of an attached catalogue counts as a view. */
  public enum Kind {
    DATABASE,
    SCHEMA,
    VIEW,
    MACRO,
    TABLE_MACRO,
    TYPE,
    PATH,
    SECRET,
    ROLE;

    /** Returns the privileges that GRANT takes for this kind. */
    public List<Privilege> privileges() {
      return switch (this) {
        case DATABASE, SCHEMA -> List.of(Privilege.SELECT, Privilege.CREATE, Privilege.USAGE);
        case VIEW -> List.of(Privilege.SELECT);
        case MACRO, TABLE_MACRO -> List.of(Privilege.EXECUTE);
        case PATH -> List.of(Privilege.READ, Privilege.WRITE);
        case SECRET -> List.of(Privilege.USAGE);
        case TYPE, ROLE -> List.of();
      };
    }
  }

  public Securable {
    parts =
        kind == Kind.PATH
            ? List.copyOf(parts)
            : parts.stream().map(part -> part.toLowerCase(Locale.ROOT)).toList();
  }

  public static Securable of(Kind kind, String... parts) {
    return new Securable(kind, List.of(parts));
  }

  public static Securable schema(String name) {
    return of(Kind.SCHEMA, DATABASE.name(), name);
  }

  /** Returns the securable of a definition in the shared catalogue. */
  public static Securable defined(DefinitionKind kind, String schema, String name) {
    return kind == DefinitionKind.SCHEMA
        ? schema(name)
        : of(Kind.valueOf(kind.name()), DATABASE.name(), schema, name);
  }

  public String name() {
    return parts.getLast();
  }

  /** Returns whether the other is this one, or is in this schema or database. */
  public boolean contains(Securable other) {
    return equals(other)
        || ((kind == Kind.DATABASE || kind == Kind.SCHEMA)
            && other.parts.size() > parts.size()
            && other.parts.subList(0, parts.size()).equals(parts));
  }

  @Override
  public String toString() {
    int first = parts.size() > 1 && DATABASE.contains(this) ? 1 : 0;
    String name = String.join(".", parts.subList(first, parts.size()));
    return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ')
        + " "
        + (kind == Kind.PATH ? "'" + name + "'" : name);
  }
}
