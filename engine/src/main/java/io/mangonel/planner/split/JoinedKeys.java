package io.mangonel.planner.split;

import io.mangonel.planner.cost.KeySpan;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.KeyUses.KeyColumn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The row groups of a sorted table that find partners in a filtered dimension. A year of a calendar
 * matches neighbouring row groups of the facts, so that one task may get all the work. This is only
 * an estimate: every row group is read by some task.
 */
public final class JoinedKeys {
  /** A dimension has at most this share of the facts' rows. Every task can then read all of it. */
  private static final double DIMENSION_SHARE_MAX = 0.05;

  /** By table and column, the values that have partners. */
  private final Map<String, Map<String, KeySpan>> spans = new HashMap<>();

  private JoinedKeys() {}

  /** All row groups find partners. */
  public static JoinedKeys none() {
    return new JoinedKeys();
  }

  static JoinedKeys of(Relation statement, List<SortedSet<KeyColumn>> domains, Tables tables) {
    List<Relation> filtered = new ArrayList<>();
    collectFiltered(statement, filtered);
    var joined = new JoinedKeys();
    for (SortedSet<KeyColumn> domain : domains) {
      for (KeyColumn key : domain) {
        TableSource facts = tables.sources().get(key.table());
        if (facts != null && KeyedTable.hasBounds(key.type()) && isClustered(facts, key.column())) {
          span(facts, domain, filtered, tables).ifPresent(span -> joined.add(key, span));
        }
      }
    }
    return joined;
  }

  /** Returns whether a row group may have partners in all dimensions. */
  boolean matches(String table, SourceFile file, int rowGroup) {
    return spans.getOrDefault(table, Map.of()).entrySet().stream()
        .allMatch(span -> {
          KeyBounds bounds = file.boundsOf(span.getKey(), rowGroup);
          return bounds == null || span.getValue().meets(bounds);
        });
  }

  /** Returns the share of a table that lies in the row groups with partners. */
  public double share(TableSource table) {
    return RowGroupFilter.share(table, (file, group) -> matches(table.name(), file, group));
  }

  KeySpan span(KeyColumn key) {
    return spans.getOrDefault(key.table(), Map.of()).getOrDefault(key.column(), KeySpan.ALL);
  }

  private void add(KeyColumn key, KeySpan span) {
    spans.computeIfAbsent(key.table(), _ -> new HashMap<>()).put(key.column(), span);
  }

  /** A dimension may be read several times, for different parts of the statement. */
  private static Optional<KeySpan> span(
      TableSource facts, SortedSet<KeyColumn> domain, List<Relation> filtered, Tables tables) {
    List<KeySpan> found = new ArrayList<>();
    for (Relation rows : filtered) {
      Relation.Scan scan = rows.scans().getFirst();
      TableSource source = tables.sources().get(scan.table());
      if (source == null
          || source.statistics().rows() > facts.statistics().rows() * DIMENSION_SHARE_MAX) {
        continue;
      }
      for (int i = 0; i < scan.columns().size(); i++) {
        String column = scan.columns().get(i);
        if (column != null
            && domain.contains(new KeyColumn(scan.table(), column, scan.types().get(i)))) {
          var key = new Expression.Column(i, scan.types().get(i));
          found.add(tables.keySpan().apply(new Relation.Project(rows, List.of(key))));
        }
      }
    }
    return found.stream().filter(span -> !span.equals(KeySpan.ALL)).reduce(KeySpan::or);
  }

  /** Collects the scans that have filters, each with those right above it. */
  private static void collectFiltered(Relation relation, List<Relation> filtered) {
    Relation below = relation.unfiltered();
    if (!(below instanceof Relation.Scan scan)) {
      below.inputs().forEach(input -> collectFiltered(input, filtered));
    } else if (relation instanceof Relation.Filter || !scan.filters().isEmpty()) {
      filtered.add(relation);
    }
  }

  /** Returns whether two row groups have no value in common. Else the sample need not be asked. */
  static boolean isClustered(TableSource table, String column) {
    long lastStart = Long.MIN_VALUE;
    long firstEnd = Long.MAX_VALUE;
    for (SourceFile file : table.files()) {
      for (int group = 0; group < file.rowGroups().size(); group++) {
        KeyBounds bounds = file.boundsOf(column, group);
        if (bounds != null && !bounds.isAllNull()) {
          lastStart = Math.max(lastStart, bounds.smallest());
          firstEnd = Math.min(firstEnd, bounds.largest());
        }
      }
    }
    return firstEnd < lastStart;
  }
}
