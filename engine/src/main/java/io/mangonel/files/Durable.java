package io.mangonel.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Makes files outlive a power cut. A file's name is durable only once its directory is forced. */
public final class Durable {
  private Durable() {}

  /** Forces a file's content, or a directory's entries, to the disk. */
  public static void force(Path path) throws IOException {
    boolean directory = Files.isDirectory(path);
    StandardOpenOption how = directory ? StandardOpenOption.READ : StandardOpenOption.WRITE;
    try (FileChannel channel = FileChannel.open(path, how)) {
      channel.force(true);
    } catch (IOException failed) {
      // Some shared folders of virtual machines cannot force a directory, and answer EINVAL.
      if (!directory || !"Invalid argument".equals(failed.getMessage())) {
        throw failed;
      }
    }
  }

  /** Forces a directory and all that is below it. */
  public static void forceTree(Path tree) throws IOException {
    List<Path> all;
    try (Stream<Path> walk = Files.walk(tree)) {
      all = walk.toList();
    }
    for (Path path : all) {
      force(path);
    }
  }

  /** Forces the directory that names a path. */
  public static void forceName(Path path) throws IOException {
    Path directory = path.toAbsolutePath().getParent();
    if (directory != null) {
      force(directory);
    }
  }
}
