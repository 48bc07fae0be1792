package io.mangonel.planner.postgres;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The settings that PostgreSQL's clients ask for, with their first values. */
public final class PgDefaults {
  public static final String VERSION = "16.0";

  /** Settings that describe the server. */
  public static final SortedMap<String, String> FIXED =
      settings(
          "server_version="
              + VERSION
              + " server_version_num=160000 server_encoding=UTF8 integer_datetimes=on"
              + " in_hot_standby=off max_identifier_length=63 max_index_keys=32 block_size=8192"
              + " lc_collate=C lc_ctype=C is_superuser=off session_authorization=",
          Map.of());

  /** Settings that a client may change. */
  public static final SortedMap<String, String> CHANGEABLE =
      settings(
          "application_name= client_encoding=UTF8 IntervalStyle=postgres TimeZone=UTC search_path=main"
              + " standard_conforming_strings=on bytea_output=hex extra_float_digits=1 jit=off"
              + " client_min_messages=notice statement_timeout=0 lock_timeout=0 lc_monetary=C lc_numeric=C"
              + " lc_time=C lc_messages=C idle_in_transaction_session_timeout=10min default_tablespace="
              + " default_transaction_read_only=off transaction_read_only=off transaction_deferrable=off"
              + " default_table_access_method=heap",
          Map.of(
              "DateStyle",
              "ISO, MDY",
              "transaction_isolation",
              "read committed",
              "default_transaction_isolation",
              "read committed"));

  private PgDefaults() {}

  /** Returns a new map of all settings, whose names match in any case. */
  public static SortedMap<String, String> all() {
    var all = new TreeMap<>(FIXED);
    all.putAll(CHANGEABLE);
    return all;
  }

  private static SortedMap<String, String> settings(String pairs, Map<String, String> more) {
    var settings = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
    settings.putAll(PgFormats.pairs(pairs));
    settings.putAll(more);
    return Collections.unmodifiableSortedMap(settings);
  }
}
