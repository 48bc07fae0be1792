package io.mangonel.scheduler.access;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.mangonel.catalog.Catalog;
import io.mangonel.catalog.Catalog.Amendment;
import io.mangonel.catalog.CatalogOutcome;
import io.mangonel.core.record.JobRequest;
import io.mangonel.identity.ScramVerifier;
import io.mangonel.identity.UserStore;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.rights.Access;
import io.mangonel.rights.Asker;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.PolicyText;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.RightsCodec;
import io.mangonel.rights.Securable;
import io.mangonel.rights.ViewPolicy;
import io.mangonel.rights.sql.AccessStatement;
import java.util.List;

/**
 * Runs the statements about users, rights, limits and secrets. Each is one transaction (rule D14).
 * It is thread-safe.
 */
public final class AccessControl {
  private static final int DIGEST_CHARACTERS = 24;

  /** All users share one record, so nobody but an admin may fill it. */
  private static final int BYTES_OF_USERS_MAX = 768 << 10;

  private final Catalog catalog;
  private final UserStore users;

  public AccessControl(Catalog catalog, UserStore users) {
    this.catalog = catalog;
    this.users = users;
  }

  public static List<String> columns(AccessStatement statement) {
    return statement instanceof AccessStatement.Show show
        ? AccessListings.columns(show.topic())
        : List.of();
  }

  public List<List<String>> rows(AccessStatement.Show show, Asker asker) {
    var names =
        new AccessNames(catalog.known(), Definitions.of(List.of()), users, Definition.MAIN, "/");
    return new AccessListings(names, Privileges.of(names.rights(), asker)).rows(show);
  }

  /**
   * Commits a change, unless it was committed under the same idempotency key before.
   *
   * @param sql the statement's whole text
   * @param request with a text that holds no secret
   */
  public CatalogOutcome change(
      AccessStatement statement,
      String sql,
      JobRequest request,
      Definitions catalogs,
      Access asked,
      Trial trial) {
    boolean keyed = !request.idempotencyKey().isEmpty();
    String digest = keyed ? digest(sql, request) : "";
    String schema = request.settings().getOrDefault(SessionSettings.SCHEMA, Definition.MAIN);
    return catalog.amend(known -> {
      if (keyed && known.rights().recent().contains(digest)) {
        return new Amendment(known.rights());
      }
      var names = new AccessNames(known, catalogs, users, schema, request.workingDirectory());
      var access = new Access(asked.asker(), known.rights(), asked.key());
      Amendment next =
          amendment(
              statement,
              new AccountChanges(names, access.privileges()),
              new ObjectChanges(names, access, trial));
      int bytes = RightsCodec.encode(next.rights()).length();
      if (bytes > BYTES_OF_USERS_MAX && bytes > RightsCodec.encode(known.rights()).length()) {
        access
            .privileges()
            .requireAdmin("add to the grants, policies and secrets, whose record is nearly full");
      }
      return keyed
          ? new Amendment(next.rights().remembering(digest), next.guards(), next.operations())
          : next;
    });
  }

  /**
   * Another password under the same key is another statement, and as hard to guess as a stored one.
   */
  private static String digest(String sql, JobRequest request) {
    HashCode open =
        Hashing.sha256()
            .hashUnencodedChars(
                String.join("\0", request.principal(), request.idempotencyKey(), request.sql()));
    HashCode whole =
        sql.equals(request.sql())
            ? open
            : HashCode.fromBytes(
                ScramVerifier.slowHash(
                    Hashing.sha256().hashUnencodedChars(sql).toString(), open.asBytes()));
    return whole.toString().substring(0, DIGEST_CHARACTERS);
  }

  private Amendment rename(AccessStatement.RenameView rename, ObjectChanges objects) {
    AccessNames names = objects.names();
    Securable view;
    try {
      view = names.object(rename.view());
    } catch (DeniedException missing) {
      if (!rename.ifExists()) {
        throw missing;
      }
      return new Amendment(names.rights());
    }
    Amendment amendment =
        catalog.renaming(names.known(), view, rename.name(), objects.access().asker());
    for (ViewPolicy policy : names.rights().policies()) {
      if (policy.view().equals(view)
          && new PolicyText(policy.expression()).qualifiesBy(view.name())) {
        throw new DeniedException(
            ("policy %s may name columns of %s by the view's name: first REPLACE it without that"
                    + " name, if need be by USING (NULL) until the view is renamed")
                .formatted(policy.name(), view));
      }
    }
    names.rights().requireUnused(view);
    // The name must be one that the user could give to a new view.
    objects
        .trial()
        .accept(
            "CREATE VIEW "
                + Sql.identifier(view.parts().get(1))
                + "."
                + Sql.identifier(rename.name())
                + " AS SELECT 1",
            objects.access());
    return amendment;
  }

  private Amendment amendment(
      AccessStatement statement, AccountChanges accounts, ObjectChanges objects) {
    return switch (statement) {
      case AccessStatement.CreateUser create -> accounts.createUser(create);
      case AccessStatement.AlterUser alter -> accounts.alterUser(alter);
      case AccessStatement.DropUser drop -> accounts.dropUser(drop);
      case AccessStatement.CreateRole create -> new Amendment(accounts.createRole(create));
      case AccessStatement.DropRole drop -> new Amendment(accounts.dropRole(drop));
      case AccessStatement.GrantRoles grant -> new Amendment(accounts.grantRoles(grant));
      case AccessStatement.SetLimit set -> new Amendment(accounts.setLimit(set));
      case AccessStatement.GrantRights grant -> new Amendment(objects.grant(grant));
      case AccessStatement.ChangeOwner change -> new Amendment(objects.changeOwner(change));
      case AccessStatement.RenameView rename -> rename(rename, objects);
      case AccessStatement.CreatePolicy create -> new Amendment(objects.createPolicy(create));
      case AccessStatement.DropPolicy drop -> new Amendment(objects.dropPolicy(drop));
      case AccessStatement.CreateSecret create -> new Amendment(objects.createSecret(create));
      case AccessStatement.DropSecret drop -> new Amendment(objects.dropSecret(drop));
      case AccessStatement.Show _ -> throw new IllegalArgumentException("SHOW changes nothing");
    };
  }
}
