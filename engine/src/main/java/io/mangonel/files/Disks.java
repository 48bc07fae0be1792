package io.mangonel.files;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.atomic.AtomicLong;

/** Tells where the files of a directory take their room, and how much. */
public final class Disks {
  /** A busy disk's free space changes by less between two looks. */
  private static final long SAME_WITHIN_BYTES = 64L << 20;

  private Disks() {}

  /** Returns whether an existing directory is on a tmpfs, whose files are memory. */
  public static boolean isMemory(Path directory) {
    try {
      return Files.getFileStore(directory).type().equals("tmpfs");
    } catch (IOException unknown) {
      return false;
    }
  }

  /**
   * Returns whether deleting files in one directory may make room in another. Their free space
   * decides, because overlays, subvolumes and datasets are devices of their own on one disk.
   */
  public static boolean mayShareRoom(Path one, Path other) {
    return Math.abs(freeBytes(one) - freeBytes(other)) <= SAME_WITHIN_BYTES;
  }

  private static long freeBytes(Path path) {
    return nearestExisting(path).toFile().getUsableSpace();
  }

  /** Returns a path, or the last of its parents that exists. */
  public static Path nearestExisting(Path path) {
    Path parent = path.toAbsolutePath().getParent();
    return parent == null || Files.exists(path) ? path : nearestExisting(parent);
  }

  /** Adds up the files below a directory. What is deleted meanwhile, or unreadable, is left out. */
  public static long bytesBelow(Path directory) {
    var bytes = new AtomicLong();
    try {
      Files.walkFileTree(
          directory,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              bytes.addAndGet(attributes.size());
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException gone) {
              return FileVisitResult.CONTINUE;
            }
          });
      return bytes.get();
    } catch (IOException brokenListing) {
      return bytes.get();
    }
  }
}
