package io.mangonel.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The mounts of this machine. No file can be renamed from one to another, even on one device. */
public final class Mounts {
  private static final Path TABLE = Path.of("/proc/self/mounts");
  private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

  private Mounts() {}

  /** Returns a text that is equal for two existing paths if they are on the same mount. */
  public static String holding(Path path) throws IOException {
    String device = String.valueOf(Files.getAttribute(path, "unix:dev"));
    if (!Files.isReadable(TABLE)) {
      return device;
    }
    String real = path.toRealPath() + "/";
    return device
        + points()
            .filter(point -> real.startsWith(point + "/"))
            .max(Comparator.comparingInt(String::length))
            .orElse("/");
  }

  /** Returns the mount points inside a directory, whose path has no symbolic link. */
  public static List<Path> below(Path directory) throws IOException {
    return Files.isReadable(TABLE)
        ? points().filter(point -> point.startsWith(directory + "/")).map(Path::of).toList()
        : List.of();
  }

  private static Stream<String> points() throws IOException {
    return new String(Files.readAllBytes(TABLE), StandardCharsets.UTF_8)
        .lines()
        .map(line -> unescaped(line.split(" ", 3)[1]));
  }

  private static String unescaped(String field) {
    return OCTAL
        .matcher(field)
        .replaceAll(code ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }
}
