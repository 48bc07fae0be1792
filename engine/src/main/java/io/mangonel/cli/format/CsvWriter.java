package io.mangonel.cli.format;

import io.mangonel.rows.Csv;
import java.io.IOException;
import java.io.Writer;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/** Writes an answer as {@link Csv}. */
final class CsvWriter implements RowWriter {
  private final Schema schema;
  private final Writer out;
  private boolean begun;

  CsvWriter(Schema schema, Writer out) {
    this.schema = schema;
    this.out = out;
  }

  @Override
  public void write(VectorSchemaRoot batch) throws IOException {
    begin();
    Csv.rows(batch, out);
  }

  @Override
  public boolean isFull() {
    return false;
  }

  @Override
  public void end(Footer footer) throws IOException {
    begin();
    out.flush();
  }

  private void begin() throws IOException {
    if (begun || schema.getFields().isEmpty()) {
      return;
    }
    begun = true;
    Csv.header(schema.getFields().stream().map(Field::getName).toList(), out);
  }
}
