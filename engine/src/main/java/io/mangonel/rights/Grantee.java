package io.mangonel.rights;

import java.util.Locale;

/**
 * Who holds a grant. The kind keeps an identity provider's user from posing as a role of that name.
 */
public record Grantee(Kind kind, String name) {
  /** The role of which everybody is a member. */
  public static final Grantee PUBLIC = role("public");

  /** Stands for the admins as the owner of what they create. It is never stored. */
  public static final Grantee ADMINS = role("admin");

  /** The names are stored. */
  public enum Kind {
    USER,
    ROLE,
    /** A group that an identity provider names in its tokens. */
    GROUP,
    /** The owner of what a dropped user has left. It has no rights, and nobody logs in as it. */
    DROPPED_USER
  }

  public static Grantee user(String name) {
    return new Grantee(Kind.USER, name);
  }

  public static Grantee role(String name) {
    return new Grantee(Kind.ROLE, name.toLowerCase(Locale.ROOT));
  }

  @Override
  public String toString() {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + name;
  }
}
