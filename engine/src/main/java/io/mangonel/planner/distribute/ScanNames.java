package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.TableNames;
import io.mangonel.planner.split.ReplicatedScans;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Short names for the tables in a stage's SQL: {@code lineitem} for a path of that directory. */
final class ScanNames {
  private static final Pattern WORD = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final Pattern EXTENSION = Pattern.compile("(\\.[A-Za-z0-9]{1,8})?(#[0-9]+)?$");

  /** The names of stages' outputs, and what SQL would read as something else. */
  private static final Pattern TAKEN =
      Pattern.compile("(s|t|c|cte|rounds_t)[0-9]+|s[0-9]+p[0-9]+|cte[0-9]+c[0-9]+|task|carried");

  private static final String REPLICATED = "_all";

  private final Map<String, String> names = new HashMap<>();

  ScanNames(Collection<String> tables) {
    Set<String> used = new HashSet<>();
    for (String table : new TreeSet<>(tables)) {
      String base = base(table);
      String name = base;
      for (int i = 2; isTaken(name, used); i++) {
        name = base + "_" + i;
      }
      used.add(name);
      used.add(name + REPLICATED);
      names.put(table, name);
    }
  }

  private static boolean isTaken(String name, Set<String> used) {
    return TAKEN.matcher(name).matches() || used.contains(name) || used.contains(name + REPLICATED);
  }

  /** The identifier of a scan in a stage's SQL. */
  String name(String table) {
    String name = names.get(ReplicatedScans.table(table));
    if (name == null) {
      throw new Undistributable("table " + ReplicatedScans.table(table) + " has no files");
    }
    return ReplicatedScans.isReplicated(table)
        ? name + REPLICATED + ReplicatedScans.suffix(table)
        : name;
  }

  /** The last word of a path that is no pattern; the table's name itself when it is a word. */
  private static String base(String table) {
    String base = "scan";
    for (String part : EXTENSION.matcher(table).replaceFirst("").split("[/\\\\]", -1)) {
      Matcher words = WORD.matcher(part);
      if (part.indexOf('*') < 0 && words.find()) {
        base = words.group();
      }
    }
    return base.toLowerCase(java.util.Locale.ROOT);
  }

  /** The relation with its scans under their short names. */
  Relation renamed(Relation relation) {
    return TableNames.replaced(relation, this::name);
  }
}
