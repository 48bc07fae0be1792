package io.mangonel.postgres.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.pivot.OpenPivot;
import io.mangonel.planner.postgres.PgColumn;
import io.mangonel.planner.postgres.PgColumnNames;
import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.PgTokens;
import io.mangonel.planner.postgres.PgType;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.postgres.frame.PgBuffer;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.postgres.frame.PgOutput;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Describes and runs the portals of one connection. */
final class PgExecution {
  private static final Set<String> OF_OBJECTS = PgTokens.words("create drop alter");
  private static final Set<String> MODIFIERS =
      PgTokens.words("or replace temp temporary if not exists");

  private final PgEngine engine;
  private final PgSettings settings;
  private final PgTransaction transaction;
  private final PgNamed named;
  private final PgOutput output;
  private final PgColumnKeeper keeper;

  /** How the last statement began, if it has set something for a transaction outside a block. */
  private String unusedSetting = "";

  PgExecution(
      PgEngine engine,
      PgSettings settings,
      PgTransaction transaction,
      PgNamed named,
      PgOutput output,
      PgColumnKeeper keeper) {
    this.keeper = keeper;
    this.engine = engine;
    this.settings = settings;
    this.transaction = transaction;
    this.named = named;
    this.output = output;
  }

  /** Describes a statement without starting it. */
  PgEngine.Shape shape(String sql) {
    var portal = new PgPortal(sql, _ -> false);
    admit(portal);
    return switch (portal.command) {
      case PgCommand.Forwarded _ ->
          StatementHead.of(sql) instanceof StatementHead.Copy copy && !copy.named()
              ? parameters(TextEdits.keeping(sql, copy.query()))
              : engine.describe(portal.tokens);
      case PgCommand.Declare declare -> parameters(declare.query());
      case PgCommand.CopyOut copy -> parameters(copy.query());
      case PgCommand.Show show ->
          shown(show)
              .map(result -> new PgEngine.Shape(List.of(), result.columns()))
              .orElseGet(() -> engine.describe(portal.tokens));
      default -> new PgEngine.Shape(List.of(), columns(portal));
    };
  }

  private PgEngine.Shape parameters(TextEdits query) {
    PgEngine.Shape shape = PgException.within(query, sql -> engine.describe(new PgTokens(sql)));
    return new PgEngine.Shape(shape.parameters(), shape.guessed(), List.of());
  }

  /** Returns a portal's columns. A read starts here, so that it is planned only once. */
  List<PgColumn> columns(PgPortal portal) {
    admit(portal);
    if (portal.command instanceof PgCommand.Fetch fetch) {
      return fetch.move() ? List.of() : result(named.portal(fetch.name())).columns();
    }
    if (PgEngine.reads(portal.tokens)) {
      return result(portal).columns();
    }
    return portal.tokens.at(0, "explain") ? engine.describe(portal.tokens).columns() : List.of();
  }

  private void admit(PgPortal portal) {
    if (transaction.hasFailed()
        && !(portal.command instanceof PgCommand.End
            || portal.command instanceof PgCommand.RollbackTo
            || portal.command instanceof PgCommand.Empty)) {
      throw new PgException(
          SqlState.FAILED_TRANSACTION,
          "current transaction is aborted, commands ignored until end of transaction block");
    }
  }

  private PgResult result(PgPortal portal) {
    if (portal.result == null) {
      if (!PgEngine.reads(portal.tokens)) {
        throw new PgException(
            SqlState.SYNTAX_ERROR, "a query is expected", portal.tokens.get(0).start());
      }
      Optional<PgResult> shown =
          portal.command instanceof PgCommand.Show show ? shown(show) : Optional.empty();
      portal.result = shown.orElseGet(() -> engine.start(portal.tokens));
    }
    return portal.result;
  }

