package io.mangonel.executor.task;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.executor.write.RefusedException;
import io.mangonel.executor.write.Staging;
import io.mangonel.planner.database.DuckDbError;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.PartitionedWrite;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StageOutput.Partitioning;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.shuffle.Checksums;
import io.mangonel.shuffle.ShuffleDirectory;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.apache.arrow.vector.ipc.WriteChannel;
import org.apache.arrow.vector.ipc.message.IpcOption;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBResultSet;

/** Writes a task's rows as partition files or as the statement's result. */
final class OutputWriter {
  private static final String RESULT_FILE = "result.arrows";
  private static final String SHUFFLE_FILE = "data.parquet";
  private static final Pattern WRAPPED_ERROR =
      Pattern.compile("(?s)\\[errno -?\\d+] CDataJniException\\{errno=-?\\d+, message=(.*)}");

  private final ShuffleDirectory shuffle;
  private final BufferAllocator allocator;
  private final TaskLimits limits;
  private final LongUnaryOperator decodedBytes;

  OutputWriter(ShuffleDirectory shuffle, BufferAllocator allocator, TaskLimits limits) {
    this(shuffle, allocator, limits, _ -> 0);
  }

  private OutputWriter(
      ShuffleDirectory shuffle,
      BufferAllocator allocator,
      TaskLimits limits,
      LongUnaryOperator decodedBytes) {
    this.shuffle = shuffle;
    this.allocator = allocator;
    this.limits = limits;
    this.decodedBytes = decodedBytes;
  }

  /** Returns a writer whose outputs include these reads in their usage. */
  OutputWriter counting(DecodedReads reads) {
    return new OutputWriter(shuffle, allocator, limits, reads::fileBytes);
  }

  /** Rows for other stages. */
  record ShuffleRows(StageOutput.Shuffle output, String select, WriteTiming timing) {}

  /**
   * Runs the SELECT and keeps its answer as an Arrow IPC stream: inline when it is small, else in a
   * file. The {@link ResultMode} says whether DuckDB holds all rows meanwhile.
   *
   * @param parts how many the answer has; this is one of them
   * @param bytesMax writing ends after the first batch beyond it, and the caller must fail the task
   */
  TaskOutput writeResult(
      DuckDbEngine.Session session,
      TaskAttemptId id,
      String select,
      int parts,
      long bytesMax,
      TaskStop stop)
      throws SQLException, IOException {
    Path file = shuffle.attemptDirectory(id).resolve(RESULT_FILE);
    DuckDBConnection connection = session.connection();
    if (stop.result().streams()) {
      StreamedResults.begin(connection, stop);
    }
    try (Statement statement = stop.statement(connection);
        DuckDBResultSet rows = (DuckDBResultSet) query(session, statement, select, stop);
        BufferAllocator child = allocator.newChildAllocator("result", 0, Long.MAX_VALUE);
        ArrowReader reader =
            (ArrowReader)
                rows.arrowExportStream(
                    child, Math.min(ResultBatches.EXPORTED_ROWS, limits.batchRows()));
        ResultOutput output = new ResultOutput(file, limits.inlineBytesMax(parts))) {
      long count = copy(reader, child, output, bytesMax, stop);
      List<OutputFile> files =
          output.isInFile()
              ? List.of(
                  new OutputFile(
                      0, shuffle.relative(file), count, output.bytes(), output.checksum()))
              : List.of();
      Profile profile = Profile.of(connection, decodedBytes);
      return profile.output(files, output.inline(), count, output.bytes());
    } catch (IOException failed) {
      if (stop.result().streams() && !DuckDbError.of(failed).kind().isEmpty()) {
        throw new FailedStatement(select, failed);
      }
      throw failed;
    } finally {
      stop.runs(null);
    }
  }

  private static ResultSet query(
      DuckDbEngine.Session session, Statement plain, String select, TaskStop stop)
      throws SQLException {
    stop.result().fills(true);
    try {
      Optional<ResultSet> prepared =
          stop.result().streams() ? Optional.empty() : session.queryPrepared(select, stop);
      return prepared.isPresent() ? prepared.get() : FailedStatement.query(plain, select);
    } finally {
      stop.result().fills(false);
    }
  }

