package io.mangonel.planner.split;

import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.TableNames;
import java.util.List;

/** Scans that read all of their files in every task, told apart by their table's name. */
public final class ReplicatedScans {
  /** No table is named so: the mark never leaves the planner. */
  private static final String MARK = "\u0000all";

  private ReplicatedScans() {}

  /** Returns the same operators over replicated scans. */
  public static Relation in(Relation relation) {
    return TableNames.replaced(relation, name -> table(name) + MARK);
  }

  public static boolean isReplicated(String table) {
    return table.contains(MARK);
  }

  /** Returns the name for a replicated scan that shares its input with no other. */
  public static String numbered(String table, int number) {
    return table(table) + MARK + "#" + number;
  }

  /** Returns what follows the mark of a replicated scan: its number, or nothing. */
  public static String suffix(String name) {
    return name.substring(name.indexOf(MARK) + MARK.length());
  }

  public static String table(String name) {
    return isReplicated(name) ? name.substring(0, name.indexOf(MARK)) : name;
  }

  /** Returns the table of each scan of which a task reads only a part. */
  public static List<String> others(Relation relation) {
    return relation.scans().stream()
        .map(Relation.Scan::table)
        .filter(table -> !isReplicated(table))
        .toList();
  }
}
