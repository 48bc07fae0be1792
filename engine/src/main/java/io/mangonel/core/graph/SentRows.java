package io.mangonel.core.graph;

import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.TaskOutput;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The rows of the answer that clients have while the job still runs. Partitions go out in order.
 *
 * @param partition a client has some of its rows, and all earlier partitions; -1 if none was sent
 * @param bytes the sizes of these partitions. A deterministic stage makes the same rows in the same
 *     order each time, so an attempt of another size shows that it did not. Earlier partitions
 *     count, too, because a client that reconnects skips the rows that it has by their number
 */
record SentRows(int partition, SortedMap<Integer, Long> bytes) {
  static final SentRows NONE = new SentRows(-1, Collections.emptySortedMap());

  /** Adds a partition that clients may read. Its first size stays. */
  SentRows with(int readable, TaskOutput output) {
    var sizes = new TreeMap<>(bytes);
    sizes.putIfAbsent(readable, output.bytes());
    return new SentRows(Math.max(partition, readable), sizes);
  }

  boolean any() {
    return partition >= 0;
  }

  /** Returns whether an attempt's output can stand in for a partition that was sent. */
  boolean goesOnWith(int remade, TaskOutput output) {
    return bytes.getOrDefault(remade, output.bytes()) == output.bytes();
  }

  void write(RecordWriter out) {
    out.number(partition)
        .list(bytes.entrySet(), (o, size) -> o.number(size.getKey()).number(size.getValue()));
  }

  static SentRows read(RecordReader in) {
    var sent = new SentRows(in.integer(), new TreeMap<>());
    in.list(i -> Map.entry(i.integer(), i.number()))
        .forEach(size -> sent.bytes.put(size.getKey(), size.getValue()));
    return sent;
  }
}
