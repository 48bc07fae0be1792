package io.mangonel.planner.source;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.prune.ColumnPruning;
import io.mangonel.planner.split.BoundedShare;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the share of a table's listed rows that the filters of a scan keep.
 *
 * <p>The sample of a large table is a few runs of rows. It shows well what most conditions keep,
 * but not one on a clustered column: it has no row of a log's last week. Such a condition is judged
 * by the footers, and gets a cautious guess where there are none.
 *
 * @param table with all its files, which the sample is of
 * @param listed with the files that the statement reads
 * @param sampled the rows of the sample
 * @param count gives the number of a relation's rows in the sample, or NaN if that fails
 */
public record KeptShare(
    TableSource table, TableSource listed, double sampled, ToDoubleFunction<Relation> count) {
  /**
   * A filter that keeps no row of the sample counts as keeping this many: the table may have some.
   */
  private static final double ROWS_KEPT_MIN = 0.5;

  /** What lies between two runs of a sample. */
  private static final double MISSED_SHARE = 1.0 / PlannerLimits.SAMPLE_CHUNKS;

  /** So many rows of the sample show what other conditions keep among them. */
  private static final double TELLING_ROWS_MIN = 1_000;

  /**
   * Returns 1 if nothing is known.
   *
   * @param filtered a scan of the table, with any filters above it
   */
  public double of(Relation filtered) {
    var scan = (Relation.Scan) filtered.unfiltered();
    List<Expression> all = conditions(filtered).toList();
    // The files of other partitions are not listed.
    List<Expression> open =
        all.stream()
            .filter(each -> !readsOnly(each, scan, name -> table.partitions().contains(name)))
            .toList();
    Relation rows = open.size() == all.size() ? filtered : where(scan, open);
    if (sampled == 0 || open.isEmpty() || !table.hasSampleOf(pruned(rows).scans().getFirst())) {
      return 1;
    }
    double share = Math.max(seen(rows, open), amongCutTexts(scan, open));
    return Double.isNaN(share) ? 1 : Math.min(1, share);
  }

  /**
   * @param rows the scan with these conditions
   */
  private double seen(Relation rows, List<Expression> conditions) {
    var scan = (Relation.Scan) rows.unfiltered();
    List<Expression> clustered =
        conditions.stream().filter(each -> readsOnly(each, scan, table::isClusteredBy)).toList();
    // The rows that a snapshot's filters keep lie in its listed files.
    return clustered.isEmpty()
        ? share(rows) * (listed.table() == null ? 1 : pruning())
        : ofClustered(scan, clustered) * ofOthers(scan, clustered, conditions);
  }

  /**
   * Guesses the share that is kept among the texts of which the sample has only the beginning. That
   * shows neither their length nor their later words.
   */
  private double amongCutTexts(Relation.Scan scan, List<Expression> conditions) {
    List<Expression> others = new ArrayList<>();
    double cut = 0;
    for (Expression condition : conditions) {
      double ofCondition =
          Columns.read(condition).stream()
              .map(scan.columns()::get)
              .filter(_ -> Double.isInfinite(Cardinality.named(condition)))
              .mapToDouble(this::cutShare)
              .max()
              .orElse(0);
      cut = Math.max(cut, ofCondition);
      if (ofCondition == 0) {
        others.add(condition);
      }
    }
    return cut == 0
        ? 0
        : cut
            * Cardinality.CONDITION_SELECTIVITY
            * (others.isEmpty() ? 1 : seen(where(scan, others), others));
  }

  private double cutShare(@Nullable String column) {
    var known = column == null ? null : table.statistics().columns().get(column);
    return known == null ? 0 : known.blind().cutShare();
  }

  /** Clustered columns tend to go together, as a time and a serial number do, so the least wins. */
  private double ofClustered(Relation.Scan scan, List<Expression> conditions) {
    List<Expression> open = new ArrayList<>();
    Map<Set<Integer>, List<Expression>> byColumn = new LinkedHashMap<>();
    for (Expression condition : conditions) {
      (BoundedShare.canJudge(condition, scan)
              ? byColumn.computeIfAbsent(Columns.read(condition), _ -> new ArrayList<>())
              : open)
          .add(condition);
    }
    double share = 1;
    for (List<Expression> ofColumn : byColumn.values()) {
      Optional<BoundedShare> bounded = BoundedShare.of(listed, scan, ofColumn);
      if (bounded.isPresent() && bounded.get().isNarrow()) {
        share = Math.min(share, bounded.get().likely());
      } else {
        share = Math.min(share, bounded.map(BoundedShare::most).orElse(1.0));
        open.addAll(ofColumn);
      }
    }
    if (!open.isEmpty()) {
      double kept = kept(where(scan, open));
      double ofAll = kept == 0 ? missed(scan, open) : kept / sampled;
      share = Math.min(share, ofAll * pruning());
    }
    return Math.max(share, 1 / Math.max(1, listed.statistics().rows()));
  }

  /** Guesses the share of conditions that keep no row of the sample. */
  private double missed(Relation.Scan scan, List<Expression> conditions) {
    double share = MISSED_SHARE;
    for (Expression condition : conditions) {
      var read = Columns.read(condition);
      if (read.size() == 1) {
        share =
            Math.min(
                share, Cardinality.named(condition) * ofValue(scan.columns().get(read.first())));
      }
    }
    return share;
  }

  /**
   * A value that fills a run of the sample may end there, or go on until the next run. The guess is
   * the geometric mean of the two.
   */
  private double ofValue(@Nullable String column) {
    var known = table.statistics().columns().get(column);
    double share = known == null ? 1 : 1 / known.distinct();
    return share * table.statistics().rows() < TableSample.CHUNK_ROWS / 2.0
        ? share
        : Math.sqrt(share * MISSED_SHARE);
  }

  /** Returns the share that the other conditions keep of what the clustered ones leave. */
  private double ofOthers(Relation.Scan scan, List<Expression> clustered, List<Expression> all) {
    List<Expression> others =
        all.stream().filter(each -> !readsOnly(each, scan, table::isClusteredBy)).toList();
    if (others.isEmpty()) {
      return 1;
    }
    double left = kept(where(scan, clustered));
    return left >= TELLING_ROWS_MIN
        ? share(where(scan, all)) * sampled / left
        : share(where(scan, others));
  }

  /** Returns how many times as many rows the table has as its listed files. */
  private double pruning() {
    return Math.max(1, table.statistics().rows() / Math.max(1, listed.statistics().rows()));
  }

  private double share(Relation rows) {
    return Math.max(ROWS_KEPT_MIN, kept(rows)) / sampled;
  }

  /** Statements that want other columns of the same rows share this question. */
  private double kept(Relation rows) {
    return count.applyAsDouble(pruned(rows));
  }

  private static Relation pruned(Relation rows) {
    return ColumnPruning.prune(new Relation.Project(rows, List.of()));
  }

  private static Relation where(Relation.Scan scan, List<Expression> conditions) {
    return new Relation.Scan(scan.table(), scan.columns(), scan.types(), conditions);
  }

  private static Stream<Expression> conditions(Relation rows) {
    return rows instanceof Relation.Filter(var input, var above)
        ? Stream.concat(
            conditions(input), above.stream().flatMap(Expression.Conjunction::conjuncts))
        : ((Relation.Scan) rows).filters().stream().flatMap(Expression.Conjunction::conjuncts);
  }

  private static boolean readsOnly(
      Expression condition, Relation.Scan scan, Predicate<String> test) {
    var read = Columns.read(condition);
    return !read.isEmpty()
        && read.stream().map(scan.columns()::get).allMatch(name -> name != null && test.test(name));
  }
}
