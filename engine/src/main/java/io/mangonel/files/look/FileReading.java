package io.mangonel.files.look;

import io.mangonel.files.Conversion;
import io.mangonel.objectstore.ParallelCalls;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * How the files of one call are read.
 *
 * @param options further options for DuckDB, with a leading comma; empty for none
 * @param conversions by the paths of the files that need one
 * @param omitted the paths of empty files, from which DuckDB would take the columns
 */
public record FileReading(
    String options,
    Map<String, Conversion> conversions,
    Set<String> omitted,
    List<Remark> remarks) {
  /**
   * Of a larger glob only this many files are looked at, unless one of them needs more than DuckDB
   * does.
   */
  private static final int FILES_MAX = 256;

  /** Each look at an object costs requests, and the statement may not read it at all. */
  private static final int OBJECTS_MAX = 32;

  /** Corrections need a look at every file, which may be this many times the first look. */
  private static final int LOOKS_MAX = 8;

  private static final int JSON_HEAD_BYTES = 16 << 10;

  /** Returns whether DuckDB reads the files as it would by itself. */
  public boolean isPlain() {
    return options.isEmpty() && conversions.isEmpty() && omitted.isEmpty();
  }

  static boolean areTooMany(List<FileBytes> files) {
    return files.size() > LOOKS_MAX * firstLookMax(files);
  }

  /**
   * @param given the encoding that the user named, which needs no look; or null
   */
  static FileReading uncorrected(
      List<FileBytes> files, @Nullable Charset given, Set<String> empty) {
    var conversions = new HashMap<String, Conversion>();
    if (given != null && !given.equals(StandardCharsets.UTF_8)) {
      files.forEach(file -> conversions.put(file.path(), Conversion.named(given)));
    }
    String text =
        "this glob has files that are not plain, and DuckDB reads them without corrections,"
            + " because there are more than "
            + LOOKS_MAX * firstLookMax(files)
            + "; narrow the glob, or give the reader options";
    return new FileReading(
        "",
        conversions,
        empty,
        List.of(new Remark(Remark.Level.DOUBT, files.getFirst().path(), null, text)));
  }

  static int firstLookMax(List<FileBytes> files) {
    return files.getFirst().path().startsWith("/") ? FILES_MAX : OBJECTS_MAX;
  }

  /** DuckDB reads JSON only in UTF-8, and takes an array behind a byte-order mark for one value. */
  public static FileReading ofJson(List<FileBytes> files) throws IOException {
    var conversions = new ConcurrentHashMap<String, Conversion>();
    var remarks = new ArrayList<Remark>();
    int step = firstLookMax(files);
    for (int at = 0; at < files.size() && (at == 0 || !conversions.isEmpty()); at += step) {
      if (at > 0 && areTooMany(files)) {
        return uncorrected(files, null, Set.of());
      }
      ParallelCalls.map(
              files.subList(at, Math.min(files.size(), at + step)),
              file -> lookAtJson(file, conversions))
          .forEach(remark -> remark.ifPresent(remarks::add));
    }
    return new FileReading("", conversions, Set.of(), remarks);
  }

  private static Optional<Remark> lookAtJson(FileBytes file, Map<String, Conversion> conversions)
      throws IOException {
    Excerpt excerpt = Excerpt.of(file, null, JSON_HEAD_BYTES);
    Charset charset = excerpt.charset();
    if (charset != null && (excerpt.marked() || !charset.equals(StandardCharsets.UTF_8))) {
      conversions.put(file.path(), new Conversion(charset.name()));
    }
    return FileLook.encoding(file, excerpt, "; save it as UTF-8 to be sure");
  }
}
