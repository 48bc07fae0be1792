package io.mangonel.planner.source;

import com.google.common.primitives.Longs;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.ValueSpan;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tables of objects, or of {@link ManyFiles}, whose directories are named {@code key=value}. The
 * planner opens only their first files, until a statement's filters have shown which partitions it
 * reads.
 */
public final class HivePartitions {
  /** A partition with any other value is left to DuckDB, which has several spellings of NULL. */
  private static final Pattern PLAIN = Pattern.compile("(?i)(?!null$|__)[\\w.%:-]+");

  private HivePartitions() {}

  /**
   * Returns the keys by which files may be left out of this table; none if it is not such a table.
   */
  static Set<String> keys(FileCall call, List<FilePin> files) {
    return files.stream().allMatch(file -> ObjectUrl.isUrl(file.path()))
            || ManyFiles.are(call.function(), files)
        ? ofAnyFiles(call, files)
        : Set.of();
  }

  /** Returns the keys by which files may be left out, even if the planner has opened them. */
  static Set<String> ofAnyFiles(FileCall call, List<FilePin> files) {
    if (files.size() < 2
        || !files.getFirst().path().contains("=")
        || (call.function().equals(FileFormats.PARQUET) && !call.hasOnlySplittableOptions())
        || ReadableFiles.sniffsAllFiles(call)
        || call.hasOption("hive_types")
        || (call.hasOption("hive_partitioning") && !call.says("hive_partitioning", true))) {
      return Set.of();
    }
    Set<String> keys = values(files.getFirst().path()).keySet();
    return files.stream()
            .allMatch(file ->
                values(file.path()).keySet().equals(keys)
                    && file.path().chars().noneMatch(c -> "?\n\\".indexOf(c) >= 0))
        ? keys
        : Set.of();
  }

  /**
   * Returns the keys and values of a path. Only directories count: {@code id=1.parquet} is no
   * partition. A key that occurs twice has an empty value.
   */
  static Map<String, String> values(String path) {
    if (path.indexOf('=') < 0) {
      return Map.of();
    }
    Map<String, String> values = new TreeMap<>();
    for (String segment : path.substring(0, path.lastIndexOf('/')).split("/", -1)) {
      int equals = segment.indexOf('=');
      if (equals > 0 && equals == segment.lastIndexOf('=')) {
        values.merge(segment.substring(0, equals), segment.substring(equals + 1), (_, _) -> "");
      }
    }
    return Collections.unmodifiableMap(values);
  }

  /**
   * Adds the integers and dates in the files' paths to their bounds. The planner keeps all files of
   * a local table, but should know which of them a filter leaves.
   */
  static List<SourceFile> withBounds(FileCall call, List<SourceFile> files, List<Column> columns) {
    Set<String> keys = ofAnyFiles(call, files.stream().map(SourceFile::pin).toList());
    List<Column> ofPath = columns.stream().filter(column -> keys.contains(column.name())).toList();
    return files.stream()
        .map(file -> ofPath.isEmpty() || file.rowGroups().isEmpty() ? file : bounded(file, ofPath))
        .toList();
  }

  private static SourceFile bounded(SourceFile file, List<Column> keys) {
    Map<String, String> values = values(file.path());
    // The path's value hides a stored column of the same name.
    SourceFile stored =
        file.withoutKeys(keys.stream().map(Column::name).collect(Collectors.toSet()));
    Map<String, List<KeyBounds>> coarse = new HashMap<>(stored.coarse());
    for (Column key : keys) {
      Long value = number(values.getOrDefault(key.name(), ""), key.type());
      if (value != null) {
        coarse.put(key.name(), List.of(new KeyBounds(value, value, 0)));
      }
    }
    return new SourceFile(
        file.pin(),
        file.rowGroups(),
        stored.keys(),
        coarse,
        file.division(),
        spans(file.path(), keys));
  }

  /**
   * Adds the values in their paths to the objects of a table.
   *
   * @param keys the table's {@link #keys}
   */
  static TableSource withSpans(TableSource table, Set<String> keys) {
    List<Column> ofPath =
        table.columns().stream().filter(column -> keys.contains(column.name())).toList();
    return table.withFiles(
        file -> file.pin().needsCopy() ? file.withListed(spans(file.path(), ofPath)) : file);
  }

  private static Map<String, ValueSpan> spans(String path, List<Column> keys) {
    Map<String, String> values = values(path);
    Map<String, ValueSpan> spans = new HashMap<>();
    for (Column key : keys) {
      String value = values.getOrDefault(key.name(), "");
      if (PLAIN.matcher(value).matches()) {
        span(value, key.type()).ifPresent(span -> spans.put(key.name(), span));
      }
    }
    return spans;
  }

