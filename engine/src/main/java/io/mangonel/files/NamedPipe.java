package io.mangonel.files;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/** Named pipes, through which DuckDB reads and writes what is never on a disk. */
public final class NamedPipe {
  private static final int OWNER_ONLY = 0b110_000_000;

  /** {@code int mkfifo(const char *path, mode_t mode)}. */
  @SuppressWarnings("restricted") // Native access is enabled for every process of ours.
  private static final MethodHandle MKFIFO =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("mkfifo"),
              FunctionDescriptor.of(
                  ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT));

  private NamedPipe() {}

  public static void make(Path pipe) throws IOException {
    int failed;
    try (Arena arena = Arena.ofConfined()) {
      failed = (int) MKFIFO.invokeExact(arena.allocateFrom(pipe.toString()), OWNER_ONLY);
    } catch (Throwable e) {
      throw new IOException("cannot make a named pipe: " + e, e);
    }
    if (failed != 0) {
      // A plain file fails for the same reasons, such as a full disk, and names them.
      Files.delete(Files.createFile(pipe));
      throw new IOException("cannot make the named pipe " + pipe + ": its file system has none");
    }
  }
}
