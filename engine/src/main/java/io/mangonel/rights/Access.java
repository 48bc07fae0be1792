package io.mangonel.rights;

import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.Texts;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A statement's user with the cluster's rights and key. Its checks throw {@link DeniedException}.
 *
 * @param tableReaders on whose behalf the statement reads each Iceberg or Delta table
 */
public record Access(
    Asker asker, Rights rights, ClusterKey key, Map<List<String>, List<Privileges>> tableReaders) {
  /** Allows everything, and has no secrets. */
  public static final Access OPEN =
      new Access(Asker.unchecked("anonymous"), Rights.NONE, ClusterKey.NONE);

  public Access(Asker asker, Rights rights, ClusterKey key) {
    this(asker, rights, key, Map.of());
  }

  public String user() {
    return asker.name();
  }

  /** Returns whether the user has logged in. */
  public boolean isChecked() {
    return asker.standing() != Asker.Standing.UNCHECKED;
  }

  /** Returns whether planning has neither rights to check nor secrets to use. */
  public boolean isOpen() {
    return !isChecked() && rights.secrets().isEmpty();
  }

  public Privileges privileges() {
    return Privileges.of(rights, asker);
  }

  /**
   * Returns the check of the files that a table has outside its directory. A view reads them as its
   * owner.
   */
  public Consumer<String> outsideFilesOf(List<String> table) {
    List<Privileges> readers = readers(table);
    return path -> readers.forEach(reader -> reader.requirePath(Privilege.READ, path));
  }

  /** Returns whether somebody who is no admin reads a table. */
  public boolean restricts(List<String> table) {
    return !readers(table).stream().allMatch(Privileges::isAdmin);
  }

  private List<Privileges> readers(List<String> table) {
    return tableReaders.getOrDefault(table, List.of(privileges()));
  }

  /** Returns whether the user may read a table, whose name begins with its database. */
  public boolean maySelect(List<String> table) {
    return privileges().has(Privilege.SELECT, new Securable(Securable.Kind.VIEW, table));
  }

  /**
   * Returns the options of the user's own secret for a server, or else of one that is granted to
   * them.
   */
  public Optional<Map<String, String>> secret(String type, String url) {
    return identities(type)
        .map(secret -> secret.open(key))
        .filter(
            options -> Texts.withoutLastSlashes(options.getOrDefault("endpoint", "")).equals(url))
        .findFirst();
  }

  /** Returns the secrets by which the user is known to other servers, their own first. */
  public Stream<StoredSecret> identities(String type) {
    Privileges mine = privileges();
    Stream<StoredSecret> ofType =
        rights.secrets().stream().filter(secret -> secret.type().equalsIgnoreCase(type));
    // An admin may use every secret, but must not be given another user's identity by default.
    return ofType
        .filter(secret ->
            mine.grants().stream().anyMatch(grant -> grant.on().equals(secret.securable()))
                || (!isChecked() && rights.owner(secret.securable()).isEmpty()))
        .sorted(
            Comparator.comparing((StoredSecret secret) ->
                    !rights.owner(secret.securable()).equals(Optional.of(mine.self())))
                .thenComparing(StoredSecret::name));
  }

  /** Returns the options of a secret that an admin has named for everybody. No right is checked. */
  public Optional<Map<String, String>> sharedSecret(String name) {
    // Any user could take the name of a dropped secret.
    return rights
        .secret(name)
        .filter(secret -> secret.scopes().isEmpty() && rights.owner(secret.securable()).isEmpty())
        .map(secret -> secret.open(key));
  }

  /** Writes all but the key, for a process that rehearses a plan. */
  public RecordWriter write(RecordWriter out) {
    return out.text(asker.name())
        .text(asker.standing().name())
        .list(asker.groups(), RecordWriter::text)
        .bytes(RightsCodec.encode(rights));
  }

  public static Access read(RecordReader in) {
    return new Access(
        new Asker(in.text(), Asker.Standing.valueOf(in.text()), in.list(RecordReader::text)),
        RightsCodec.decode(in.bytes()),
        ClusterKey.NONE);
  }
}
