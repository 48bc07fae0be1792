package io.mangonel.planner.source;

import io.mangonel.files.table.TableRewrite;
import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.input.LocalPins;
import io.mangonel.input.ParquetCopies;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.source.FileListing.Stamp;
import io.mangonel.planner.stage.Wildcards;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The files of a table as the planning database reads them: in place, or as copies that have what
 * DuckDB looks at to find columns and types.
 *
 * @param call reads all of them
 * @param stamps the local files, in the order of the table's; of {@link HivePartitions} only
 *     examples
 */
record ReadableFiles(FileCall call, List<Stamp> stamps) {
  /** DuckDB sniffs 10 CSV files and 32 JSON files, unless one of these options is given. */
  static final int SNIFFED_FILES = 32;

  private static final List<String> SNIFF_MORE_FILES =
      List.of("union_by_name", "files_to_sniff", "maximum_sample_files");

  /** With these options the sniffer reads further into a file, or the rows cannot be counted. */
  private static final List<String> SNIFF_MORE_ROWS =
      List.of(
          "sample_size", "skip", "comment", "quote", "escape", "compression", "encoding", "format");

  /**
   * @param listed whether the call's own patterns mean exactly these files
   */
  static ReadableFiles of(FileCall call, List<FilePin> files, boolean listed, Copies copies)
      throws IOException {
    boolean partitioned = !HivePartitions.keys(call, files).isEmpty();
    boolean many =
        !partitioned
            && ManyFiles.are(call.function(), files)
            && files.stream().noneMatch(file -> file.path().contains("="));
    if (many && files.getFirst().needsCopy() && !sniffsAllFiles(call)) {
      return ofManyObjects(call, files, copies);
    }
    List<FilePin> opened = partitioned ? HivePartitions.first(call.function(), files) : files;
    List<FilePin> named = partitioned ? HivePartitions.examples(call.function(), files) : files;
    Map<FilePin, String> paths =
        call.function().equals(FileFormats.PARQUET)
            ? new ParquetCopies(copies)
                .withFooters(opened.stream().filter(FilePin::needsCopy).toList())
            : heads(call, opened, copies);
    for (FilePin file : named) {
      if (file.needsCopy() && !paths.containsKey(file)) {
        paths.put(file, copies.of(file, Copies.Extent.NAME));
      }
    }
    List<Stamp> stamps =
        named.stream()
            .map(file ->
                new Stamp(
                    paths.getOrDefault(file, file.path()),
                    file.bytes(),
                    file.frozen() instanceof FilePin.Fixed fixed ? fixed.modifiedMs() : 0))
            .toList();
    if (many && call.options().isEmpty()) {
      // The first file gives the columns, and DuckDB need not list the others again.
      List<String> first = files.stream().limit(SNIFFED_FILES).map(FilePin::path).toList();
      return new ReadableFiles(new FileCall(call.function(), first, ""), stamps);
    }
    if (listed && paths.isEmpty() && !partitioned && !FileListing.mayMeanStaged(call.patterns())) {
      return new ReadableFiles(call, stamps);
    }
    List<String> patterns = stamps.stream().map(stamp -> Wildcards.escaped(stamp.path())).toList();
    return new ReadableFiles(new FileCall(call.function(), patterns, call.options()), stamps);
  }

  /** Only the first object has a copy, which gives the columns. The others keep their URLs. */
  private static ReadableFiles ofManyObjects(FileCall call, List<FilePin> files, Copies copies)
      throws IOException {
    Map<FilePin, String> first = new ParquetCopies(copies).withFooters(files.subList(0, 1));
    return new ReadableFiles(
        new FileCall(call.function(), List.copyOf(first.values()), call.options()),
        files.stream()
            .map(file -> new Stamp(first.getOrDefault(file, file.path()), file.bytes(), 0))
            .toList());
  }

  static boolean sniffsAllFiles(FileCall call) {
    return SNIFF_MORE_FILES.stream().anyMatch(call::hasOption);
  }

  /** A head has room for some skipped rows, and the rows of a rewritten table can be counted. */
  static boolean needsAllRows(FileCall call) {
    String options =
        call.options().replace(TableRewrite.OPTIONS, "").replaceFirst(", skip = \\d{1,3},", ",");
    return !CallOptions.of(options).only(Set.copyOf(SNIFF_MORE_ROWS)).isEmpty();
  }

  private static Map<FilePin, String> heads(FileCall call, List<FilePin> files, Copies copies)
      throws IOException {
    boolean csv = call.function().equals(FileFormats.CSV);
    Copies.Extent head =
        needsAllRows(call)
            ? Copies.Extent.WHOLE
            : csv ? Copies.Extent.CSV_HEAD : Copies.Extent.JSON_HEAD;
    boolean all =
        sniffsAllFiles(call) || (csv && files.size() <= PlannerLimits.CSV_FILES_SNIFFED_MAX);
    Set<FilePin> sniffed =
        files.stream()
            .filter(file -> file.bytes() > 0)
            .limit(all ? files.size() : SNIFFED_FILES)
            .collect(Collectors.toSet());
    Map<FilePin, String> paths = new ConcurrentHashMap<>();
    List<FilePin> copied =
        files.stream().filter(file -> file.needsCopy() || LocalPins.hasGrown(file)).toList();
    ParallelCalls.each(
        copied,
        Copies.atOnce(copied),
        file ->
            paths.put(file, copies.of(file, sniffed.contains(file) ? head : Copies.Extent.NAME)));
    return paths;
  }

  /**
   * Returns whether a log that was read in place has grown, so that DuckDB may have seen half a
   * line.
   */
  boolean grewInPlace(List<FilePin> files) {
    return IntStream.range(0, stamps.size())
        .anyMatch(i ->
            stamps.get(i).path().equals(files.get(i).path()) && LocalPins.hasGrown(files.get(i)));
  }
}