  /** Answers SHOW of a setting. Other names, such as TABLES, are DuckDB's. */
  private Optional<PgResult> shown(PgCommand.Show show) {
    SortedMap<String, String> all = settings.all();
    if (show.name().equals("all")) {
      return Optional.of(
          engine.texts(
              Stream.of("name", "setting", "description")
                  .map(name -> new PgColumn(name, PgType.TEXT))
                  .toList(),
              all.entrySet().stream()
                  .map(each -> List.of(each.getKey(), each.getValue(), ""))
                  .toList()));
    }
    return settings
        .find(show.name())
        .map(value ->
            engine.texts(
                List.of(new PgColumn(all.tailMap(show.name()).firstKey(), PgType.TEXT)),
                List.of(List.of(value))));
  }

  /**
   * Runs a portal, up to the message that says it is complete or suspended.
   *
   * @param simple whether it came by the simple protocol, in which rows come with their description
   */
  void run(PgPortal portal, long limit, boolean simple) {
    unusedSetting = "";
    admit(portal);
    if (portal.spent) {
      throw new PgException(SqlState.WRONG_STATE, "the portal has run already");
    }
    if (portal.command instanceof PgCommand.Empty) {
      output.message('I');
    } else if (portal.result != null || PgEngine.reads(portal.tokens)) {
      long count = send(portal, result(portal), limit, portal.binary, simple);
      if (count == limit) {
        output.message('s');
      } else {
        output.message(
            'C',
            portal.tokens.at(0, "show") || portal.tokens.at(0, "explain")
                ? keyword(portal.tokens, 0)
                : "SELECT " + count);
      }
    } else {
      portal.spent = true;
      output.message('C', perform(portal, simple));
    }
  }

  /** Returns the tag of the completed statement. */
  private String perform(PgPortal portal, boolean simple) {
    String tag = keyword(portal.tokens, 0);
    switch (portal.command) {
      case PgCommand.Forwarded _ -> tag = change(portal, simple);
      case PgCommand.Empty _, PgCommand.Show _, PgCommand.Ignored _ -> {}
      case PgCommand.Begin begin -> {
        transaction.begin();
        begin.modes().forEach(this::set);
        tag = begin.tag();
      }
      case PgCommand.End end -> tag = end(end);
      case PgCommand.Savepoint(String name) -> transaction.savepoint(name);
      case PgCommand.Release(String name) -> transaction.release(name);
      case PgCommand.RollbackTo(String name) -> transaction.rollBackTo(name);
      case PgCommand.SetModes set -> set(set.modes(), "SET TRANSACTION");
      case PgCommand.Assign assign -> set(List.of(assign), "SET LOCAL");
      case PgCommand.ResetAll _ -> settings.resetAll();
      case PgCommand.Discard(boolean all) -> {
        if (engine.discard(false) && transaction.isOpen()) {
          transaction.changed("DISCARD");
        }
        if (all) {
          settings.resetAll();
          named.closePortals(true);
          named.closeStatements();
        }
        tag += all ? " ALL" : " TEMP";
      }
      case PgCommand.Deallocate deallocate -> {
        Optional.ofNullable(deallocate.name())
            .ifPresentOrElse(named::closeStatement, named::closeStatements);
        tag += deallocate.name() == null ? " ALL" : "";
      }
      case PgCommand.CloseCursor close -> {
        Optional.ofNullable(close.name())
            .ifPresentOrElse(named::closePortal, () -> named.closePortals(true));
        tag += close.name() == null ? " CURSOR ALL" : " CURSOR";
      }
      case PgCommand.Declare declare ->
          tag = PgException.within(declare.query(), sql -> declare(declare, sql));
      case PgCommand.Fetch fetch -> tag += " " + fetch(portal, fetch, simple);
      case PgCommand.CopyOut copy ->
          tag =
              PgException.within(
                  copy.query(),
                  sql -> {
                    try (var query = new PgPortal(sql, _ -> false)) {
                      return "COPY " + copy.format().send(result(query), output);
                    }
                  });
    }
    return tag;
  }

