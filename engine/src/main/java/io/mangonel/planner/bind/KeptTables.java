package io.mangonel.planner.bind;

import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.source.FileCall;
import io.mangonel.planner.source.ShadowTables.Shadow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The tables that the plans of one statement share, so that all read the same files, lengths of
 * logs and snapshots. The tables of files stay in the planning database until this is closed.
 * Snapshots are opened for each plan, which has its own readers and credentials. It is thread-safe.
 */
public final class KeptTables implements AutoCloseable {
  final SeenVersions versions = new SeenVersions();
  private final Map<FileCall, Shadow> tables = new LinkedHashMap<>();
  private final List<Runnable> releases = new ArrayList<>();
  private @Nullable Workspace home;
  private boolean closed;

  synchronized List<Shadow> in(Workspace here) throws RejectedException {
    if (home != null && home != here) {
      throw new RejectedException("the planning database was restarted: run the statement again");
    }
    return List.copyOf(tables.values());
  }

  /** A planning that was given up may still add tables after the close. */
  synchronized void add(Workspace here, List<Shadow> used) {
    if (closed) {
      return;
    }
    home = here;
    for (Shadow table : used) {
      if (table.reading().snapshot() == null) {
        tables.put(table.call(), table);
        releases.add(here.holdTable(table.qualifiedName()));
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    releases.forEach(Runnable::run);
    releases.clear();
  }
}
