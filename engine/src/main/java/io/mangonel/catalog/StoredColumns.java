package io.mangonel.catalog;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.UnreadableRecordException;
import io.mangonel.planner.postgres.PgColumn;
import io.mangonel.planner.postgres.PgType;
import io.mangonel.planner.postgres.ViewColumns.Known;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.CommitOutcome;
import io.mangonel.state.StateBackend.Entry;
import io.mangonel.state.StateBackend.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Caches the columns of views in the store, for schedulers that start later. An entry says for
 * which definitions, files and engine it holds. A lost or late write therefore only costs time, and
 * commits need no guards. One thread uses it.
 */
public final class StoredColumns {
  private static final String PREFIX = "columns/";
  private static final int VERSION = 1;
  private static final int NAME_CHARACTERS_MAX = 1_000;
  private static final int ENTRY_BYTES_MAX = 32 << 10;
  private static final int COMMIT_ENTRIES_MAX = 32;
  private static final Known UNUSABLE = new Known("", 0, List.of());

  private final StateBackend backend;
  private final String engine;
  private final Map<String, Known> saved = new HashMap<>();

  public StoredColumns(StateBackend backend, String engine) {
    this.backend = backend;
    this.engine = engine;
  }

  /** Calls the listener after changes of definitions or rights, at any scheduler. */
  public StateBackend.Watch watchCatalog(Runnable listener) {
    return backend.watch(Keyspace.CATALOG, CatalogKeys.CHANGES, _ -> listener.run());
  }

  /** Returns the entries by the names of their views. */
  public Map<String, Known> load() {
    for (Entry entry : backend.scan(Keyspace.CLUSTER, PREFIX, "", 2 * Catalog.DEFINITIONS_MAX)) {
      saved.put(entry.key().substring(PREFIX.length()), decode(entry.value()));
    }
    return Map.copyOf(saved);
  }

  /** Replaces the entries. What the store does not accept is left to the next call. */
  public void save(Map<String, Known> wanted) {
    List<String> changed =
        Sets.union(saved.keySet(), wanted.keySet()).stream()
            .filter(name -> name.length() <= NAME_CHARACTERS_MAX)
            .filter(name -> !Objects.equals(saved.get(name), wanted.get(name)))
            .toList();
    for (List<String> names : Iterables.partition(changed, COMMIT_ENTRIES_MAX)) {
      List<Operation> writes = names.stream().map(name -> write(name, wanted.get(name))).toList();
      if (!(backend.putTxn(writes) instanceof CommitOutcome.Done)) {
        return;
      }
      names.forEach(name -> saved.compute(name, (_, _) -> wanted.get(name)));
    }
  }

  private Operation write(String name, @Nullable Known known) {
    Bytes value = known == null ? Bytes.EMPTY : encode(known);
    return value.isEmpty() || value.length() > ENTRY_BYTES_MAX
        ? new Operation.Delete(Keyspace.CLUSTER, PREFIX + name)
        : new Operation.Put(Keyspace.CLUSTER, PREFIX + name, value);
  }

  private Bytes encode(Known known) {
    List<PgType> types = known.columns().stream().map(PgColumn::type).distinct().toList();
    return new RecordWriter()
        .number(VERSION)
        .text(engine)
        .text(known.fingerprint())
        .number(known.stamp())
        .list(types, (out, type) -> out.number(type.oid()).number(type.modifier()))
        .list(
            known.columns(),
            (out, column) -> out.text(column.name()).number(types.indexOf(column.type())))
        .toBytes();
  }

  private Known decode(Bytes bytes) {
    try {
      var in = new RecordReader(bytes);
      in.version("view's columns", VERSION);
      if (!in.text().equals(engine)) {
        return UNUSABLE;
      }
      String fingerprint = in.text();
      long stamp = in.number();
      List<PgType> types = in.list(StoredColumns::type);
      return new Known(
          fingerprint, stamp, in.list(_ -> new PgColumn(in.text(), types.get(in.integer()))));
    } catch (UnreadableRecordException _) {
      return UNUSABLE;
    }
  }

  private static PgType type(RecordReader in) {
    PgType plain =
        PgType.ofOid(in.integer())
            .orElseThrow(() -> new UnreadableRecordException("an unknown type"));
    return new PgType(plain.scalar(), plain.array(), in.integer());
  }
}
