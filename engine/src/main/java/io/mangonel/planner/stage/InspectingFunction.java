package io.mangonel.planner.stage;

import java.util.Arrays;
import java.util.Optional;

/** DuckDB's table functions that tell about files instead of reading their rows. */
public enum InspectingFunction {
  READ_TEXT,
  READ_BLOB,
  PARQUET_METADATA,
  PARQUET_FILE_METADATA,
  PARQUET_KV_METADATA,
  PARQUET_SCHEMA;

  public static Optional<InspectingFunction> of(String name) {
    return Arrays.stream(values()).filter(each -> each.name().equalsIgnoreCase(name)).findAny();
  }

  /** Returns whether it reads nothing but the footer of a Parquet file. */
  public boolean readsFooter() {
    return this != READ_TEXT && this != READ_BLOB;
  }

  /** Returns the column that has a file's name. */
  public String nameColumn() {
    return readsFooter() ? "file_name" : "filename";
  }
}
