package io.mangonel.rights;

/**
 * One privilege of one grantee. Memberships and ownerships are grants, too.
 *
 * @param column in lower case; empty for the whole object
 */
public record Grant(Grantee to, Privilege privilege, Securable on, String column) {
  public Grant(Grantee to, Privilege privilege, Securable on) {
    this(to, privilege, on, "");
  }
}
