package io.mangonel.planner.bind;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.text.LookUp;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.TextEdits.Range;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What became of a statement that was to be bound. */
public sealed interface Binding {
  /**
   * The statement is right.
   *
   * @param columns of its answer, by the names DuckDB gives them
   * @param planJson the bound plan over the tables, or null if DuckDB gives none
   * @param shared the same plan as that of its look-up's shape, or null
   * @param whole why it must run whole; null if its plan may be distributed
   * @param tables the tables its files became, by name
   * @param shadows the same tables, with what the planning database knows of them
   * @param scope the schemas in which the plan's tables and views are found
   * @param planned the statement over the tables
   * @param plannedStartBytes the position that the plan gives to its first character
   * @param executable the statement with absolute paths, as an executor can run it
   * @param catalog the schemas, views and macros it needs: statements for a connection whose
   *     database is a new one, in order; the last says where names are looked up
   * @param absolute the statement with absolute paths, as a view stores it
   * @param files gives what the statement reads if it runs whole
   * @param notices what its answer says about how its files are read
   */
  record Bound(
      List<Column> columns,
      @Nullable String planJson,
      @Nullable SharedPlan shared,
      @Nullable String whole,
      SortedMap<String, TableSource> tables,
      List<Shadow> shadows,
      String scope,
      TextEdits planned,
      int plannedStartBytes,
      TextEdits executable,
      List<String> catalog,
      String absolute,
      Supplier<StageInput.Files> files,
      List<String> notices)
      implements Binding {
    public Bound {
      columns = List.copyOf(columns);
      tables = new TreeMap<>(tables);
      catalog = List.copyOf(catalog);
    }

    /** Returns whether it reads columns with fields, or files that no table stands for. */
    public boolean mayHaveFields() {
      return planJson == null
          || StatementBinder.opensFiles(planJson)
          || tables.values().stream()
              .flatMap(table -> table.columns().stream())
              .anyMatch(
                  column -> column.type().startsWith("STRUCT") || column.type().equals("VARIANT"));
    }

    /** Returns how many rows one of its tables holds. */
    public long sampledRows(String table) {
      return shadows.stream()
          .filter(shadow -> shadow.source().name().equals(table))
          .mapToLong(shadow -> shadow.sample().rows())
          .findFirst()
          .orElse(0);
    }

    /** Returns the same plan with other statistics of its tables. */
    Bound over(List<Shadow> measured) {
      var sources = new TreeMap<String, TableSource>();
      measured.forEach(table -> sources.put(table.source().name(), table.source()));
      return new Bound(
          columns,
          planJson,
          shared,
          whole,
          sources,
          measured,
          scope,
          planned,
          plannedStartBytes,
          executable,
          catalog,
          absolute,
          files,
          notices);
    }
  }

  /**
   * A plan that DuckDB makes for all keys of a {@link LookUp}.
   *
   * @param json with parameters in the places of the keys
   */
  record SharedPlan(String json, List<LookUp.Key> keys) {}

  /**
   * The statement is wrong.
   *
   * @param message DuckDB's or ours
   * @param range where in the statement's text, in characters, or null
   */
  record Invalid(String message, @Nullable Range range) implements Binding {}
}
