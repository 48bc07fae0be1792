package io.mangonel.planner.bind;

import io.mangonel.planner.source.FileCall;
import io.mangonel.planner.source.ShadowTables.Shadow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The tables that the plans of one statement share, so that all read the same files, lengths of
 * logs and snapshots. They stay in the planning database until this is closed. It is thread-safe.
 */
public final class KeptTables implements AutoCloseable {
  private final Map<FileCall, Shadow> tables = new LinkedHashMap<>();
  private final List<Runnable> releases = new ArrayList<>();
  private boolean closed;

  synchronized List<Shadow> all() {
    return List.copyOf(tables.values());
  }

  /** A planning that was given up may still add tables after the close. */
  synchronized void add(Workspace here, List<Shadow> used) {
    if (closed) {
      return;
    }
    for (Shadow table : used) {
      tables.put(table.call(), table);
      releases.add(here.holdTable(table.qualifiedName()));
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    releases.forEach(Runnable::run);
    releases.clear();
  }
}
