package io.mangonel.planner.stage;

import com.google.common.base.CharMatcher;
import io.mangonel.input.FilePin;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lets tasks share very many CSV or JSON files. DuckDB finds the columns in the first files of a
 * call, so each task names those ahead of its own and drops their rows.
 */
public final class LeadingFiles {
  /** The column that numbers the files of a call. */
  public static final String INDEX = "file_index";

  private static final int FILES_MIN = 1_001;
  private static final int COUNT = 32;

  /** Every task reads the leading files, which therefore have at most this share of the bytes. */
  private static final double SHARE_MAX = 0.05;

  /** DuckDB's defaults, by reader. Written out, they mark a scan as one of this kind. */
  private static final Map<String, String> OPTIONS =
      Map.of("read_csv", ", files_to_sniff = 10", "read_json", ", maximum_sample_files = " + COUNT);

  private LeadingFiles() {}

  /**
   * Returns the options for a call without any, or empty if its files cannot be shared in this way.
   */
  public static Optional<String> options(String function, List<FilePin> files) {
    return Optional.ofNullable(OPTIONS.get(function))
        .filter(
            _ ->
                files.size() >= FILES_MIN
                    && files.stream()
                        .noneMatch(
                            file ->
                                file.needsCopy()
                                    || CharMatcher.anyOf("=*?[").matchesAnyOf(file.path()))
                    && first(files).stream().allMatch(file -> file.bytes() > 0)
                    && bytes(first(files)) <= bytes(files) * SHARE_MAX);
  }

  /** Returns the files that lead each call of a scan, which for most scans are none. */
  public static List<FilePin> of(StageInput.Scan scan) {
    return of(scan.function(), scan.options(), scan.files());
  }

  private static List<FilePin> of(String function, String options, List<FilePin> files) {
    return files.size() >= FILES_MIN && options.equals(OPTIONS.get(function))
        ? first(files)
        : List.of();
  }

  /** Returns the share of a table that each of its tasks reads beside its own. */
  public static double share(String function, String options, List<FilePin> files) {
    return bytes(of(function, options, files)) / Math.max(1, bytes(files));
  }

  public static List<FilePin> first(List<FilePin> files) {
    return files.subList(0, COUNT);
  }

  private static double bytes(List<FilePin> files) {
    return files.stream().mapToDouble(FilePin::bytes).sum();
  }
}
