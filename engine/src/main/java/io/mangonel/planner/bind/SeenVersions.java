package io.mangonel.planner.bind;

import io.mangonel.planner.iceberg.IcebergTable;
import io.mangonel.planner.source.FileCall;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The versions in which a statement first saw its tables. It finds them again at each later
 * opening.
 */
record SeenVersions(Map<String, IcebergTable> iceberg, Map<FileCall, Long> delta) {
  SeenVersions() {
    this(new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
  }
}
