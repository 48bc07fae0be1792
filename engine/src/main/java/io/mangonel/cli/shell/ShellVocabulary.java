package io.mangonel.cli.shell;

import io.mangonel.cli.client.StatementSession;
import io.mangonel.client.TableEntry;
import io.mangonel.planner.completion.Vocabulary;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The words that a completion may offer. All of them come from the scheduler, when they are first
 * needed: so they are those of the engine that runs there. Without an answer there are fewer.
 */
final class ShellVocabulary implements Vocabulary {
  private static final int FILES_MAX = 50;

  private final StatementSession session;
  private List<String> words = List.of();
  private List<TableEntry> tables = List.of();
  private boolean tablesKnown;

  /** The files whose columns were asked for last, with the columns. */
  private final Map<String, List<String>> files = new LinkedHashMap<>();

  ShellVocabulary(StatementSession session) {
    this.session = session;
  }

  /** A statement was run: tables and files may be others. */
  void outdate() {
    tablesKnown = false;
    files.clear();
  }

  @Override
  public List<String> words() {
    if (words.isEmpty()) {
      words = session.textsAtOnce(WORDS_SQL);
    }
    return words;
  }

  @Override
  public List<String> tables() {
    return entries().stream()
        .map(table -> Vocabulary.tableName(table.schema(), table.name()))
        .toList();
  }

  private List<TableEntry> entries() {
    if (!tablesKnown) {
      tables = session.tablesAtOnce();
      tablesKnown = true;
    }
    return tables;
  }

  @Override
  public List<String> columnsOfTable(String name) {
    return entries().stream()
        .filter(table -> table.name().equalsIgnoreCase(name))
        .findFirst()
        .map(TableEntry::columns)
        .orElse(List.of());
  }

  @Override
  public boolean mayList(Path directory) {
    return true;
  }

  @Override
  public List<String> columnsOfFile(String file) {
    if (files.size() == FILES_MAX) {
      files.clear();
    }
    return files.computeIfAbsent(
        file, path -> session.columnsAtOnce("FROM '" + path.replace("'", "''") + "'"));
  }
}
