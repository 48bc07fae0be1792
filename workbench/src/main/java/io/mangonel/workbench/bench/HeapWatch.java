package io.mangonel.workbench.bench;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAccumulator;
import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;

/** Finds the most heap that is in use after a collection, which includes some garbage. */
final class HeapWatch implements AutoCloseable {
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class);
  private final List<String> pools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .map(MemoryPoolMXBean::getName)
          .toList();
  private final LongAccumulator bytes = new LongAccumulator(Math::max, 0);
  private final NotificationListener listener;

  HeapWatch() {
    listener = (_, _) -> look();
    collectors.forEach(
        each -> ((NotificationEmitter) each).addNotificationListener(listener, null, null));
  }

  private void look() {
    collectors.stream()
        .map(GarbageCollectorMXBean::getLastGcInfo)
        .filter(Objects::nonNull)
        .max(Comparator.comparingLong(GcInfo::getEndTime))
        .ifPresent(last ->
            bytes.accumulate(
                last.getMemoryUsageAfterGc().entrySet().stream()
                    .filter(pool -> pools.contains(pool.getKey()))
                    .mapToLong(pool -> pool.getValue().getUsed())
                    .sum()));
  }

  long bytesMax() {
    look();
    return bytes.get();
  }

  @Override
  public void close() {
    try {
      for (GarbageCollectorMXBean collector : collectors) {
        ((NotificationEmitter) collector).removeNotificationListener(listener);
      }
    } catch (ListenerNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }
}
