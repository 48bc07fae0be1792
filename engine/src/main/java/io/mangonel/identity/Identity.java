package io.mangonel.identity;

import java.util.List;

/**
 * The user behind a request.
 *
 * @param groups the groups that an OIDC token lists; empty after any other login
 * @param address the client's IP address, or empty if it is unknown
 * @param program what the client calls itself, which proves nothing
 */
public record Identity(
    String name, boolean admin, List<String> groups, String address, String program) {
  /** Every client of a scheduler without a login. It may do everything. */
  public static final Identity ANONYMOUS = unrestricted("anonymous");

  /** The name of a client that shows a node's certificate. It is an admin, and is not stored. */
  public static final String NODE = "node";

  public Identity {
    groups = List.copyOf(groups);
  }

  /** Returns an admin of this name, for callers inside the process. */
  public static Identity unrestricted(String name) {
    return new Identity(name, true, List.of(), "", "");
  }

  public boolean isAnonymous() {
    return name.equals(ANONYMOUS.name);
  }

  /** Returns whether this user may see and cancel what {@code owner} has started. */
  public boolean mayActFor(String owner) {
    return admin || name.equals(owner);
  }
}
