package io.mangonel.planner.table;

import io.mangonel.input.FilePin;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.table.TableCache.Deleted;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Turns deletion vectors, position deletes and equality deletes into the deleted positions of data
 * files.
 */
record DeletedRows(TableFiles files, TableRead table) {
  /** This bounds the positions that DuckDB hands over in one answer. */
  private static final long BATCH_ROWS = 16L << 20;

  /** This bounds the length of the queries. */
  private static final int BATCH_FILES = 2_048;

  private static final int FILE_ROWS_MAX = Integer.MAX_VALUE - Byte.SIZE;

  private static final List<TableField> POSITION_FIELDS =
      List.of(
          new TableField(-1, "file_path", "VARCHAR", List.of(), List.of("file_path"), null),
          new TableField(-1, "pos", "BIGINT", List.of(), List.of("pos"), null));

  /** Returns the deleted rows of those opened files that have any. */
  Map<FilePin, Deleted> of(List<FilePin> data) throws IOException, SQLException {
    Map<FilePin, Deleted> found = new HashMap<>();
    List<FilePin> unknown = new ArrayList<>();
    data.stream()
        .distinct()
        .filter(file -> table.rulesOf(file).deletesRows())
        .forEach(file ->
            files
                .cache
                .deleted
                .get(version(file))
                .ifPresentOrElse(known -> found.put(file, known), () -> unknown.add(file)));
    if (!unknown.isEmpty()) {
      Map<FilePin, String> counts = files.ask(unknown, "parquet_file_metadata", "max(num_rows)");
      Map<FilePin, Deleted> batch = new LinkedHashMap<>();
      long batchRows = 0;
      for (FilePin file : unknown) {
        long rows = Long.parseLong(Objects.requireNonNull(counts.get(file)));
        if (rows > FILE_ROWS_MAX) {
          throw TableException.unsupported(
              file.path(), "deletes among more than " + FILE_ROWS_MAX + " rows");
        }
        batch.put(file, new Deleted(new RoaringBitmap(), (int) rows));
        batchRows += rows;
        if (batchRows >= BATCH_ROWS
            || batch.size() == BATCH_FILES
            || file.equals(unknown.getLast())) {
          fill(batch);
          found.putAll(batch);
          batch.clear();
          batchRows = 0;
        }
      }
    }
    found.values().removeIf(deleted -> deleted.positions().isEmpty());
    return found;
  }

  private TableCache.Version version(FilePin file) {
    return new TableCache.Version(table.identity(), file);
  }

  private void fill(Map<FilePin, Deleted> batch) throws IOException, SQLException {
    try {
      ParallelCalls.each(
          List.copyOf(batch.entrySet()),
          file -> {
            TableRead.Bitmap vector = table.rulesOf(file.getKey()).bitmap();
            if (vector != null) {
              file.getValue()
                  .positions()
                  .or(DeletionVectors.read(vector, file.getKey(), files.copies));
            }
          });
    } catch (RuntimeException damaged) {
      throw TableException.of("a deletion vector of " + table.title(), damaged);
    }
    List<FilePin> data = List.copyOf(batch.keySet());
    List<Deleted> deleted = List.copyOf(batch.values());
    TableFiles.RowConsumer mark =
        row -> {
          Deleted file = deleted.get(row.getInt(1));
          long position = row.getLong(2);
          if (position >= 0 && position < file.rows()) {
            file.positions().add((int) position);
          }
        };
    byPosition(data, mark);
    for (TableRead.DeletedKeys keys : table.keys()) {
      byKey(data, keys, mark);
    }
    batch.forEach((file, rows) -> {
      rows.positions().remove((long) rows.rows(), 1L << Integer.SIZE);
      files.cache.deleted.put(version(file), rows);
    });
  }

  private void byPosition(List<FilePin> data, TableFiles.RowConsumer mark)
      throws IOException, SQLException {
    Map<FilePin, Long> deletes = new LinkedHashMap<>();
    List<TableRead.KeyScope> scopes = new ArrayList<>();
    List<String> targets = new ArrayList<>();
    for (int i = 0; i < data.size(); i++) {
      TableRead.Rules rules = table.rulesOf(data.get(i));
      TableRead.KeyScope scope = rules.scope();
      if (scope != null && !rules.location().isEmpty()) {
        scopes.add(scope);
        rules.positions().stream()
            .map(table.positions()::get)
            .forEach(file -> deletes.put(file.file(), file.scope().sequence()));
        targets.add("(%s, %s, %s)".formatted(i, Sql.literal(rules.location()), scope.sequence()));
      }
    }
    DeleteScopes.applying(table.positions(), scopes)
        .forEach(file -> deletes.put(file.file(), file.scope().sequence()));
    if (!deletes.isEmpty()) {
      files.queries.forEachRow(
          """
          SELECT t.n, d.pos FROM (%s) d(place, seq, path, pos)
          JOIN (VALUES %s) t(n, path, seq) ON d.path = t.path AND d.seq > t.seq\
          """
              .formatted(
                  deleteFiles(
                      List.copyOf(deletes.keySet()),
                      POSITION_FIELDS,
                      file -> List.of(Objects.requireNonNull(deletes.get(file)))),
                  String.join(", ", targets)),
          mark);
    }
  }

