package io.mangonel.executor.task;

import com.google.common.base.CharMatcher;
import io.mangonel.core.task.Failure;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.ParquetCall;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskTerms;
import io.mangonel.planner.stage.TextRun;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt's use of the {@link DecodedCache}. A round that fails over decoded tables is repeated
 * over the files, so every error is one that the files give.
 */
final class DecodedReads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DecodedReads.class);

  /** Each task looks at the version of each file, and the cache holds their names. */
  private static final int FILES_MAX = 1_000;

  /** The Turkish capital I with a dot, and the sign for kelvin. */
  private static final CharMatcher FOLDED_TO_ASCII =
      CharMatcher.anyOf("İ" + Character.toString(0x212A));

  /** A scan of a table, which stands for so many bytes and rows of files. */
  private record Read(DecodedTable table, long bytes, long rows) {}

  private record Parsed(TextShare share, List<TextPart> parts) {}

  private final DecodedCache cache;
  private final TextDemand.Reader reader;
  private final List<String> settings;

  private final List<Read> held = new ArrayList<>();
  private final Map<DecodedKey, Set<String>> missed = new HashMap<>();
  private final List<Parsed> parsed = new ArrayList<>();
  private final Map<String, List<TextRun>> runs = new HashMap<>();
  private List<Read> suspects = List.of();
  private boolean allowed;

  DecodedReads(DecodedCache cache, StagePlan plan, TextDemand.Reader reader) {
    this.cache = cache;
    this.reader = reader;
    this.settings = plan.prelude().stream().filter(EngineSettings::isSetStatement).toList();
    this.allowed = cache.isOn() && suits(plan);
    cache.pauses().taskBegan();
  }

  /**
   * A whole statement could see a table's name in its views, and a job with limits has another
   * DuckDB. The rows of a sample with a seed depend on the size of the row groups.
   */
  private static boolean suits(StagePlan plan) {
    return plan.inputs().stream().noneMatch(StageInput.Files.class::isInstance)
        && !LimitedEngines.areNeededBy(TaskTerms.of(plan))
        && !plan.sql().contains("USING SAMPLE")
        && !mayFoldToAscii(plan.sql());
  }

  /**
   * Returns whether a pattern of ILIKE may have one of the two letters whose lower case is in ASCII
   * although they are not. DuckDB 2.0.0.1 does not fold them if a table has only ASCII.
   */
  private static boolean mayFoldToAscii(String sql) {
    List<Token> tokens = sql.contains("ILIKE") ? Tokens.of(sql) : List.of();
    for (int i = 1; i < tokens.size(); i++) {
      Token pattern = tokens.get(i);
      if (tokens.get(i - 1).is("ILIKE")
          && (pattern.kind() != Token.Kind.STRING
              || FOLDED_TO_ASCII.matchesAnyOf(pattern.value()))) {
        return true;
      }
    }
    return sql.contains("ilike_escape");
  }

  /**
   * Returns the stage without the text for which this task has tables. {@link #into} adds those.
   */
  StagePlan withoutDecodedText(StagePlan plan, int task) {
    runs.clear();
    List<StageInput> inputs = new ArrayList<>();
    for (StageInput input : plan.inputs()) {
      inputs.add(
          allowed && input instanceof StageInput.Scan scan
              ? TextShare.of(scan, task, settings).map(share -> rest(share, task)).orElse(scan)
              : input);
    }
    return runs.isEmpty() ? plan : plan.withInputs(inputs);
  }

  private StageInput.Scan rest(TextShare share, int task) {
    List<TextRun> all = new ArrayList<>();
    List<TextPart> parts = new ArrayList<>();
    List<FileSlice> slices = new ArrayList<>();
    for (TextShare.Span span : cache.hold(share)) {
      var run =
          new TextRun(
              share.slicesOf(span),
              Optional.ofNullable(span.table())
                  .flatMap(table -> rowsIn(table, share.partsOf(span)))
                  .orElse(null));
      all.add(run);
      if (run.table() == null) {
        parts.addAll(share.partsOf(span));
        slices.addAll(run.slices());
      }
    }
    parsed.add(new Parsed(share, parts));
    StageInput.Scan scan = share.scan();
    if (parts.size() == share.parts().size()) {
      return scan;
    }
    runs.put(scan.name(), all);
    return scan.withSplit(task, slices);
  }

  private Optional<String> rowsIn(DecodedTable table, List<TextPart> parts) {
    long rows = table.content().rows() * parts.size() / table.entries();
    return attached(new Read(table, TextPart.bytesOf(parts), rows))
        .map(source -> table.text().select(source.sql(), parts));
  }

  /**
   * Returns whether the tables of {@link #withoutDecodedText} are given up, so that its stage lacks
   * rows.
   */
  boolean hasLostText() {
    return !allowed && !runs.isEmpty();
  }

  /**
   * Returns the places of a round with the decoded tables. Each round finds those of Parquet anew.
   */
  FilePlaces into(FilePlaces places) {
    release(read -> read.table.content().text() == null);
    return places.withRuns(Map.copyOf(runs)).withParquet(this::source);
  }

  /** Returns a decoded table, or else the call itself. */
  private ParquetCall.Source source(ParquetCall call) {
    Optional<DecodedKey> key =
        allowed && call.files().size() <= FILES_MAX
            ? DecodedKey.of(call.sql(), call.files(), settings)
            : Optional.empty();
    return key.flatMap(known -> decoded(known, call.columns())).orElseGet(call::itself);
  }

  private Optional<ParquetCall.Source> decoded(DecodedKey key, Set<String> columns) {
    DecodedTable table = cache.hold(key, columns).orElse(null);
    if (table == null) {
      missed.computeIfAbsent(key, _ -> new HashSet<>()).addAll(columns);
      return Optional.empty();
    }
    DecodedTable.Content content = table.content();
    return attached(new Read(table, content.columnBytes() * columns.size(), content.rows()));
  }

  private Optional<ParquetCall.Source> attached(Read read) {
    try {
      ParquetCall.Source source = read.table.attach();
      held.add(read);
      return Optional.of(source);
    } catch (SQLException failed) {
      LOG.warn("cannot open a decoded table: {}", failed.getMessage());
      cache.distrust(read.table);
      read.table.release();
      return Optional.empty();
    }
  }

  /**
   * Estimates the bytes of files that this round's tables stand for. DuckDB counts no reads from
   * its memory, so a user's share of the reading would otherwise depend on who came first.
   */
  long fileBytes(long scannedRows) {
    double bytes = 0;
    double rows = 0;
    for (Read read : held) {
      bytes += (double) read.bytes;
      rows += (double) read.rows;
    }
    return (long) Math.ceil(bytes * Math.min(1, (double) scannedRows / Math.max(1, rows)));
  }

  /** Returns whether a round that failed is to be repeated over the files. */
  boolean turnToFiles(Failure failure) {
    if (held.isEmpty() || failure instanceof Failure.FetchFailed) {
      return false;
    }
    // The statement may be what was fatal to DuckDB, so only a new attempt runs it again.
    // A user's error is not fatal, but is what a statement gets whose tables another task has lost.
    if (!(failure instanceof Failure.UserError || failure instanceof Failure.Inaccessible)
        && !held.stream().allMatch(read -> read.table.isAttached())) {
      held.forEach(read -> cache.distrust(read.table));
      return false;
    }
    allowed = false;
    // Other failures may be chance, or come from another plan of DuckDB's.
    if (failure instanceof Failure.Io || failure.message().startsWith("Data Corruption")) {
      suspects = List.copyOf(held);
    }
    release(_ -> true);
    return true;
  }

  /** Frees the disk of all decoded tables, and returns whether there were any. */
  boolean makeRoom() {
    allowed = false;
    missed.clear();
    parsed.clear();
    release(_ -> true);
    return cache.clear();
  }

  /** Tells the cache what the attempt has read. */
  void succeeded() {
    long taskNs = System.nanoTime() - reader.startNs();
    cache.served(held.size());
    missed.forEach((key, columns) -> cache.missed(key, columns, reader.job(), taskNs));
    countParsed();
    if (!suspects.isEmpty()) {
      LOG.warn("the task failed over decoded tables but not over their files, so they are deleted");
      suspects.forEach(read -> cache.distrust(read.table));
    }
  }

  /** A cancelled attempt counts, too. Rule D17 may cancel each one that has no table. */
  void countParsed() {
    long taskNs = System.nanoTime() - reader.startNs();
    parsed.forEach(each -> cache.parsed(each.share, each.parts, reader, taskNs));
  }

  @Override
  public void close() {
    release(_ -> true);
    cache.pauses().taskEnded();
  }

  private void release(Predicate<Read> which) {
    held.stream().filter(which).forEach(read -> read.table.release());
    held.removeIf(which);
  }
}
