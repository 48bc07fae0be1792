package io.mangonel.planner.bind;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.database.Json;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.DefinitionSet;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.names.NeededDefinition;
import io.mangonel.planner.names.ParsedStatement;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.rights.Access;
import io.mangonel.rights.Asker;
import io.mangonel.rights.ClusterKey;
import io.mangonel.rights.Rights;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;

/** Lets the check of rights parse texts and list files without binding anything. */
public final class Inspection {
  private final StatementBinder binder;
  private final Workspace here;
  private final PlanningConnection connection;

  /** Work with an inspection, which ends with it. */
  public interface Work<T> {
    T run(Inspection inspection) throws RejectedException, SQLException;
  }

  private Inspection(StatementBinder binder, Workspace here, PlanningConnection connection) {
    this.binder = binder;
    this.here = here;
    this.connection = connection;
  }

  public static <T> T run(StatementBinder binder, Work<T> work) throws RejectedException {
    return binder.with((here, connection) -> work.run(new Inspection(binder, here, connection)));
  }

  public DataDirectories directories() {
    return binder.directories();
  }

  public ParsedStatement parse(String sql) throws RejectedException, SQLException {
    return here.parser.parse(connection, sql);
  }

  /** Returns DuckDB's syntax tree, or its error. */
  public JsonNode tree(String sql) throws RejectedException, SQLException {
    return Json.parse(connection.serializeSql(sql));
  }

  /** Returns the views, macros and types that a query needs, directly or through others. */
  public List<NeededDefinition> needed(String sql, Definitions definitions, String schema)
      throws RejectedException, SQLException {
    return new DefinitionSet(here.parser, connection, definitions, schema).needed(parse(sql));
  }

  public boolean asksCatalog(String sql, Definitions definitions, String schema)
      throws RejectedException, SQLException {
    return new DefinitionSet(here.parser, connection, definitions, schema).asksCatalog(parse(sql));
  }

  /** Returns whether a macro may pass a text to a function that reads the table of that name. */
  public boolean mayTakeTable(Definition macro, Definitions definitions, String schema)
      throws RejectedException, SQLException {
    return new DefinitionSet(here.parser, connection, definitions, schema)
        .mayTakeTable(macro, new HashSet<>());
  }

  /** Returns the text with the paths that DuckDB will get. */
  public String withAbsolutePaths(String sql, Definitions catalogs, String directory)
      throws RejectedException, SQLException {
    var none =
        new DefinitionSet(here.parser, connection, Definitions.of(List.of()), Definition.MAIN);
    // This rewriting opens no table, so it needs no rights. Only users with grants are checked by
    // it.
    var user = new Asker("", Asker.Standing.RESTRICTED, List.of());
    var context =
        new StatementContext(
            new TreeMap<>(), catalogs, "/", 0, new Access(user, Rights.NONE, ClusterKey.NONE));
    return new Rewriting(
            directories(), here, connection, none, context, new ArrayList<>(), new SeenVersions())
        .withAbsolutePaths(sql, parse(sql), directory)
        .edited();
  }

  public List<String> glob(String pattern) throws SQLException {
    return connection.rows("FROM system.main.glob(" + Sql.literal(pattern) + ")").stream()
        .map(row -> String.valueOf(row.getFirst()))
        .toList();
  }

  /** Returns the error for a table that is none of these views. */
  public static String unknownTable(String name, List<Definition> views) {
    return UnknownTable.improve(
        "Catalog Error: Table with name " + name + " does not exist!\nDid you mean ", views);
  }
}
