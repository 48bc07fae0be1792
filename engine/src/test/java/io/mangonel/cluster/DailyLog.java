package io.mangonel.cluster;

import io.mangonel.planner.iceberg.IcebergWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;

/** One log of 40 days, stored in several ways. Plain DuckDB has it as the table {@code log}. */
final class DailyLog {
  static final int DAYS = 40;
  static final int DAY_ROWS = 4_096;

  /**
   * A day's first row is at midnight, and its last a microsecond ahead of the next. Some have no
   * time, and the days lie on both sides of 1970. The last ids are those of rows that are deleted.
   */
  private static final String ROWS =
      """
      CREATE TABLE written AS
      SELECT i AS id, (i // 100)::INT AS batch, DATE '1969-12-12' + (i // 4096)::INT AS day,
        if(i % 1000 = 500, NULL,
          day + to_microseconds(if(i % 4096 = 4095, 86399999999, i % 4096 * 21000001))) AS ts,
        ts AT TIME ZONE 'UTC' AS zoned, 'ü ' || i // 4096 + 10 AS label,
        (hash(i) % 1000)::INT AS v, md5(i::VARCHAR) || md5('x' || i) AS note
      FROM range(40 * 4096) r(i);
      CREATE TABLE log AS FROM written WHERE id < 40 * 4096 - 10
      """;

  /** The ways in which it is stored. All but {@link #DELTA} are objects. */
  enum Form {
    BY_DAY,
    BY_LABEL,
    ONE_OBJECT,
    CSV,
    ICEBERG,
    ICEBERG_SLICES,
    DELTA
  }

  private final TableCluster lake;

  DailyLog(TableCluster lake) throws IOException, SQLException {
    this.lake = lake;
    lake.duckDb.execute(ROWS);
    put("day", "FORMAT parquet, ROW_GROUP_SIZE 2048, PARTITION_BY day");
    put("label", "FORMAT parquet, PARTITION_BY label");
    put("one.parquet", "ROW_GROUP_SIZE 2048");
    put("csv", "FORMAT csv, PARTITION_BY day");
    writeIceberg();
    writeDelta();
  }

  /** Returns what reads one form after FROM. */
  String table(Form form) {
    return switch (form) {
      case BY_DAY -> "'" + lake.bucket.url("day/*/*.parquet") + "'";
      case BY_LABEL -> "'" + lake.bucket.url("label/*/*.parquet") + "'";
      case ONE_OBJECT -> "'" + lake.bucket.url("one.parquet") + "'";
      case CSV -> "'" + lake.bucket.url("csv/*/*.csv") + "'";
      case ICEBERG -> "iceberg_scan('" + lake.bucket.url("ice/metadata/v4.metadata.json") + "')";
      case ICEBERG_SLICES -> "iceberg_scan('" + lake.bucket.url("ice") + "')";
      case DELTA -> "delta_scan('" + lake.data.resolve("delta") + "')";
    };
  }

  /** Returns about how large a form's files are together. */
  long bytes(Form form) throws IOException {
    try (Stream<Path> files = Files.walk(lake.data.resolve(form == Form.CSV ? "csv" : "day"))) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  Path deltaFile(int day) {
    return lake.data.resolve("delta/" + day + ".parquet");
  }

  private void put(String name, String options) throws IOException, SQLException {
    Path local = lake.data.resolve(name);
    lake.duckDb.execute("COPY log TO '%s' (%s)".formatted(local, options));
    lake.bucket.put(name, local);
  }

  private static String ofDay(String table, int day) {
    return "FROM %s WHERE id // %s = %s".formatted(table, DAY_ROWS, day);
  }

  private void writeIceberg() throws IOException, SQLException {
    Path local = lake.data.resolve("ice");
    var schema =
        IcebergWriter.schema(
            "id long",
            "batch int",
            "day date",
            "ts timestamp",
            "zoned timestamptz",
            "label string",
            "v int",
            "note string");
    var writer = new IcebergWriter(local, lake.bucket.url("ice"), schema, 2, lake.duckDb);
    writer.table().updateSpec().addField("label").commit();
    var append = writer.table().newFastAppend();
    List<DataFile> files = new ArrayList<>();
    for (int day = 0; day < DAYS; day++) {
      files.add(
          writer.data(
              ofDay("written", day), writer.current().schema().columns(), "ü " + (day + 10)));
    }
    files.forEach(append::appendFile);
    append.commit();
    writer.delete(writer.positions(files.getLast(), "FROM range(4086, 4096)"));
    writer.slice();
    lake.bucket.put("ice", local);
  }

  /** The log has the times to the millisecond, as its writers cut them. */
  private void writeDelta() throws IOException, SQLException {
    Path log = Files.createDirectories(lake.data.resolve("delta/_delta_log"));
    List<String> actions = new ArrayList<>();
    actions.add(
        "{'protocol':{'minReaderVersion':3,'minWriterVersion':7,"
            + "'readerFeatures':['timestampNtz'],'writerFeatures':['timestampNtz']}}");
    List<String> fields = new ArrayList<>();
    for (String column :
        "id long,batch integer,day date,ts timestamp_ntz,zoned timestamp,label string,v integer,note string"
            .split(",", -1)) {
      fields.add(
          "{`name`:`%s`,`nullable`:true,`metadata`:{}}"
              .formatted(column.replace(" ", "`,`type`:`")));
    }
    actions.add(
        "{'metaData':{'id':'t','format':{'provider':'parquet','options':{}},"
            + "'partitionColumns':['day'],'configuration':{},"
            + "'schemaString':'{`type`:`struct`,`fields`:["
            + String.join(",", fields)
            + "]}'}}");
    for (int day = 0; day < DAYS; day++) {
      lake.duckDb.execute(
          "COPY (SELECT * EXCLUDE day %s) TO '%s'".formatted(ofDay("log", day), deltaFile(day)));
      actions.add(
          "{'add':{'path':'%s.parquet','size':%s,".formatted(day, Files.size(deltaFile(day)))
              + "'modificationTime':1,'dataChange':true,"
              + "'partitionValues':{'day':'%s'},".formatted(value("min(day)", day))
              + "'stats':'{`minValues`:%s,`maxValues`:%s}'}}"
                  .formatted(bounds("min", day), bounds("max", day)));
    }
    Files.writeString(
        log.resolve("%020d.json".formatted(0)),
        String.join("\n", actions).replace('\'', '"').replace("`", "\\\""));
  }

  private String bounds(String end, int day) throws SQLException {
    String time = value("strftime(" + end + "(ts), '%Y-%m-%dT%H:%M:%S.%g')", day);
    return "{`id`:%s,`batch`:%s,`ts`:`%s`,`zoned`:`%sZ`}"
        .formatted(value(end + "(id)", day), value(end + "(batch)", day), time, time);
  }

  private String value(String aggregate, int day) throws SQLException {
    return lake.duckDb.rows("SELECT " + aggregate + " " + ofDay("log", day)).getFirst().getFirst();
  }
}