  /** The stream has no dictionaries, because the planner casts enums to text. */
  private long copy(
      ArrowReader reader, BufferAllocator memory, ResultOutput output, long bytesMax, TaskStop stop)
      throws IOException {
    VectorSchemaRoot batch = reader.getVectorSchemaRoot();
    long count = 0;
    try (var stream = new WriteChannel(Channels.newChannel(output));
        var batches = new ResultBatches(stream, memory, limits.batchRows())) {
      MessageSerializer.serialize(stream, batch.getSchema());
      while (stop.reason().isEmpty() && output.bytes() <= bytesMax && loadNext(reader)) {
        batches.add(batch);
        count += batch.getRowCount();
        batch.clear(); // The reader would free it only when it has the next.
      }
      batches.flush();
      ArrowStreamWriter.writeEndOfStream(stream, IpcOption.DEFAULT);
    }
    return count;
  }

  /** Arrow wraps DuckDB's message, whose beginning tells what kind of error it is. */
  static boolean loadNext(ArrowReader reader) throws IOException {
    try {
      return reader.loadNextBatch();
    } catch (IOException failed) {
      Matcher wrapped = WRAPPED_ERROR.matcher(String.valueOf(failed.getMessage()));
      throw wrapped.matches() ? new IOException(wrapped.group(1), failed) : failed;
    }
  }

  /** Returns the file that a statement writes, or the directory of its partitions. */
  static Path target(StageOutput.Write output, Path directory) {
    return directory.resolve(output.partitionBy().isEmpty() ? "rows" : "by");
  }

  /** Writes what the statement writes, into the attempt's hidden directory, and to the disk. */
  TaskOutput writeFiles(
      DuckDBConnection connection,
      StageOutput.Write output,
      String select,
      Path directory,
      WriteTiming timing,
      TaskStop stop)
      throws SQLException, IOException, RefusedException {
    String copy = TaskSql.copyWritten(output, select, target(output, directory).toString());
    if (output.writesPartitions()) {
      timing.prepareFiles(copy);
    }
    List<Path> written = new ArrayList<>();
    long count = 0;
    Profile profile;
    try (Statement statement = stop.statement(connection);
        ResultSet answer = FailedStatement.query(statement, copy)) {
      if (answer.next()) {
        count = answer.getLong(1);
        for (Object path : (Object[]) answer.getArray(2).getArray()) {
          written.add(Path.of(path.toString()));
        }
      }
      profile = Profile.of(connection, decodedBytes);
    } finally {
      stop.runs(null);
    }
    if (!output.target().inStore()) {
      Staging.force(directory);
    }
    List<OutputFile> files = new ArrayList<>();
    long bytes = 0;
    // Only its content tells one local file from the one that it replaces.
    boolean keepsItsName = !output.target().inStore() && !output.target().directory();
    for (Path path : written.stream().sorted().toList()) {
      long size = Files.size(path);
      long rows = files.isEmpty() ? count : 0; // DuckDB tells their sum.
      long checksum = keepsItsName ? Checksums.ofSamples(path) : OutputFile.NO_CHECKSUM;
      files.add(new OutputFile(OutputFile.ALL_PARTITIONS, path.toString(), rows, size, checksum));
      bytes += size;
    }
    TaskOutput made = profile.output(files, Bytes.EMPTY, count, bytes);
    if (!output.target().inStore()) {
      requireReportable(made, output.target());
    }
    return made;
  }

  /** The owner would refuse the status, and each further attempt would write the same files. */
  private static void requireReportable(TaskOutput made, WriteTarget target)
      throws RefusedException {
    var status = new RecordWriter();
    made.write(status);
    if (status.length() > TaskOutput.STORED_BYTES_MAX) {
      throw RefusedException.ofTooManyFiles(made.files().size(), target);
    }
  }

