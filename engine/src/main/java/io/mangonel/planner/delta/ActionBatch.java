package io.mangonel.planner.delta;

import com.fasterxml.jackson.databind.JsonNode;
import io.delta.kernel.data.ColumnVector;
import io.delta.kernel.data.ColumnarBatch;
import io.delta.kernel.types.StructField;
import io.delta.kernel.types.StructType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Some actions of a Delta log, in the form that Delta Kernel reads. */
record ActionBatch(StructType schema, List<ColumnVector> columns, int size)
    implements ColumnarBatch {
  static ColumnarBatch of(StructType schema, List<JsonNode> rows) {
    return new ActionBatch(
        schema,
        IntStream.range(0, schema.length())
            .mapToObj(new JsonVector(schema, rows)::getChild)
            .toList(),
        rows.size());
  }

  @Override
  public StructType getSchema() {
    return schema;
  }

  @Override
  public ColumnVector getColumnVector(int ordinal) {
    return columns.get(ordinal);
  }

  @Override
  public int getSize() {
    return size;
  }

  @Override
  public ColumnarBatch withNewColumn(int ordinal, StructField field, ColumnVector column) {
    var fields = new ArrayList<>(schema.fields());
    var vectors = new ArrayList<>(columns);
    fields.add(ordinal, field);
    vectors.add(ordinal, column);
    return new ActionBatch(new StructType(fields), vectors, size);
  }

  @Override
  public ColumnarBatch withDeletedColumnAt(int ordinal) {
    var fields = new ArrayList<>(schema.fields());
    var vectors = new ArrayList<>(columns);
    fields.remove(ordinal);
    vectors.remove(ordinal);
    return new ActionBatch(new StructType(fields), vectors, size);
  }

  @Override
  public ColumnarBatch withNewSchema(StructType other) {
    return new ActionBatch(other, columns, size);
  }
}
