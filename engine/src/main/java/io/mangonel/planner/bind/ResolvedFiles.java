package io.mangonel.planner.bind;

import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.source.FileCall;
import io.mangonel.planner.source.ShadowTables.Shadow;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The shadow tables of one statement's files. A statement that names a log twice reads one length
 * of it.
 */
final class ResolvedFiles {
  /** A table, or its error, which is thrown where the statement names the table. */
  private interface Found {
    Shadow get() throws RejectedException, SQLException;
  }

  private final Workspace here;
  private final PlanningConnection connection;
  private final List<String> retired;
  private final Map<FileCall, Found> found = new HashMap<>();

  /**
   * After one failure no further table is begun ahead, because each may wait long for a store that
   * is away.
   */
  private volatile boolean failed;

  ResolvedFiles(Workspace here, PlanningConnection connection, List<String> retired) {
    this.here = here;
    this.connection = connection;
    this.retired = Collections.synchronizedList(retired);
  }

  void add(Shadow shadow) {
    found.put(shadow.call(), () -> shadow);
  }

  Shadow get(FileCall call) throws RejectedException, SQLException {
    Found known = found.get(call);
    if (known != null) {
      return known.get();
    }
    Shadow shadow = here.tables.resolve(connection, call, retired);
    add(shadow);
    return shadow;
  }

  /**
   * Resolves side by side the tables that take time: the new ones, and those that a store must
   * list.
   */
  void ahead(Set<FileCall> calls) throws RejectedException {
    List<FileCall> slow =
        calls.stream()
            .filter(call -> !found.containsKey(call))
            .filter(call ->
                ObjectUrl.isUrl(call.patterns().getFirst()) || here.tables.known(call).isEmpty())
            .toList();
    if (slow.size() > 1) {
      TableThreads.map(slow, call -> Map.entry(call, find(call)))
          .forEach(one -> found.put(one.getKey(), one.getValue()));
    }
  }

  private Found find(FileCall call) {
    try (PlanningConnection own = here.database.connect()) {
      if (!failed) {
        Shadow shadow = here.tables.resolve(own, call, retired);
        return () -> shadow;
      }
    } catch (RejectedException | SQLException | RuntimeException e) {
      failed = true;
      return () -> {
        throw e;
      };
    }
    return () -> {
      found.remove(call);
      return get(call);
    };
  }
}
