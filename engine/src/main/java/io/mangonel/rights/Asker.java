package io.mangonel.rights;

import java.util.List;

/**
 * The user of a statement, as far as rights depend on them.
 *
 * @param groups those that an identity provider has named
 */
public record Asker(String name, Standing standing, List<String> groups) {
  /** The names are stored with jobs. */
  public enum Standing {
    /** The cluster has no login, so nothing is checked. */
    UNCHECKED,
    ADMIN,
    RESTRICTED
  }

  public Asker {
    groups = List.copyOf(groups);
  }

  public static Asker unchecked(String name) {
    return new Asker(name, Standing.UNCHECKED, List.of());
  }
}
