package io.mangonel.catalog;

import io.mangonel.core.Bytes;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.Asker;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Rights;
import io.mangonel.rights.RightsCodec;
import io.mangonel.rights.Securable;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import java.util.List;
import java.util.Optional;

/** The rights as they were read from the store, and the transaction that changes them. */
record RightsRecord(Optional<StateBackend.Entry> entry, Rights rights) {
  private static final String KEY = "rights";
  private static final int BYTES_MAX = 1 << 20;

  static RightsRecord read(StateBackend backend) {
    Optional<StateBackend.Entry> entry = backend.get(Keyspace.CLUSTER, KEY);
    return new RightsRecord(
        entry, entry.map(found -> RightsCodec.decode(found.value())).orElse(Rights.NONE));
  }

  StateBackend.Guard unchanged() {
    return Catalog.guard(Keyspace.CLUSTER, KEY, entry);
  }

  /**
   * @throws DeniedException if the record would grow beyond its bound
   */
  List<StateBackend.Operation> replacedBy(Rights next) {
    if (next.equals(rights)) {
      return List.of();
    }
    Bytes encoded = RightsCodec.encode(next);
    if (encoded.length() > BYTES_MAX && lasting(next) > lasting(rights)) {
      throw new DeniedException(
          "roles, grants, policies and secrets fill their 1 MiB: revoke some, or grant on schemas to roles");
    }
    return List.of(new StateBackend.Operation.Put(Keyspace.CLUSTER, KEY, encoded));
  }

  /** Returns the size without the digests, which must not keep anybody from revoking. */
  private static int lasting(Rights all) {
    return RightsCodec.encode(
            new Rights(
                all.roles(), all.grants(), all.policies(), all.quotas(), all.secrets(), List.of()))
        .length();
  }

  /**
   * Returns the rights after a CREATE, or throws {@link DeniedException}. A replaced object keeps
   * its owner and grants.
   */
  Rights created(Asker by, Definition definition, boolean replaces) {
    Privileges mine = Privileges.of(rights, by);
    Securable object = Securable.defined(definition.kind(), definition.schema(), definition.name());
    if (replaces) {
      mine.requireOwner(object);
      return rights;
    }
    mine.require(
        Privilege.CREATE,
        definition.kind() == DefinitionKind.SCHEMA
            ? Securable.DATABASE
            : Securable.schema(definition.schema()));
    return rights.without(object).withOwner(object, mine.isAdmin() ? null : mine.self());
  }

  /** Returns the rights after a DROP, or throws {@link DeniedException}. */
  Rights dropped(Asker by, DefinitionKind kind, String schema, String name) {
    Privileges mine = Privileges.of(rights, by);
    Securable object = Securable.defined(kind, schema, name);
    if (kind == DefinitionKind.SCHEMA || !mine.owns(Securable.schema(schema))) {
      mine.requireOwner(object);
    }
    Rights left = rights.without(object);
    // An attached catalogue is stored as a schema, and granted as a database.
    return kind == DefinitionKind.SCHEMA
        ? left.without(Securable.of(Securable.Kind.DATABASE, name))
        : left;
  }
}
