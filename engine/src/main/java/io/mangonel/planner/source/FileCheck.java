package io.mangonel.planner.source;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mangonel.files.Conversion;
import io.mangonel.files.look.Remark;
import io.mangonel.files.look.Remark.Level;
import io.mangonel.files.table.TableRewrite;
import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.planner.database.Errors;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput.Column;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Reports how the files of a call are read, and which of them differ from the others. */
final class FileCheck {
  private static final int FILES_MAX = 1000;

  /** The report is made while a statement is planned, which has a deadline. */
  private static final long TIME_MAX_NS = TimeUnit.SECONDS.toNanos(10);

  private final PlanningConnection connection;
  private final Copies copies;
  private final CopyCache cache;
  private final Readings readings;
  private final List<Remark> remarks = new ArrayList<>();

  FileCheck(PlanningConnection connection, Copies copies, CopyCache cache) {
    this.connection = connection;
    this.copies = copies;
    this.cache = cache;
    this.readings = new Readings(connection, copies);
  }

  ObjectNode report(FileCall asked, List<FilePin> pins) throws IOException, RejectedException {
    long startNs = System.nanoTime();
    Readings.Decision decision = readings.decide(asked, pins);
    FileCall call = decision.call();
    remarks.addAll(decision.remarks());
    ObjectNode report =
        JsonNodeFactory.instance
            .objectNode()
            .put("format", asked.function().substring("read_".length()))
            .put("file_count", decision.files().size());
    List<Column> columns = columns(call, decision.files(), asked.patterns().getFirst());
    ArrayNode files = report.putArray("files");
    var byColumns = new LinkedHashMap<Set<Column>, List<String>>();
    var alone =
        new FileCall(
            call.function(),
            call.patterns(),
            CallOptions.of(call.options()).without(Set.of("types")).sql()
                + ", hive_partitioning = false");
    for (FilePin file : decision.files()) {
      describe(file, asked.function(), call, files.addObject());
      List<Column> own =
          pins.size() == 1 || file.bytes() == 0
              ? List.of()
              : columns(alone, List.of(file), file.path());
      if (!own.isEmpty()) {
        byColumns
            .computeIfAbsent(new LinkedHashSet<>(own), _ -> new ArrayList<>())
            .add(file.path());
      }
      if (files.size() == FILES_MAX || System.nanoTime() - startNs > TIME_MAX_NS) {
        break;
      }
    }
    compare(byColumns);
    List<Remark> doubts = remarks.stream().filter(remark -> remark.level() == Level.DOUBT).toList();
    ArrayNode typed = report.putArray("columns");
    for (Column column : columns) {
      typed
          .addObject()
          .put("name", column.name())
          .put("type", column.type())
          .put("doubtful", doubts.stream().anyMatch(doubt -> column.name().equals(doubt.column())));
    }
    ArrayNode lines = report.putArray("remarks");
    remarks.stream()
        .sorted(Comparator.comparing(Remark::level))
        .limit(FILES_MAX)
        .forEach(remark ->
            lines
                .addObject()
                .put("level", remark.level().name().toLowerCase(Locale.ROOT))
                .put("file", remark.file())
                .put("column", remark.column())
                .put("message", remark.line()));
    return report.put("doubtful", !doubts.isEmpty());
  }

  private void describe(FilePin file, String function, FileCall call, ObjectNode into)
      throws IOException {
    Conversion conversion =
        file instanceof FilePin.Converted converted ? converted.conversion() : null;
    boolean csv = function.equals(FileFormats.CSV);
    into.put("path", file.path())
        .put("bytes", file.bytes())
        .put("converted", conversion != null)
        .putNull("encoding")
        .putNull("separator")
        .putNull("header_row");
    if (file.bytes() == 0) {

      return;
    }
    String charset = conversion == null ? "UTF-8" : conversion.charset();
    TableRewrite table = conversion == null ? null : conversion.table();
    if (table != null) {
      into.put("header_row", table.headerRow());
      if (csv) {
        into.put("encoding", charset).put("separator", String.valueOf(table.dialect().separator()));
      }
    } else if (csv) {
      readings
          .sniff(file, call.options())
          .ifPresent(found ->
              into.put("encoding", charset)
                  .put("separator", found.separator())
                  .put("header_row", found.header() ? found.skipped() + 1 : 0));
    } else if (function.equals(FileFormats.JSON)) {
      into.put("encoding", charset);
    }
  }

  /** Returns no columns if DuckDB refuses the files, and keeps its error as a doubt. */
  private List<Column> columns(FileCall call, List<FilePin> files, String name) throws IOException {
    try {
      return connection.describe(
          "FROM " + ReadableFiles.of(call, files, false, copies).call().sql());
    } catch (SQLException e) {
      remarks.add(
          new Remark(
              Level.DOUBT,
              name,
              null,
              cache
                  .withOriginalNames(Errors.firstPart(e))
                  .lines()
                  .limit(3)
                  .collect(Collectors.joining(" "))));
      return List.of();
    }
  }

  private void compare(Map<Set<Column>, List<String>> byColumns) {
    var usual =
        byColumns.entrySet().stream()
            .max(Comparator.comparingInt(group -> group.getValue().size()))
            .orElse(null);
    if (usual == null) {
      return;
    }
    for (var group : byColumns.entrySet()) {
      if (!group.getKey().equals(usual.getKey())) {
        String text =
            "it differs from "
                + usual.getValue().getFirst()
                + ": it has "
                + only(group.getKey(), usual.getKey())
                + " in place of "
                + only(usual.getKey(), group.getKey())
                + "; the option union_by_name = true combines such files";
        group.getValue().forEach(path -> remarks.add(new Remark(Level.DOUBT, path, null, text)));
      }
    }
  }

  private static String only(Set<Column> these, Set<Column> others) {
    String text =
        these.stream()
            .filter(column -> !others.contains(column))
            .limit(5)
            .map(column -> Sql.identifier(column.name()) + " " + column.type())
            .collect(Collectors.joining(", "));
    return text.isEmpty() ? "nothing" : text;
  }
}
