package io.mangonel.planner.completion;

import java.nio.file.Path;
import java.util.List;

/** The names that a completion may offer. A list is empty when its names cannot be found out. */
public interface Vocabulary {
  /** Lists the {@link #words}. It leaves out operators, which are functions, too. */
  String WORDS_SQL =
      """
      SELECT DISTINCT word FROM (
        SELECT upper(keyword_name) AS word FROM duckdb_keywords()
        UNION ALL
        SELECT function_name || '(' FROM duckdb_functions())
      WHERE regexp_full_match(word, '[A-Za-z][A-Za-z0-9_]*[(]?') -- words for the shell's Tab key\
      """;

  /** Keywords in capitals, and functions with an opening parenthesis. */
  List<String> words();

  /** The names of views, and those of attached tables as {@code lake.sales.orders}. */
  List<String> tables();

  /** Returns the name in {@link #tables}. Only the namespace of an attached catalogue has a dot. */
  static String tableName(String schema, String name) {
    return schema.contains(".") ? schema + "." + name : name;
  }

  List<String> columnsOfTable(String name);

  List<String> columnsOfFile(String path);

  /** Whether the user may see the names of the files in this directory. */
  boolean mayList(Path directory);
}
