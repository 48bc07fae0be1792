package io.mangonel.workbench.scale;

import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One shuffle with a file for each pair of its tasks. It is written, and then the job is taken over
 * while all readers run, which is when its state is largest.
 */
final class ShuffleBenchmark {
  private final ScaleBenchmark benchmark;
  private final int width;
  private final int slots;

  ShuffleBenchmark(ScaleBenchmark benchmark, ScaleBenchmark.Sizes sizes) {
    this.benchmark = benchmark;
    this.width = sizes.shuffle();
    this.slots = sizes.slots();
  }

  void run() {
    for (Store store : benchmark.available()) {
      if (store != Store.MEMORY) { // Its records would count as the scheduler's heap.
        run(store);
      }
    }
  }

  private void run(Store store) {
    boolean shared = store == Store.ETCD;
    long heapBytes = ScaleBenchmark.liveHeapBytes();
    int executors = Math.ceilDiv(width, slots);
    try (var world = benchmark.new World(store, shared, executors, slots).withExecutors()) {
      DirectScheduler owner = world.first();
      var committedBytes = new AtomicLong();
      owner.onCommit(
          commit -> commit.changes().forEach(one -> committedBytes.addAndGet(one.bytes())));
      world.executors.shuffleInto(width);
      long startNs = System.nanoTime();
      var _ = owner.submit("user", Shapes.allToAll(width));
      benchmark.await(
          "all readers run", () -> world.executors.held() == width && owner.isSettled());
      long writtenNs = System.nanoTime() - startNs;
      String note =
          String.format(
              Locale.ROOT,
              "%,d files; %,d MB were committed; %,d MB of heap, with the readers' launches",
              width * width,
              committedBytes.get() >> 20,
              (ScaleBenchmark.liveHeapBytes() - heapBytes) >> 20);
      benchmark.add(row("shuffle", store, writtenNs, owner).with(note, null));
      benchmark.add(takeover(world, owner, shared));
    }
  }

  private ScaleReport.Row takeover(
      ScaleBenchmark.World world, DirectScheduler owner, boolean shared) {
    var ended = new AtomicInteger();
    var waiting = shared ? world.startScheduler(_ -> ended.incrementAndGet()) : null;
    owner.kill();
    long startNs = System.nanoTime();
    if (shared) {
      owner.removeKey();
    }
    DirectScheduler next =
        waiting != null ? waiting : world.startScheduler(_ -> ended.incrementAndGet());
    benchmark.await("a reader ends under the new owner", () -> ended.get() > 0);
    return row("takeover of a shuffle", world.kind, System.nanoTime() - startNs, next);
  }

  private ScaleReport.Row row(String scenario, Store store, long wallNs, DirectScheduler by) {
    long loopNs = by.loopNanos();
    long committerNs = by.committerNanos();
    return new ScaleReport.Row(
        scenario, store.word(), width, wallNs, loopNs, committerNs, loopNs + committerNs, "", null);
  }
}