  private void set(List<PgCommand.Assign> assigns, String localForm) {
    assigns.forEach(this::set);
    if (!transaction.isOpen() && assigns.stream().anyMatch(PgCommand.Assign::local)) {
      unusedSetting = localForm;
    }
  }

  /** Warns, as PostgreSQL does, if a setting ends with the statement that has made it. */
  void warnOfUnusedSetting() {
    if (!unusedSetting.isEmpty()) {
      settings.warn(unusedSetting + " can only be used in transaction blocks");
      unusedSetting = "";
    }
  }

  void set(PgCommand.Assign assign) {
    String value = assign.value();
    if (assign.name().equals(PgSettings.SCHEMA)) {
      if (value != null && !value.equalsIgnoreCase("public")) {
        engine.check("USE " + Sql.identifier(value));
      }
      set(new PgCommand.Assign(PgSettings.SEARCH_PATH, value, assign.local()));
      return;
    }
    settings.set(assign, engine::check);
    if (assign.name().equals(PgSettings.SEARCH_PATH)) {
      List<String> path = engine.searchPath();
      if (path.isEmpty() || !path.stream().skip(1).allMatch(Definition.MAIN::equals)) {
        settings.warn(
            "names are looked up in the first schema of search_path that exists, and in main");
      }
    }
  }

  private String end(PgCommand.End end) {
    boolean commit = end.commit() && !transaction.hasFailed();
    String readOnly = settings.get(PgSettings.READ_ONLY);
    named.closePortals(false);
    transaction.end(commit);
    if (end.chain()) {
      transaction.begin();
      set(new PgCommand.Assign(PgSettings.READ_ONLY, readOnly, true));
    }
    return commit ? "COMMIT" : "ROLLBACK";
  }

  private String declare(PgCommand.Declare declare, String sql) {
    if (!declare.hold()) {
      transaction.requireOpen("DECLARE CURSOR");
    }
    var cursor = new PgPortal(sql, _ -> declare.binary());
    cursor.hold = declare.hold();
    named.add(declare.name(), cursor);
    try {
      result(cursor).keep();
    } catch (RuntimeException e) {
      named.closePortal(declare.name());
      throw e;
    }
    return "DECLARE CURSOR";
  }

  private long fetch(PgPortal portal, PgCommand.Fetch fetch, boolean simple) {
    PgPortal cursor = named.portal(fetch.name());
    PgResult result = result(cursor);
    if (fetch.count() == 0 && !fetch.move() && result.isOnRow()) {
      throw PgResult.onlyForward();
    }
    try {
      return fetch.move()
          ? result.read(fetch.count(), _ -> false, (_, _) -> {})
          : send(portal, result, fetch.count(), simple ? cursor.binary : portal.binary, simple);
    } catch (PgException e) {
      throw new PgException(e.state(), e.text()); // Its place is in another statement.
    }
  }

