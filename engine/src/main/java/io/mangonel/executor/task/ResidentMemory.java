package io.mangonel.executor.task;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The memory of this process as the kernel counts it, whoever has allocated it. */
public final class ResidentMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ResidentMemory.class);

  private static final Path STATUS = Path.of("/proc/self/status");

  /** The pages of files do not count, because the kernel takes them back when it needs room. */
  private static final Pattern ANONYMOUS = Pattern.compile("\nRssAnon:\\s*(\\d+) kB");

  private ResidentMemory() {}

  /** Returns the memory of the machine, or the limit of the cgroup. */
  public static long allBytes() {
    return ManagementFactory.getOperatingSystemMXBean()
            instanceof com.sun.management.OperatingSystemMXBean machine
        ? machine.getTotalMemorySize()
        : Runtime.getRuntime().maxMemory();
  }

  /** Returns 0 on systems other than Linux. */
  static long usedBytes() {
    try {
      Matcher line = ANONYMOUS.matcher(Files.readString(STATUS, StandardCharsets.ISO_8859_1));
      return line.find() ? Long.parseLong(line.group(1)) << 10 : 0;
    } catch (IOException unknown) {
      return 0;
    }
  }

  /** Has glibc return the pages of freed objects, which it would keep. */
  @SuppressWarnings("restricted") // Native access is enabled for every process of ours.
  static void trim() {
    Linker linker = Linker.nativeLinker();
    Optional<MemorySegment> trim = linker.defaultLookup().find("malloc_trim");
    try {
      if (trim.isPresent()) {
        linker
            .downcallHandle(trim.get(), FunctionDescriptor.ofVoid(ValueLayout.JAVA_LONG))
            .invokeExact(0L);
      }
    } catch (Throwable e) {
      LOG.warn("freed memory cannot be returned: {}", e.toString());
    }
  }
}
