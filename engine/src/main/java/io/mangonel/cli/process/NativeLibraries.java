package io.mangonel.cli.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Unpacks the native libraries of DuckDB and RocksDB for the launcher, which cannot count on {@code
 * jar} or {@code unzip} beside a Java runtime.
 */
public final class NativeLibraries {
  private static final String DUCKDB_LIBRARY = "libduckdb_java.so";

  private NativeLibraries() {}

  /**
   * Writes both libraries, and a copy of DuckDB's driver without any, into a directory.
   *
   * @param arguments the directory, DuckDB's jar and its library for this machine, RocksDB's jar
   *     and its library for this machine
   */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    try (ZipFile duckDb = new ZipFile(arguments[1]);
        ZipFile rocksDb = new ZipFile(arguments[3])) {
      extract(duckDb, arguments[2], directory.resolve(DUCKDB_LIBRARY));
      extract(rocksDb, arguments[4], directory.resolve(arguments[4]));
      copyWithoutLibraries(duckDb, directory.resolve("duckdb_jdbc.jar"));
    }
  }

  private static void extract(ZipFile jar, String name, Path target) throws IOException {
    ZipEntry entry = jar.getEntry(name);
    if (entry == null) {
      throw new IOException(jar.getName() + " has no " + name);
    }
    try (InputStream content = jar.getInputStream(entry)) {
      Files.copy(content, target);
    }
  }

  private static void copyWithoutLibraries(ZipFile jar, Path target) throws IOException {
    try (ZipOutputStream copy = new ZipOutputStream(Files.newOutputStream(target))) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        if (!entry.getName().startsWith(DUCKDB_LIBRARY)) {
          copy.putNextEntry(new ZipEntry(entry.getName()));
          try (InputStream content = jar.getInputStream(entry)) {
            content.transferTo(copy);
          }
        }
      }
    }
  }
}
