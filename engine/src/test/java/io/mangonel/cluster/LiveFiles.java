package io.mangonel.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Lists directories in which servers are at work. */
final class LiveFiles {
  private LiveFiles() {}

  /** Works like {@link Files#walk}, but does not throw if a file is deleted meanwhile. */
  static Stream<Path> walk(Path path) {
    String[] names = Files.isSymbolicLink(path) ? null : path.toFile().list();
    return names == null
        ? Stream.of(path)
        : Stream.concat(
            Stream.of(path), Stream.of(names).map(path::resolve).flatMap(LiveFiles::walk));
  }
}