  private void byKey(List<FilePin> data, TableRead.DeletedKeys keys, TableFiles.RowConsumer mark)
      throws IOException, SQLException {
    Map<FilePin, List<Number>> targets = new LinkedHashMap<>();
    Map<FilePin, List<Number>> deletes = new LinkedHashMap<>();
    List<TableRead.KeyScope> scopes = new ArrayList<>();
    Predicate<TableRead.KeyScope> affected = DeleteScopes.affectedBy(keys.files());
    for (int i = 0; i < data.size(); i++) {
      TableRead.KeyScope scope = table.rulesOf(data.get(i)).scope();
      if (scope != null && affected.test(scope)) {
        scopes.add(scope);
        targets.put(data.get(i), List.of(i, scope.sequence(), scope.partition()));
      }
    }
    for (TableRead.KeyFile delete : DeleteScopes.applying(keys.files(), scopes)) {
      deletes.put(delete.file(), List.of(delete.scope().sequence(), delete.scope().partition()));
    }
    if (deletes.isEmpty()) {
      return;
    }
    files.queries.forEachRow(
        """
        SELECT t.n, t.place FROM (%s) t(place, n, seq, part) SEMI JOIN (%s) d(place, seq, part)
        ON %s AND d.seq > t.seq AND (d.part = %s OR d.part = t.part)\
        """
            .formatted(
                rows(
                    List.copyOf(targets.keySet()),
                    keys.fields(),
                    file -> targets.getOrDefault(file, List.of())),
                deleteFiles(
                    List.copyOf(deletes.keySet()),
                    keys.fields(),
                    file -> deletes.getOrDefault(file, List.of())),
                IntStream.range(0, keys.fields().size())
                    .mapToObj(i -> "(t.k" + i + " IS NOT DISTINCT FROM d.k" + i + ")")
                    .collect(Collectors.joining(" AND ")),
                TableRead.KeyScope.EVERYWHERE),
        mark);
  }

  private String deleteFiles(
      List<FilePin> deletes, List<TableField> fields, Function<FilePin, List<Number>> numbers)
      throws IOException, SQLException {
    files.open(deletes);
    for (FilePin file : deletes) {
      FieldMapping mapping = files.mapping(table, List.of(file));
      fields.forEach(field -> requireStored(mapping, field, mapping.layout()));
    }
    return rows(deletes, fields, numbers);
  }

  private static void requireStored(
      FieldMapping mapping, TableField field, List<StoredField> stored) {
    int index = mapping.find(field, stored);
    if (index < 0) {
      throw new TableException(
          "the delete file " + mapping.file() + " lacks the column \"" + field.name() + "\"");
    }
    field.children().forEach(child -> requireStored(mapping, child, stored.get(index).children()));
  }

  /**
   * Returns a query for each row's position, its file's numbers, and the fields as k0, k1, and so
   * on.
   */
  private String rows(
      List<FilePin> read, List<TableField> fields, Function<FilePin, List<Number>> numbers)
      throws IOException, SQLException {
    files.fetch(table, read, fields);
    List<String> branches = new ArrayList<>();
    for (List<FilePin> alike :
        read.stream()
            .collect(Collectors.groupingBy(file -> files.kind(table, file)))
            .values()
            .stream()
            .flatMap(kind -> TableFiles.calls(kind).stream())
            .toList()) {
      List<String> values = new ArrayList<>(List.of("file_row_number"));
      IntStream.range(0, numbers.apply(alike.getFirst()).size())
          .forEach(i ->
              values.add(
                  FieldMapping.byFile(
                      alike.stream().map(file -> numbers.apply(file).get(i).toString()).toList(),
                      "BIGINT")));
      FieldMapping mapping = files.mapping(table, alike);
      for (int i = 0; i < fields.size(); i++) {
        String value = mapping.column(fields.get(i));
        for (TableField field = fields.get(i);
            !field.children().isEmpty();
            field = field.children().getFirst()) {
          value = FieldMapping.extract(value, 0);
        }
        values.add(value + " AS k" + i);
      }
      branches.add("SELECT " + String.join(", ", values) + " FROM " + files.from(alike));
    }
    return String.join(" UNION ALL ", branches);
  }
}
