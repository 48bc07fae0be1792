package io.mangonel.identity;

import java.util.List;

/**
 * The user behind a request.
 *
 * @param groups the groups that an OIDC token lists; empty after any other login
 * @param address the client's IP address, or empty if it is unknown
 * @param program what the client calls itself, which proves nothing
 * @param account the user's {@link StoredUser#account}, or empty for a user who is not stored
 */
public record Identity(
    String name,
    boolean admin,
    List<String> groups,
    String address,
    String program,
    String account) {
  /** Every client of a scheduler without a login. It may do everything. */
  public static final Identity ANONYMOUS = unrestricted("anonymous");

  /** The name of a client that shows a node's certificate. It is an admin, and is not stored. */
  public static final String NODE = "node";

  public Identity {
    groups = List.copyOf(groups);
  }

  public Identity(String name, boolean admin, List<String> groups, String address, String program) {
    this(name, admin, groups, address, program, "");
  }

  /** Returns an admin of this name, for callers inside the process. */
  public static Identity unrestricted(String name) {
    return new Identity(name, true, List.of(), "", "");
  }

  public boolean isAnonymous() {
    return name.equals(ANONYMOUS.name);
  }

  /** Returns whether this user may see and cancel what {@code owner} has started. */
  public boolean mayActFor(String owner, String ownerAccount) {
    return admin || is(owner, ownerAccount);
  }

  public boolean is(String user, String userAccount) {
    return name.equals(user) && account.equals(userAccount);
  }

  /** Returns a name that no removed user had. */
  public String uniqueName() {
    return account.isEmpty() ? name : name + ":" + account;
  }

  public Identity withAccount(String value) {
    return new Identity(name, admin, groups, address, program, value);
  }

  /** Returns the name under which this user's session or idempotency key is stored. */
  public String scoped(String id) {
    return account.isEmpty() || id.isEmpty() ? id : account + "/" + id;
  }
}