  /**
   * Runs a statement that changes something, and notes it in the transaction unless it surely had
   * no effect.
   */
  private String change(PgPortal portal, boolean simple) {
    PgTokens tokens = portal.tokens;
    int[] words =
        IntStream.range(1, tokens.size() + 2)
            .filter(i -> !MODIFIERS.contains(tokens.word(i)))
            .limit(2)
            .toArray();
    boolean ofObject = OF_OBJECTS.contains(tokens.word(0));
    boolean variable = tokens.at(0, "set", "variable") || tokens.at(0, "reset", "variable");
    String tag = keyword(tokens, 0) + (ofObject ? " " + keyword(tokens, words[0]) : "");
    if (!variable && settings.get(PgSettings.READ_ONLY).equals("on")) {
      throw new PgException(
          SqlState.READ_ONLY_TRANSACTION, "cannot execute " + tag + " in a read-only transaction");
    }
    if (tag.equals("CREATE VIEW")) {
      keeper.catchUp();
    }
    PgResult result = engine.start(tokens);
    boolean done = false;
    try (result) {
      var count = new PgBuffer();
      if (tokens.at(0, "copy")) {
        result.read(Long.MAX_VALUE, _ -> false, (rows, _) -> rows.write(count.put(' '), 0));
      } else if (!result.columns().isEmpty() && (simple || !List.of().equals(portal.promised))) {
        send(portal, result, Long.MAX_VALUE, portal.binary, simple);
      } else if (!result.columns().isEmpty()) {
        result.read(Long.MAX_VALUE, _ -> false, (_, _) -> {});
      }
      done = true;
      engine.noteChange();
      return tag + new String(count.cut(0), UTF_8);
    } finally {
      if (!variable && (done || !result.leftNothing())) {
        int object =
            ofObject ? words[1] : tokens.find(new PgTokens.Part(0, tokens.size()), "to") + 1;
        while (tokens.at(object + 1, ".")) {
          object += 2;
        }
        transaction.changed((tag + " " + tokens.get(object).value()).strip());
      }
    }
  }

  private static String keyword(PgTokens tokens, int i) {
    return tokens.word(i).toUpperCase(Locale.ROOT);
  }

  private long send(
      PgPortal portal, PgResult result, long limit, IntPredicate binary, boolean simple) {
    if (simple) {
      describe(result.columns(), binary);
    } else if (portal.promised != null && !fits(portal.promised, result.columns(), portal)) {
      if (portal.promised.equals(PgEngine.UNKNOWN_COLUMNS)) {
        throw new PgException(
            SqlState.NOT_SUPPORTED,
            "the columns depend on a parameter, and this driver asks for them first:"
                + " write that value, such as a path, into the statement");
      }
      throw new PgException(
          SqlState.NOT_SUPPORTED,
          "cached plan must not change result type: prepare the statement again, and cast its parameters");
    }
    return result.read(
        limit,
        binary,
        (rows, _) -> {
          rows.write(output.begin('D'));
          output.end();
        });
  }

  /**
   * Values of parameters may change the names of computed columns. Other names come from a view or
   * a file, or from the data of a PIVOT, and tell what a column is.
   */
  private static boolean mayRename(PgPortal portal, String promised, String actual) {
    return !portal.binding.edits().isEmpty()
        && !OpenPivot.mayBeIn(portal.tokens.sql())
        && (PgColumnNames.areAllWritten(portal.tokens)
            || PgColumnNames.isComputed(promised)
            || PgColumnNames.isComputed(actual));
  }

  private static boolean fits(List<PgColumn> promised, List<PgColumn> actual, PgPortal portal) {
    return promised.size() == actual.size()
        && IntStream.range(0, actual.size())
            .allMatch(i -> {
              String name = promised.get(i).name();
              if (!name.equals(actual.get(i).name())
                  && (!mayRename(portal, name, actual.get(i).name())
                      || (!name.equals("?column?")
                          && actual.stream().anyMatch(other -> other.name().equals(name))))) {
                return false;
              }
              PgType told = promised.get(i).type();
              PgType type = actual.get(i).type();
              return told.equals(type) || (told.oid() == type.oid() && told.modifier() == -1);
            });
  }

  /** Sends a RowDescription, or NoData. */
  void describe(List<PgColumn> columns, IntPredicate binary) {
    if (columns.isEmpty()) {
      output.message('n');
      return;
    }
    PgLimits.check(columns.size(), Short.MAX_VALUE, "columns");
    PgBuffer body = output.begin('T').int16(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      PgType type = columns.get(i).type();
      body.string(columns.get(i).name())
          .int32(0)
          .int16(0)
          .int32(type.oid())
          .int16(type.bytes())
          .int32(type.modifier())
          .int16(binary.test(i) ? 1 : 0);
    }
    output.end();
  }
}
