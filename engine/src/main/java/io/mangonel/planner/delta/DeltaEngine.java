package io.mangonel.planner.delta;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Iterators;
import io.delta.kernel.data.ColumnVector;
import io.delta.kernel.data.ColumnarBatch;
import io.delta.kernel.data.FilteredColumnarBatch;
import io.delta.kernel.data.Row;
import io.delta.kernel.engine.Engine;
import io.delta.kernel.engine.ExpressionHandler;
import io.delta.kernel.engine.FileReadRequest;
import io.delta.kernel.engine.FileReadResult;
import io.delta.kernel.engine.FileSystemClient;
import io.delta.kernel.engine.JsonHandler;
import io.delta.kernel.engine.ParquetHandler;
import io.delta.kernel.exceptions.KernelEngineException;
import io.delta.kernel.expressions.Column;
import io.delta.kernel.expressions.Expression;
import io.delta.kernel.expressions.ExpressionEvaluator;
import io.delta.kernel.expressions.Literal;
import io.delta.kernel.expressions.Predicate;
import io.delta.kernel.expressions.PredicateEvaluator;
import io.delta.kernel.internal.util.Utils;
import io.delta.kernel.types.BooleanType;
import io.delta.kernel.types.DataType;
import io.delta.kernel.types.StructType;
import io.delta.kernel.utils.CloseableIterator;
import io.delta.kernel.utils.DataFileStatus;
import io.delta.kernel.utils.FileStatus;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.planner.table.TableStorage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Gives Delta Kernel what it needs to replay a log: Jackson reads commits, and DuckDB checkpoints.
 * Kernel gets no filters and writes nothing, so it never calls the other methods.
 */
record DeltaEngine(TableStorage storage, CheckpointReader checkpoints, CommitFiles commits)
    implements Engine, FileSystemClient, JsonHandler, ParquetHandler, ExpressionHandler {
  static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private static final int BATCH_ROWS = 1_024;

  @Override
  public ExpressionHandler getExpressionHandler() {
    return this;
  }

  @Override
  public JsonHandler getJsonHandler() {
    return this;
  }

  @Override
  public FileSystemClient getFileSystemClient() {
    return this;
  }

  @Override
  public ParquetHandler getParquetHandler() {
    return this;
  }

  @Override
  public String resolvePath(String path) {
    return path;
  }

  @Override
  public CloseableIterator<FileStatus> listFrom(String path) throws IOException {
    int name = path.lastIndexOf('/') + 1;
    List<StoredObject> log = storage.list(path.substring(0, name), path.substring(name));
    commits.listed(log);
    return Utils.toCloseableIterator(
        log.stream()
            // Kernel would read this, as it is being copied, in place of the commits that it
            // covers.
            .filter(file -> file.bytes() > 0 || !file.url().endsWith(".compacted.json"))
            .map(DeltaEngine::status)
            .iterator());
  }

  @Override
  public FileStatus getFileStatus(String path) throws IOException {
    return status(storage.require(path));
  }

  private static FileStatus status(StoredObject file) {
    return FileStatus.of(file.url(), file.bytes(), file.modifiedMs());
  }

  @Override
  public CloseableIterator<ByteArrayInputStream> readFiles(
      CloseableIterator<FileReadRequest> requests) {
    return requests.map(request -> {
      try {
        return new ByteArrayInputStream(
            storage.read(request.getPath()), request.getStartOffset(), request.getReadLength());
      } catch (IOException failed) {
        throw new KernelEngineException("read " + request.getPath(), failed);
      }
    });
  }

  @Override
  public CloseableIterator<ColumnarBatch> readJsonFiles(
      CloseableIterator<FileStatus> files, StructType schema, Optional<Predicate> hint) {
    return batches(
        files,
        file ->
            Iterators.transform(
                Iterators.partition(
                    JSON.readerFor(JsonNode.class).<JsonNode>readValues(commits.read(file)),
                    BATCH_ROWS),
                rows -> ActionBatch.of(schema, rows)));
  }

  @Override
  public CloseableIterator<FileReadResult> readParquetFiles(
      CloseableIterator<FileStatus> files, StructType schema, Optional<Predicate> hint) {
    return batches(
        files,
        file ->
            Iterators.transform(
                Iterators.partition(
                    checkpoints.actions(storage.require(file), schema.fieldNames()), BATCH_ROWS),
                rows -> new FileReadResult(ActionBatch.of(schema, rows), file)));
  }

  private static <T> CloseableIterator<T> batches(
      CloseableIterator<FileStatus> files, ParallelCalls.Call<String, Iterator<T>> reader) {
    Iterator<Iterator<T>> each =
        files.map(file -> {
          try {
            return reader.make(file.getPath());
          } catch (IOException failed) {
            throw new KernelEngineException("read " + file.getPath(), failed);
          }
        });
    return Utils.toCloseableIterator(Iterators.concat(each));
  }

  @Override
  public ColumnVector createSelectionVector(boolean[] values, int from, int to) {
    return new JsonVector(
        BooleanType.BOOLEAN,
        IntStream.range(from, to).<JsonNode>mapToObj(i -> BooleanNode.valueOf(values[i])).toList());
  }

  @Override
  public ExpressionEvaluator getEvaluator(StructType schema, Expression expression, DataType type) {
    if (!(expression instanceof Literal literal && literal.getValue() instanceof String text)) {
      throw unexpected("evaluate " + expression);
    }
    return new ExpressionEvaluator() {
      @Override
      public ColumnVector eval(ColumnarBatch batch) {
        return new JsonVector(type, Collections.nCopies(batch.getSize(), TextNode.valueOf(text)));
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public PredicateEvaluator getPredicateEvaluator(StructType schema, Predicate predicate) {
    throw unexpected("evaluate " + predicate);
  }

  @Override
  public ColumnarBatch parseJson(
      ColumnVector texts, StructType schema, Optional<ColumnVector> selected) {
    throw unexpected("parse statistics");
  }

  @Override
  public boolean mkdirs(String path) {
    throw unexpected("create " + path);
  }

  @Override
  public boolean delete(String path) {
    throw unexpected("delete " + path);
  }

  @Override
  public void copyFileAtomically(String from, String to, boolean overwrite) {
    throw unexpected("write " + to);
  }

  @Override
  public void writeJsonFileAtomically(String path, CloseableIterator<Row> rows, boolean overwrite) {
    throw unexpected("write " + path);
  }

  @Override
  public CloseableIterator<DataFileStatus> writeParquetFiles(
      String path, CloseableIterator<FilteredColumnarBatch> rows, List<Column> measured) {
    throw unexpected("write " + path);
  }

  @Override
  public void writeParquetFileAtomically(
      String path, CloseableIterator<FilteredColumnarBatch> rows) {
    throw unexpected("write " + path);
  }

  private static IllegalStateException unexpected(String action) {
    return new IllegalStateException("Delta Kernel asks a reader to " + action);
  }
}
