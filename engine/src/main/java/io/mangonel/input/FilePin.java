package io.mangonel.input;

import io.mangonel.files.Conversion;
import io.mangonel.objectstore.StoredObject;

/**
 * The version of an input that a plan saw. Every attempt of a task reads this version, or fails.
 */
public sealed interface FilePin {
  /** Returns the absolute path or the URL by which users know the input. */
  String path();

  long bytes();

  /**
   * A file of which any change is a replacement.
   *
   * @param modifiedMs the time of its last change, in milliseconds since 1970
   */
  record Fixed(String path, long bytes, long modifiedMs) implements FilePin {}

  /**
   * The first {@code bytes} of a text file to which lines may be appended.
   *
   * @param inode tells the file from another that has taken its name
   * @param checksum covers the last 4 KiB that are read
   */
  record Growing(String path, long bytes, long modifiedMs, long inode, long checksum)
      implements FilePin {}

  /** An object in a store or on a web server, which is only ever asked for with this tag. */
  record Remote(String path, long bytes, String etag, long modifiedMs) implements FilePin {
    public static Remote of(StoredObject object) {
      return new Remote(object.url(), object.bytes(), object.etag(), object.modifiedMs());
    }

    StoredObject object() {
      return new StoredObject(path, bytes, etag, modifiedMs);
    }
  }

  /**
   * A file or object that the snapshot of a table names. It never changes, so it is pinned without
   * a look.
   *
   * @param commit tells it from a file that another table or commit had under this name
   */
  record Committed(String path, long bytes, long commit) implements FilePin {}

  /** An input that is converted before DuckDB reads it. */
  record Converted(FilePin original, Conversion conversion) implements FilePin {
    @Override
    public String path() {
      return original.path();
    }

    @Override
    public long bytes() {
      return original.bytes();
    }
  }

  /** Returns whether DuckDB can only ever read a copy of this input. */
  default boolean needsCopy() {
    return switch (this) {
      case Fixed _, Growing _ -> false;
      case Remote _, Converted _ -> true;
      case Committed file -> !file.path.startsWith("/");
    };
  }

  /** Returns the pin that allows no growth. */
  default FilePin frozen() {
    return this instanceof Growing log ? new Fixed(log.path, log.bytes, log.modifiedMs) : this;
  }
}
