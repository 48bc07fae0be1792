package io.mangonel.rights.sql;

import io.mangonel.rights.Grantee;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Quota;
import io.mangonel.rights.Securable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A statement about users, rights, limits or secrets, with its names as they were written. */
public sealed interface AccessStatement {
  /**
   * @param kind null if the statement does not say whether it means a role or a user
   */
  record Who(Grantee.@Nullable Kind kind, String name) {}

  /**
   * @param content whether it means all views that are in this schema at present
   */
  record Target(Securable.Kind kind, List<String> name, boolean content) {}

  /**
   * @param privilege null for ALL
   */
  record Right(@Nullable Privilege privilege, List<String> columns) {}

  /**
   * @param admin null to leave it as it is
   * @param password null for none
   */
  record Account(
      @Nullable Boolean admin,
      boolean setsPassword,
      @Nullable String password,
      List<String> roles) {
    @Override
    public String toString() {
      return "(hidden)";
    }
  }

  /** What CREATE does if the name is taken. */
  enum IfTaken {
    FAIL,
    KEEP,
    REPLACE
  }

  /** What SHOW lists. */
  enum Topic {
    USERS,
    ROLES,
    GRANTS,
    POLICIES,
    LIMITS,
    SECRETS
  }

  record CreateUser(String name, IfTaken ifTaken, Account account) implements AccessStatement {}

  record AlterUser(String name, Account account) implements AccessStatement {}

  record DropUser(String name, boolean ifExists) implements AccessStatement {}

  record CreateRole(String name, IfTaken ifTaken) implements AccessStatement {}

  record DropRole(String name, boolean ifExists) implements AccessStatement {}

  record GrantRoles(boolean revoke, List<String> roles, List<Who> to) implements AccessStatement {}

  record GrantRights(boolean revoke, List<Right> rights, List<Target> on, List<Who> to)
      implements AccessStatement {}

  /** It is among these statements because the view's rights move with it. */
  record RenameView(Target view, boolean ifExists, String name) implements AccessStatement {}

  record ChangeOwner(Target object, Who to) implements AccessStatement {}

  /**
   * @param value null for RESET
   */
  record SetLimit(Who of, List<Quota.Resource> resources, @Nullable Long value)
      implements AccessStatement {}

  /**
   * @param column empty for a row filter
   */
  record CreatePolicy(
      String name,
      IfTaken ifTaken,
      Target view,
      String column,
      String expression,
      List<Who> to,
      List<Who> except)
      implements AccessStatement {}

  record DropPolicy(String name, boolean mask, boolean ifExists, Target view)
      implements AccessStatement {}

  /**
   * @param name empty for the default of its type
   */
  record CreateSecret(
      String name, IfTaken ifTaken, String type, List<String> scopes, Map<String, String> options)
      implements AccessStatement {
    @Override
    public String toString() {
      return "CREATE SECRET " + name;
    }
  }

  record DropSecret(String name, boolean ifExists) implements AccessStatement {}

  /**
   * @param of whose grants or limits; null for all that the user may see
   */
  record Show(Topic topic, @Nullable Who of) implements AccessStatement {}
}