  private static Optional<ValueSpan> span(String value, String type) {
    if (!type.equals("VARCHAR")) {
      return Optional.ofNullable(number(value, type))
          .map(one -> type.equals("DATE") ? ValueSpan.ofDays(one, one) : ValueSpan.of(one, one));
    }
    try {
      // Java puts a mark in place of bytes that are no UTF-8.
      return Optional.of(URLDecoder.decode(value, StandardCharsets.UTF_8))
          .filter(text -> text.indexOf('\uFFFD') < 0)
          .map(ValueSpan::ofText);
    } catch (IllegalArgumentException noEscape) {
      return Optional.empty();
    }
  }

  private static @Nullable Long number(String value, String type) {
    try {
      return switch (type) {
        case "BIGINT" -> Longs.tryParse(value);
        case "DATE" -> Long.valueOf(LocalDate.parse(value).toEpochDay());
        default -> null;
      };
    } catch (DateTimeParseException otherForm) {
      return null;
    }
  }

  /** Returns the files from which DuckDB takes the columns, which therefore are never left out. */
  static List<FilePin> first(String function, List<FilePin> files) {
    if (function.equals(FileFormats.PARQUET)) {
      return files.subList(0, 1);
    }
    // Empty files count towards DuckDB's sample, but may be left out of the call.
    int end = 0;
    for (int filled = 0; end < files.size() && filled < ReadableFiles.SNIFFED_FILES; end++) {
      filled += files.get(end).bytes() > 0 ? 1 : 0;
    }
    return files.subList(0, end);
  }

  /** Returns the first files and one for each further value, which give DuckDB the keys' types. */
  static List<FilePin> examples(String function, List<FilePin> files) {
    Set<FilePin> first = new HashSet<>(first(function, files));
    Set<String> seen = new HashSet<>();
    List<FilePin> examples = new ArrayList<>();
    for (FilePin file : files) {
      String directory = file.path().substring(0, file.path().lastIndexOf('/'));
      if (Collections.addAll(seen, directory.split("/", -1)) || first.contains(file)) {
        examples.add(file);
      }
    }
    return examples;
  }

  /**
   * Returns the files that may have rows which meet a condition, and at least one.
   *
   * @param condition over the partition columns, by their names
   * @param withFirst whether the files that decide the columns are kept in any case
   */
  public static List<FilePin> matching(
      PlanningConnection connection, TableSource table, String condition, boolean withFirst)
      throws SQLException {
    List<Column> keys =
        table.columns().stream()
            .filter(column -> table.partitions().contains(column.name()))
            .toList();
    List<FilePin> pins = table.pins();
    Map<String, String> byDirectory = new HashMap<>();
    List<String> partitions =
        pins.stream()
            .map(file ->
                byDirectory.computeIfAbsent(
                    file.path().substring(0, file.path().lastIndexOf('/')),
                    _ -> plainValues(file, keys)))
            .toList();
    String all =
        partitions.stream()
            .filter(one -> !one.isEmpty())
            .distinct()
            .collect(Collectors.joining(","));
    if (all.isEmpty() || condition.isEmpty()) {
      return pins;
    }
    String columns =
        IntStream.range(0, keys.size())
            .mapToObj(i ->
                "CAST(url_decode(split_part(\"=\", '/', %s)) AS %s) AS %s"
                    .formatted(i + 1, keys.get(i).type(), Sql.identifier(keys.get(i).name())))
            .collect(Collectors.joining(", "));
    Set<String> kept = new HashSet<>(Set.of(""));
    connection
        .rows(
            "SELECT \"=\" FROM (SELECT *, %s FROM unnest(string_split(%s, ',')) AS t(\"=\")) WHERE %s"
                .formatted(columns, Sql.literal(all), condition))
        .forEach(row -> kept.add(String.valueOf(row.getFirst())));
    Set<FilePin> first = withFirst ? new HashSet<>(first(table.function(), pins)) : Set.of();
    List<FilePin> files =
        IntStream.range(0, pins.size())
            .filter(i -> kept.contains(partitions.get(i)) || first.contains(pins.get(i)))
            .mapToObj(pins::get)
            .toList();
    return files.isEmpty() ? pins.subList(0, 1) : files;
  }

  private static String plainValues(FilePin file, List<Column> keys) {
    Map<String, String> values = values(file.path());
    List<String> ordered = keys.stream().map(key -> values.getOrDefault(key.name(), "")).toList();
    return ordered.stream().allMatch(PLAIN.asMatchPredicate()) ? String.join("/", ordered) : "";
  }
}
