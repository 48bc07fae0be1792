package io.mangonel.executor;

import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.executor.task.DecodedCache;
import io.mangonel.wire.server.VirtualMachineMetrics;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** The figures of one executor for Prometheus. Thread-safe. */
final class ExecutorMetrics {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double[] TASK_BUCKETS = {.005, .02, .1, .5, 1, 5, 20, 60, 300, 1_200};

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final Gauge slots =
      Gauge.builder().name("mangonel_slots").help("Task slots.").register(registry);
  private final Gauge running =
      Gauge.builder().name("mangonel_tasks_running").help("Tasks that run.").register(registry);
  private final Counter ended =
      Counter.builder()
          .name("mangonel_tasks_ended")
          .help("Tasks that ended, by outcome.")
          .labelNames("outcome")
          .register(registry);
  private final Counter outputBytes =
      Counter.builder()
          .name("mangonel_task_output_bytes")
          .help("Bytes that tasks wrote for others or as a result.")
          .register(registry);
  private final Counter outputRows =
      Counter.builder()
          .name("mangonel_task_output_rows")
          .help("Rows that tasks wrote.")
          .register(registry);
  private final Histogram seconds =
      Histogram.builder()
          .name("mangonel_task_duration")
          .unit(Unit.SECONDS)
          .help("Running time of a task.")
          .classicOnly()
          .classicUpperBounds(TASK_BUCKETS)
          .register(registry);

  private volatile long lastEndNs = System.nanoTime();

  ExecutorMetrics(int slotCount, DecodedCache decoded) {
    GaugeWithCallback.builder()
        .name("mangonel_decoded_bytes")
        .help("Bytes of decoded tables on the disk.")
        .callback(value -> value.call((double) decoded.usage().bytes()))
        .register(registry);
    GaugeWithCallback.builder()
        .name("mangonel_decoded_pending")
        .help("Tables that are being decoded, or wait for it.")
        .callback(value -> value.call(decoded.usage().pending()))
        .register(registry);
    CounterWithCallback.builder()
        .name("mangonel_decoded_reads")
        .help("Scans that read a decoded table instead of its files.")
        .callback(value -> value.call((double) decoded.usage().reads()))
        .register(registry);
    VirtualMachineMetrics.register(registry);
    slots.set(slotCount);
    ended.initLabelValues("SUCCEEDED");
  }

  void started() {
    running.inc();
  }

  void ended(TaskOutcome outcome, long tookNs) {
    lastEndNs = System.nanoTime();
    running.dec();
    seconds.observe(tookNs / NANOS_PER_SECOND);
    switch (outcome) {
      case TaskOutcome.Succeeded(TaskOutput output) -> {
        ended.labelValues("SUCCEEDED").inc();
        outputBytes.inc(output.bytes());
        outputRows.inc(output.rows());
      }
      case TaskOutcome.Failed(Failure failure) -> ended.labelValues(failure.kind()).inc();
    }
  }

  Duration idle() {
    return running.get() > 0 ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - lastEndNs);
  }

  /** All figures in Prometheus' text format. */
  String text() {
    var out = new ByteArrayOutputStream();
    try {
      PrometheusTextFormatWriter.create().write(out, registry.scrape());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to memory", e);
    }
    return out.toString(StandardCharsets.UTF_8);
  }
}