  /** Writes partition files into the attempt's own directory. A result without rows has no file. */
  TaskOutput writeShuffle(
      DuckDBConnection connection, TaskAttemptId id, ShuffleRows rows, TaskStop stop)
      throws SQLException, IOException {
    Path directory = shuffle.createAttempt(id);
    return switch (rows.output().partitioning()) {
      case Partitioning.None _ ->
          writeOne(connection, directory, rows, OutputFile.ALL_PARTITIONS, stop);
      case Partitioning.ByExpression one when one.partitions() == 1 ->
          writeOne(connection, directory, rows, 0, stop);
      case Partitioning.ByExpression few when few.partitions() <= limits.partitionsInOneFileMax() ->
          writeOne(connection, directory, rows, OutputFile.ALL_PARTITIONS, stop);
      case Partitioning.ByExpression many ->
          writePartitions(connection, directory, rows, many, stop);
    };
  }

  private TaskOutput writeOne(
      DuckDBConnection connection, Path directory, ShuffleRows rows, int partition, TaskStop stop)
      throws SQLException, IOException {
    Path file = directory.resolve(SHUFFLE_FILE);
    String copy = TaskSql.copyToFile(rows.output(), rows.select(), file.toString());
    long count = 0;
    Profile profile;
    try (Statement statement = stop.statement(connection);
        ResultSet answer = FailedStatement.query(statement, copy)) {
      if (answer.next()) {
        count = answer.getLong(1);
      }
      profile = Profile.of(connection, decodedBytes);
    } finally {
      stop.runs(null);
    }
    if (count == 0) {
      ShuffleDirectory.delete(directory);
      return profile.output(List.of(), Bytes.EMPTY, 0, 0);
    }
    long bytes = Files.size(file);
    var output =
        new OutputFile(partition, shuffle.relative(file), count, bytes, Checksums.of(file));
    return profile.output(List.of(output), Bytes.EMPTY, count, bytes);
  }

  private TaskOutput writePartitions(
      DuckDBConnection connection,
      Path directory,
      ShuffleRows rows,
      Partitioning.ByExpression partitioning,
      TaskStop stop)
      throws SQLException, IOException {
    var write = new PartitionedWrite(partitioning.partitions());
    String copy =
        TaskSql.copyPartitioned(rows.output(), partitioning, rows.select(), directory.toString());
    rows.timing().prepareShuffle(copy, write, rows.output().carrier().size());
    List<String> written = new ArrayList<>();
    long count;
    Profile profile;
    try (Statement statement = stop.statement(connection);
        ResultSet answer = FailedStatement.query(statement, copy)) {
      count = answer.next() ? answer.getLong(1) : 0;
      if (count > 0) {
        for (Object path : (Object[]) answer.getArray(2).getArray()) {
          written.add(path.toString());
        }
      }
      profile = Profile.of(connection, decodedBytes);
    } finally {
      stop.runs(null);
    }
    if (count == 0) {
      ShuffleDirectory.delete(directory);
      return profile.output(List.of(), Bytes.EMPTY, 0, 0);
    }
    List<OutputFile> files = describe(connection, write, written, stop);
    long inFiles = files.stream().mapToLong(OutputFile::rows).sum();
    if (inFiles != count) {
      throw new IOException("DuckDB has written " + inFiles + " of a shuffle's " + count + " rows");
    }
    long bytes = files.stream().mapToLong(OutputFile::bytes).sum();
    return profile.output(files, Bytes.EMPTY, count, bytes);
  }

  private List<OutputFile> describe(
      DuckDBConnection connection, PartitionedWrite write, List<String> written, TaskStop stop)
      throws SQLException, IOException {
    String paths = written.stream().map(Sql::literal).collect(Collectors.joining(", ", "[", "]"));
    List<OutputFile> files = new ArrayList<>();
    try (Statement statement = stop.statement(connection);
        ResultSet footers =
            statement.executeQuery(
                "SELECT file_name, num_rows FROM parquet_file_metadata(" + paths + ")")) {
      while (footers.next()) {
        Path path = Path.of(footers.getString(1));
        files.add(
            new OutputFile(
                write.partitionOf(path),
                shuffle.relative(path),
                footers.getLong(2),
                Files.size(path),
                Checksums.of(path)));
      }
    } finally {
      stop.runs(null);
    }
    files.sort(Comparator.comparingInt(OutputFile::partition).thenComparing(OutputFile::path));
    return files;
  }
}
