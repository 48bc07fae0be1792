package io.mangonel.web;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;
import org.duckdb.DuckDBConnection;

/** A small DuckDB in memory for the web server's own statements. It never runs a user's SQL. */
final class ScratchDatabase {
  private ScratchDatabase() {}

  static DuckDBConnection open() throws SQLException {
    var properties = new Properties();
    properties.setProperty("threads", "1");
    properties.setProperty("async_threads", "0");
    properties.setProperty("memory_limit", WebLimits.PARQUET_MEMORY_BYTES + "B");
    properties.setProperty("temp_directory", "");
    properties.setProperty("autoinstall_known_extensions", "false");
    properties.setProperty("autoload_known_extensions", "false");
    return (DuckDBConnection) DriverManager.getConnection("jdbc:duckdb:", properties);
  }
}
