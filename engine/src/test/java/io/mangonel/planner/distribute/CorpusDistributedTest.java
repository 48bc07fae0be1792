package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.Sampled;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.read.ReadOutcome;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The statements of the dialect corpus over Parquet files of the same rows: distributed, they
 * answer as plain DuckDB does. Columns that Parquet does not keep are in the files as text.
 * Statements that are not distributed are passed over; at least {@link #COMPARED_MIN} are compared.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CorpusDistributedTest {
  private static final List<String> FILES =
      List.of(
          "aggregate",
          "cte",
          "function",
          "join",
          "nested",
          "order",
          "select",
          "setop",
          "subquery",
          "table",
          "window");
  private static final int COMPARED_MIN = 250;
  private static final int JOINS_IN_PARTS_MIN = 20;
  private static final int PARTS = 3;
  private static final MathContext SIGNIFICANT = new MathContext(12);
  private static final Set<String> LOST =
      Set.of(
          "HUGEINT",
          "UHUGEINT",
          "BIGNUM",
          "BIT",
          "INTERVAL",
          "TIME WITH TIME ZONE",
          "TIMESTAMP_S",
          "TIMESTAMP_MS");

  private record Case(String sql, QueryPlan plan) {}

  /** Many statements get the same plan in several tests, and only the first one runs it. */
  private final Set<Case> tried = new HashSet<>();

  @TempDir static Path directory;
  private Planning planning;
  private Database executor;

  @BeforeAll
  void load() throws SQLException, IOException {
    Map<String, List<Path>> tables = new TreeMap<>();
    List<String> creating = new ArrayList<>(statements("/planner/tables.sql"));
    // A UNION is neither kept by Parquet nor made of text without a guess.
    creating.add("ALTER TABLE nest DROP COLUMN un");
    try (Database database = new Database()) {
      for (String statement : creating) {
        database.execute(statement);
      }
      for (String table :
          database.column("SELECT table_name FROM duckdb_tables() WHERE NOT internal")) {
        List<Path> files = new ArrayList<>();
        for (int part = 0; part < PARTS; part++) {
          Path file = directory.resolve(table + part + ".parquet");
          database.execute(
              "COPY (SELECT "
                  + columns(database, table)
                  + " FROM "
                  + Sql.identifier(table)
                  + " WHERE rowid % "
                  + PARTS
                  + " = "
                  + part
                  + ") TO "
                  + Sql.literal(file.toString())
                  + " (FORMAT parquet)");
          files.add(file);
        }
        tables.put(table, files);
      }
    }
    executor = new Database();
    planning = new Planning(tables, creating);
  }

  private static String columns(Database database, String table) throws SQLException {
    List<String> columns = new ArrayList<>();
    for (List<String> row : database.rows("DESCRIBE " + Sql.identifier(table))) {
      String name = Sql.identifier(row.getFirst());
      String type = row.get(1);
      boolean lost = LOST.contains(type) || type.startsWith("ENUM");
      columns.add(lost ? "CAST(" + name + " AS VARCHAR) AS " + name : name);
    }
    return String.join(", ", columns);
  }

  @AfterAll
  void close() throws SQLException {
    planning.close();
    executor.close();
  }

  @ParameterizedTest
  @CsvSource({"AUTO,2,false", "BROADCAST,2,false", "AUTO,1,true", "HASH,2,true"})
  @Sampled(more = {"HASH,2,false", "AUTO,2,true"})
  void answersAsDuckDb(JoinMode mode, int slots, boolean inParts) throws SQLException, IOException {
    List<QueryPlan> plans =
        compared(
            FILES, relation -> Planning.request(relation, planning.tables(), slots, mode, inParts));

    assertThat(plans.size()).isGreaterThanOrEqualTo(COMPARED_MIN);
    long joinsInParts =
        plans.stream()
            .filter(plan -> plan.parts() > 1 && plan.stages().getLast().sql().contains("JOIN"))
            .count();
    assertThat(joinsInParts >= JOINS_IN_PARTS_MIN)
        .as("%s joins in parts", joinsInParts)
        .isEqualTo(inParts);
  }

  /** The plan after a lack of memory has more tasks than the tables have files. */
  @Test
  void answersAsDuckDbInSmallerTasks() throws SQLException, IOException {
    List<QueryPlan> plans = compared(FILES, this::withoutMemory);

    assertThat(plans.stream().filter(plan -> plan.width() > PARTS).count())
        .isGreaterThanOrEqualTo(COMPARED_MIN);
  }

  private DistributeRequest withoutMemory(Relation relation) {
    var plain = Planning.request(relation, planning.tables(), PARTS + 1, JoinMode.AUTO, false);
    return new DistributeRequest(
        plain.relation(),
        plain.columnNames(),
        plain.tables(),
        plain.prelude(),
        PARTS + 1,
        JoinMode.AUTO,
        0,
        plain.root(),
        plain.partsFromRows(),
        0);
  }

  /** No table of the corpus is large enough to get such filters by its estimates. */
  @Test
  void answersAsDuckDbWithAllKeyFilters() throws SQLException, IOException {
    List<Relation> changed = new ArrayList<>();
    var _ =
        compared(
            List.of("cte", "join", "subquery"),
            relation -> {
              Optional<Relation> filtered =
                  KeyFilters.in(
                      LimitedJoins.in(relation, planning.tables()).orElse(relation), _ -> true);
              filtered.ifPresent(changed::add);
              return Planning.request(
                  filtered.orElse(relation), planning.tables(), 2, JoinMode.AUTO);
            });

    assertThat(changed).hasSizeGreaterThan(30);
  }

  /** With made-up sizes the planner chooses other stages, and other numbers of tasks for them. */
  @ParameterizedTest
  @ValueSource(longs = 1)
  @Sampled(more = {"2", "3"})
  void answersAsDuckDbWhateverTheEstimates(long seed) throws SQLException, IOException {
    var random = new Random(seed);
    List<QueryPlan> plans =
        compared(
            List.of("aggregate", "cte", "join", "setop", "subquery", "window"),
            relation ->
                Planning.frugal(
                    relation, planning.resized(_ -> Math.pow(10, random.nextDouble(2, 8))), PARTS));
    assertThat(plans.stream().map(plan -> plan.stages().size())).contains(1, 2, 3);
    assertThat(plans.stream().map(plan -> plan.stages().stream().map(StagePlan::tasks).toList()))
        .anyMatch(tasks -> tasks.containsAll(List.of(2, PARTS)));
  }

  /** Checks the answers of all statements that are distributed, and returns their plans. */
  private List<QueryPlan> compared(
      List<String> files, Function<Relation, DistributeRequest> request)
      throws SQLException, IOException {
    List<String> wrong = new ArrayList<>();
    List<QueryPlan> plans = new ArrayList<>();
    for (String file : files) {
      for (String sql : statements("/sql/" + file + ".sql")) {
        // The files have the rows in another order than the tables.
        if (!sql.contains("POSITIONAL")
            && planning.read(sql) instanceof ReadOutcome.Plan(var relation)
            && QueryDistributor.distribute(request.apply(relation))
                instanceof DistributeOutcome.Stages(var plan)) {
          plans.add(plan);
          if (tried.add(new Case(sql, plan))) {
            compare(sql, plan, Files.createTempDirectory(directory, "work"), wrong);
          }
        }
      }
    }
    assertThat(wrong).isEmpty();
    return plans;
  }

  private void compare(String sql, QueryPlan plan, Path files, List<String> wrong)
      throws IOException {
    boolean fails = false;
    List<List<String>> expected = List.of();
    try {
      expected = planning.plain(asClientsSee(sql, plan));
    } catch (SQLException e) {
      fails = true;
    }
    try {
      List<List<String>> rows = rounded(new StageRunner(executor, files, false).run(plan), plan);
      expected = rounded(expected, plan);
      boolean ordered = sql.startsWith("-- ordered");
      boolean same = ordered ? rows.equals(expected) : sorted(rows).equals(sorted(expected));
      if (fails || !same) {
        wrong.add(sql + "\n   " + rows + "\n   expected " + (fails ? "an error" : expected));
      }
    } catch (SQLException e) {
      if (!fails) {
        wrong.add(sql + "\n   " + e.getMessage());
      }
    }
  }

  /** DOUBLE values without their last bits, which depend on the order of additions. */
  private static List<List<String>> rounded(List<List<String>> rows, QueryPlan plan) {
    List<List<String>> rounded = new ArrayList<>();
    for (List<String> row : rows) {
      List<String> values = new ArrayList<>();
      for (int i = 0; i < row.size(); i++) {
        boolean number =
            plan.columns().get(i).type().equals("DOUBLE")
                && row.get(i).matches("-?[0-9]+(\\.[0-9]+)?(E-?[0-9]+)?");
        values.add(
            number
                ? new BigDecimal(row.get(i)).round(SIGNIFICANT).stripTrailingZeros().toString()
                : row.get(i));
      }
      rounded.add(values);
    }
    return rounded;
  }

  private static List<List<String>> sorted(List<List<String>> rows) {
    return rows.stream().sorted(Comparator.comparing(List::toString)).toList();
  }

  private static String asClientsSee(String sql, QueryPlan plan) {
    if (plan.columns().stream().allMatch(each -> each.type().equals(each.clientType()))) {
      return sql;
    }
    List<String> names = new ArrayList<>();
    List<String> casts = new ArrayList<>();
    for (QueryPlan.ResultColumn column : plan.columns()) {
      String name = "c" + names.size();
      casts.add("CAST(" + name + " AS " + column.clientType() + ")");
      names.add(name);
    }
    return "SELECT "
        + String.join(", ", casts)
        + " FROM (\n"
        + sql
        + "\n) AS answer("
        + String.join(", ", names)
        + ")";
  }

  private static List<String> statements(String resource) throws IOException {
    try (InputStream stream = CorpusDistributedTest.class.getResourceAsStream(resource)) {
      String text =
          new String(
              Objects.requireNonNull(stream, resource).readAllBytes(), StandardCharsets.UTF_8);
      return Arrays.stream(text.split(";[ ]*(\n|$)", -1))
          .map(String::strip)
          .filter(statement -> !statement.isEmpty())
          .toList();
    }
  }
}
