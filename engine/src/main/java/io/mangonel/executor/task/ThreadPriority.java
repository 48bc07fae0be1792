package io.mangonel.executor.task;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of threads. A thread whose nice value is 10 higher than another's gets a
 * tenth of a core that both want, and all of an idle one. Only Linux has this for single threads;
 * elsewhere nothing changes.
 */
public final class ThreadPriority {
  private static final Logger LOG = LoggerFactory.getLogger(ThreadPriority.class);

  private static final boolean LINUX = System.getProperty("os.name", "").equals("Linux");

  /** Says that a process is meant, which on Linux may be a thread. */
  private static final int PRIO_PROCESS = 0;

  private static final int CALLING_THREAD = 0;

  private ThreadPriority() {}

  /** The system calls. They are linked when the first priority is changed. */
  private static final class Native {
    /** {@code int getpriority(int which, id_t who)}. */
    private static final MethodHandle GET = function("getpriority", 2);

    /** {@code int setpriority(int which, id_t who, int priority)}; 19 is the most. */
    private static final MethodHandle SET = function("setpriority", 3);

    @SuppressWarnings("restricted") // Native access is enabled for every process of ours.
    private static MethodHandle function(String name, int numbers) {
      var arguments = new ValueLayout[numbers];
      Arrays.fill(arguments, ValueLayout.JAVA_INT);
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(
          linker.defaultLookup().findOrThrow(name),
          FunctionDescriptor.of(ValueLayout.JAVA_INT, arguments));
    }
  }

  /** Lowers the priority of the calling thread, and of the threads that it starts later. */
  static void addHere(int more) {
    add(CALLING_THREAD, more);
  }

  /**
   * Lowers the priority of a thread of this process, and of the threads that it starts later. A
   * failure is only logged, because everything works without it.
   *
   * @param thread the system's number of it
   */
  public static void add(int thread, int more) {
    if (!LINUX) {
      return;
    }
    try {
      int now = (int) Native.GET.invokeExact(PRIO_PROCESS, thread);
      int failed = (int) Native.SET.invokeExact(PRIO_PROCESS, thread, now + more);
      if (failed != 0) {
        LOG.debug("thread {} keeps its niceness of {}", thread, now);
      }
    } catch (Throwable e) {
      LOG.warn("a thread has the same priority as all else: {}", e.toString());
    }
  }
}
