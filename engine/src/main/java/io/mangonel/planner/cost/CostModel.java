package io.mangonel.planner.cost;

import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.TaskSql;
import java.util.Collections;
import java.util.List;

/**
 * What exchanges and operators cost, in nanoseconds of CPU of all tasks together. The figures were
 * measured on TPC-H with DuckDB 2.0: moving rows between stages is writing and reading Parquet
 * files.
 *
 * @param tasks how many tasks a partitioned stage has
 * @param taskMemoryBytes what a task can hold while all slots of its executor are busy
 */
public record CostModel(int tasks, double taskMemoryBytes) {
  /** Writing one value to one file. */
  private static final double WRITE_NS = 12;

  /** Writing one value to a file per partition. */
  private static final double WRITE_PARTITIONED_NS = 40;

  /** The same for as many further bytes of a text as count for a value. */
  private static final double WRITE_PARTITIONED_TEXT_NS = 25;

  /** Sorting a row by its partition, which DuckDB may do ahead of such a write. */
  private static final double PARTITION_SORT_NS = 250;

  /** Making, checking, recording and opening one such file. */
  private static final double PARTITION_FILE_NS = 1.5e6;

  /** Finding, checking and opening the file that one task of an earlier stage has written. */
  private static final double EXCHANGED_FILE_NS = 0.5e6;

  static final double READ_NS = 5;

  /** One row into a join's hash table, in every task that builds it. */
  private static final double BUILD_NS = 80;

  /**
   * Rows are shuffled for joins, groups and windows that are too large for the processor's caches.
   * On a Xeon at 2.0 GHz such stages of TPC-H and TPC-DS take about 300 to 1,800 ns for a row.
   */
  private static final double SHUFFLED_ROW_NS = 300;

  /** The costs of a value are for one of up to this size. */
  private static final double VALUE_BYTES = 16;

  /** This many further bytes of a text take as long to write and read as one more value. */
  private static final double TEXT_BYTES_PER_VALUE = 3;

  /** One byte of a task's rows to the disk and back. */
  private static final double SPILL_BYTE_NS = 9;

  /** The rest of a task's memory goes to the readers and writers of its files. */
  private static final double HELD_SHARE_MAX = 0.6;

  /** One byte into a hash table that is far larger than the processor's caches. */
  private static final double HASHED_BYTE_NS = 3;

  /** DuckDB spills groups of this many times a task's memory. It has failed on seven times. */
  private static final double SAFE_GROUPS_FACTOR = 4;

  /** The hash of a row in a hash table, and the pointers to it. */
  private static final double HASHED_ROW_BYTES = 32;

  /** Hashing a row and telling its partition. */
  private static final double PARTITION_ROW_NS = 60;

  /** The query of a dynamic filter, without its rows. */
  private static final double FILTER_QUERY_NS = 5e6;

  /** What such a query may add to a scan of which it leaves out nothing. */
  private static final double FILTER_SHARE_MAX = 0.05;

  /** One value of an input file. */
  private static final double SCAN_NS = 9;

  private static final double OPEN_NS = 200_000;

  /** One byte of an object from a store nearby to the executor's disk. */
  private static final double FETCH_BYTE_NS = 15;

  /** The round trip to a store that each object takes. */
  private static final double FETCH_OBJECT_NS = 15e6;

  /** What a Parquet footer says of one column in one row group. */
  private static final double FOOTER_CHUNK_NS = 2_500;

  /** Binding, starting and ending a task. The tasks of a stage take this time side by side. */
  static final double TASK_NS = 12e6;

  /**
   * What a stage adds to a statement with joins, beside {@link #TASK_NS}: its tasks optimize and
   * build the same, differ in length, and get no filters from the joins of other stages. It is
   * fitted to the queries of TPC-DS in one stage and in several.
   */
  private static final double JOIN_STAGE_NS = 30e6;

  /**
   * What each join adds to that: every task opens its small side, and fills a hash table of its
   * own. It is fitted to TPC-DS and TPC-H, over Parquet and over decoded tables.
   */
  private static final double DIVIDED_JOIN_NS = 10e6;

  /** One row that is looked up in a hash table. */
  private static final double PROBE_NS = 15;

  /** Taking one text from a join's hash table, hashing it and comparing it with that of a group. */
  private static final double TEXT_KEY_NS = 22;

  /** Testing the condition of one aggregate for a row, and adding the row or a NULL. */
  private static final double GUARD_NS = 8;

  /** One row of a hot key in its join and in the operators that follow in the stage. */
  private static final double HOT_ROW_NS = 40;

  /** One row that a join's filter drops in the scan. */
  private static final double FILTER_NS = 3;

  /** One pair of rows in a join without an equality. */
  private static final double PAIR_NS = 2;

  /** Parsing and optimising one operator. */
  private static final double OPERATOR_NS = 100_000;

  /** One byte of a text file, or of texts that Parquet stores without a dictionary. */
  private static final double TEXT_BYTE_NS = 3;

  /** What a task adds to the planning, the scheduling and the next stage, one after the other. */
  private static final double SERIAL_TASK_NS = 2e6;

  /** Each launch carries its stage's whole list of files. */
  private static final double LISTED_FILE_NS = 20_000;

  private static final double DICTIONARY_VALUES_MAX = 10_000;

  /** Scans of this much CPU time are divided; cheaper ones only for their joins and groups. */
  public static final double ONE_STAGE_BELOW_MS = 150;

  /**
   * The sketches of a column take 25 ms to plan and exchange, and 300 ns for a row. Texts take less
   * of both.
   */
  private static final double SUMMARY_ROWS_MIN = 300_000;

  /** Scans of this many times as much are divided whatever is estimated of their joins. */
  public static final double ALWAYS_DIVIDED_FACTOR = 4;

  /** A division that is in doubt must promise to leave no more than this share of the time. */
  static final double DIVIDED_SHARE_MAX = 0.85;

  /** At worst, a choice may lose this many times what it is expected to save. */
  private static final double RISK_FACTOR_MAX = 10;

  /** A task that takes this long gains little from doing more, and loses more to a failure. */
  private static final double SHARED_TASK_NS_MAX = 100 * TASK_NS;

  /** DuckDB orders the parts of a shared stage as it does joins, which takes long for many. */
  private static final int SHARING_PARTS_MAX = 16;

  /** Beyond this many rows a hash table in every task is out of the question. */
  private static final double BROADCAST_ROWS_MAX = 40e6;

  /** Grouping rows ahead of their use must leave no more than this share of them. */
  private static final double REDUCED_SHARE_MAX = 0.5;

  /** A quantile takes about as long for one counted value as for a hundred rows. */
  private static final double COUNTED_SHARE_MAX = 0.01;

  /** The keys of a join's side must leave no more than this share of the other side. */
  private static final double FILTERED_SHARE_MAX = 0.25;

  /** The tasks' numbers of key values then differ by about a tenth. */
  private static final double EVEN_VALUES_PER_TASK = 100;

  /** An alternative that is legal but the last resort. */
  static final double PROHIBITIVE_NS = 1e15;

  /** Makes the model for tasks whose memory is not known. */
  public CostModel(int tasks) {
    this(tasks, Double.POSITIVE_INFINITY);
  }

  /** Every task gets all rows and builds a hash table of them. */
  public double broadcast(Estimate estimate) {
    if (estimate.rows() > BROADCAST_ROWS_MAX) {
      return PROHIBITIVE_NS;
    }
    double values = moved(estimate);
    return tasks * TASK_NS
        + estimate.rows() * values * WRITE_NS
        + tasks * estimate.rows() * (values * READ_NS + BUILD_NS);
  }

  /** Every task computes the rows itself, in this time, instead of getting them from a stage. */
  public double replicate(double ns, Estimate estimate) {
    return (tasks - 1) * ns + buildEverywhere(estimate);
  }

  /**
   * Returns whether one task has some rows sooner by computing them, in this time, than from a
   * stage.
   */
  public boolean isQuickerAlone(double ns, Estimate estimate) {
    return ns < elapsed(ns, estimate, true);
  }

  /**
   * Returns whether one task finds the first rows of a scan sooner than all tasks, each of which
   * looks for as many in its part.
   *
   * @param share of the whole scan, which takes {@code ns}, in which they are found
   * @param shareMax the same at worst
   * @param sent the rows that all tasks would send
   */
  public boolean stopsSoonerAlone(double ns, double share, double shareMax, Estimate sent) {
    double savedNs = TASK_NS + (write(sent) + readWithTexts(sent)) / tasks;
    return ns * (share - 1.0 / tasks) < savedNs
        && ns * (shareMax - 1.0 / tasks) < savedNs * RISK_FACTOR_MAX;
  }

  /**
   * Returns whether a task had better scan all rows, in this time, than get them from a stage. With
   * few tasks, each reads all rows of a shuffle's files, too.
   */
  public boolean isQuickerToScan(double ns, Estimate rows) {
    double shuffleNs = (ns + write(rows)) / tasks + readWithTexts(rows);
    return tasks > 1 && !writesFileForEachPartition() && isClearlyQuicker(ns + TASK_NS, shuffleNs);
  }

  /** Returns whether one task reads a part of a table sooner than all slots read all of it. */
  public static boolean paysToReadPartAlone(double partNs, double allNs, int slots) {
    return partNs < ONE_STAGE_BELOW_MS * 1e6 * ALWAYS_DIVIDED_FACTOR
        && partNs + TASK_NS < allNs / Math.max(2, slots);
  }

  /** Returns whether a small task can scan so many rows, in this time, and hash them. */
  public static boolean isQuickToBuild(double rows, double scansNs) {
    return scansNs + rows * BUILD_NS < ONE_STAGE_BELOW_MS * 1e6;
  }

  /** Returns whether so many independent parts, of this much work together, can be one stage. */
  public boolean mayShareStage(int parts, double ns) {
    return parts <= SHARING_PARTS_MAX && ns / tasks <= SHARED_TASK_NS_MAX;
  }

  /** Returns the time from the start of a stage to its end. */
  public double elapsed(double ns, Estimate output, boolean divided) {
    return TASK_NS + (ns + output.rows() * columns(output) * WRITE_NS) / (divided ? tasks : 1);
  }

  /** Returns how much longer it takes to pass rows on by their hash than to pass them all. */
  public double elapsedByHash(Estimate output) {
    return output.rows() * columns(output) * (partitionedNs() - WRITE_NS) / tasks;
  }

  /** Writing one value for its partition. In a shared file, all other tasks read it in vain. */
  double partitionedNs() {
    return writesFileForEachPartition() ? WRITE_PARTITIONED_NS : WRITE_NS + (tasks - 1) * READ_NS;
  }

  private double partitionedTextNs() {
    return writesFileForEachPartition() ? WRITE_PARTITIONED_TEXT_NS : partitionedNs();
  }

  /**
   * Returns whether every task can take all of these rows in less time than a stage needs to start.
   */
  public static boolean isSmall(Estimate estimate) {
    return estimate.rows() * (columns(estimate) * READ_NS + BUILD_NS) < TASK_NS;
  }

  /**
   * Returns the CPU time of scans below which all threads of one executor are about as quick as the
   * cluster.
   */
  public static double oneStageBelowMs(int slots, int executors) {
    return executors == 1
        ? Double.POSITIVE_INFINITY
        : ONE_STAGE_BELOW_MS * Math.max(1, slots / 2.0 / Math.max(1, executors));
  }

  /**
   * Returns whether a statement with cheap scans is worth dividing. Scans alone are only if they
   * read long texts, because DuckDB may skip most row groups.
   */
  public static boolean isWorthStages(
      double scansNs,
      double operatorsNs,
      double elapsedNs,
      double oneStageBelowMs,
      boolean longTexts) {
    return (longTexts || operatorsNs > 2 * TASK_NS)
        && isClearlyQuicker(elapsedNs, alone(scansNs + operatorsNs, oneStageBelowMs));
  }

  /**
   * Returns whether a window or DISTINCT over so many rows may be worth dividing. Over fewer, the
   * shuffle mostly takes longer than it saves.
   */
  public static boolean takeLongToHash(double rows, double oneStageBelowMs) {
    return rows * BUILD_NS >= 2 * oneStageBelowMs * 1e6;
  }

  /** Returns whether a plan with one more join, and maybe more stages, promises enough. */
  public static boolean paysForOneMoreJoin(double ns, double usualNs, int moreStages) {
    return isClearlyQuicker(ns, usualNs) && paysForJoinStages(usualNs - ns, moreStages, 1);
  }

  private static boolean isClearlyQuicker(double ns, double otherNs) {
    return ns < otherNs * DIVIDED_SHARE_MAX;
  }

  /** Returns the time that one task takes for some work, with the threads of its executor. */
  public static double alone(double ns, double oneStageBelowMs) {
    return TASK_NS + ns * ONE_STAGE_BELOW_MS / oneStageBelowMs;
  }

  /** Returns whether a statement with joins saves enough time to have so many stages. */
  public static boolean paysForJoinStages(double savedNs, int stages, int joins) {
    return savedNs > stages * JOIN_STAGE_NS + joins * DIVIDED_JOIN_NS;
  }

  /**
   * Returns whether it is worth an estimate to give the keys of a few rows to a scan.
   *
   * @param keptShare of the scanned rows, by those keys
   */
  public static boolean mayPayToFilter(Estimate few, double scannedRows, double keptShare) {
    return keptShare <= FILTERED_SHARE_MAX
        && few.rows() <= scannedRows * FILTERED_SHARE_MAX
        && scannedRows * BUILD_NS > DIVIDED_JOIN_NS;
  }

  /** Returns whether the groups are so much fewer than their rows that it pays to form them. */
  public static boolean isReduced(Estimate rows, Estimate groups) {
    return groups.rows() <= rows.rows() * REDUCED_SHARE_MAX;
  }

  /**
   * Returns whether one task saves time if it reduces a side of a join to these groups. The saving
   * must be worth the planning.
   *
   * @param joinedRows what the join gives for the rows themselves
   * @param texts how many texts the joined rows are grouped by
   * @param guards how many of their aggregates have a condition
   */
  public static boolean paysToGroupEarly(
      Estimate rows, Estimate groups, double joinedRows, long texts, int guards) {
    double sparedRows = joinedRows * (1 - groups.rows() / Math.max(1, rows.rows()));
    return sparedRows * (2 * PROBE_NS + (double) texts * TEXT_KEY_NS + guards * GUARD_NS)
        > rows.rows() * PROBE_NS + groups.rows() * BUILD_NS + TASK_NS;
  }

  /** Returns whether a quantile of so many rows is found sooner by counting their values. */
  public static boolean paysToCount(double rows, double values) {
    return values <= rows * COUNTED_SHARE_MAX;
  }

  /** Returns whether a hash of keys with so many values gives the tasks about equal shares. */
  public boolean dividesEvenly(double values) {
    return values >= tasks * EVEN_VALUES_PER_TASK;
  }

  /** The time for one more task in each slot, with the pause ahead of it and without its rows. */
  public double furtherRound(int listed, int written) {
    return 2 * TASK_NS
        + tasks * SERIAL_TASK_NS
        + listed * LISTED_FILE_NS
        + written * PARTITION_FILE_NS;
  }

  /** Forming partial results, passing them on, and combining them. */
  public static double sendAgain(Estimate partial) {
    return partial.rows() * BUILD_NS + write(partial) + takeShuffled(partial);
  }

  /**
   * Returns whether a task may read something twice, in order to leave out a part of a scan. The
   * scan's time is without that to fetch it, because its objects may be cached.
   */
  public static boolean paysForDynamicFilter(double readNs, double scanNs) {
    return readNs <= Math.max(FILTER_QUERY_NS, scanNs * FILTER_SHARE_MAX);
  }

  /** Making rows that are read from nowhere, and sorting out their different values. */
  public static double madeForDynamicFilter(double rows) {
    return rows * (BUILD_NS + PARTITION_SORT_NS);
  }

  /** Returns whether a task's scan of local files is long beside a query that may shorten it. */
  public static boolean isWorthDynamicFilter(double scanNs) {
    return scanNs * FILTER_SHARE_MAX >= FILTER_QUERY_NS / 2;
  }

  /** Reading the output of a stage. */
  public static double read(Estimate estimate) {
    return OPEN_NS + estimate.rows() * columns(estimate) * READ_NS;
  }

  /** One operator without its inputs. */
  public static double operator(Relation relation, List<Double> inputRows, double rows) {
    double all = inputRows.stream().mapToDouble(Double::doubleValue).sum();
    return OPERATOR_NS
        + switch (relation) {
          case Relation.Join join
              when join.conditions().stream().noneMatch(Cardinality::isEquality) ->
              inputRows.getFirst() * inputRows.getLast() * PAIR_NS;
          case Relation.Join _ ->
              Collections.min(inputRows) * BUILD_NS + all * FILTER_NS + rows * PROBE_NS;
          case Relation.Aggregate aggregate when !aggregate.groups().isEmpty() ->
              all * PROBE_NS + rows * BUILD_NS + OrderCost.ofQuantiles(aggregate, all, rows);
          case Relation.Distinct distinct when distinct.on().isEmpty() ->
              Math.min(all * BUILD_NS, all * PROBE_NS + rows * BUILD_NS);
          case Relation.Sort _, Relation.Window _, Relation.Distinct _ -> all * BUILD_NS;
          default -> 0;
        };
  }

  /** Each task gets its part of the rows. */
  public double hash(Estimate estimate) {
    return tasks * TASK_NS
        + estimate.rows()
            * (columns(estimate) * (WRITE_PARTITIONED_NS + READ_NS)
                + textValues(estimate) * (partitionedTextNs() + READ_NS)
                + PARTITION_ROW_NS);
  }

  /** A stage that reads these rows to find a NULL and a value. */
  public double findWitnesses(Estimate estimate) {
    return tasks * (TASK_NS + JOIN_STAGE_NS) + findPartition(estimate);
  }

  /**
   * Returns whether all tasks should look for the partners of a few rows, and leave the join to
   * one.
   *
   * @param values the one column that is searched
   */
  public boolean paysToFindPartners(Estimate few, Estimate values, Estimate partners) {
    return holds(few)
        && holds(partners)
        && findWitnesses(values) + broadcast(few) < buildEverywhere(values)
        && mayPayToFilter(partners, values.rows() / tasks, few.rows() / values.distinct(0));
  }

  /** What a join spills if both sides are divided among the tasks. */
  public double spillDivided(Estimate left, Estimate right) {
    return tasks * spill(heldBytes(left) / tasks, heldBytes(right) / tasks);
  }

  /** What a join spills if each task has all of one side. */
  public double spillBroadcast(Estimate divided, Estimate whole) {
    return tasks * spill(heldBytes(divided) / tasks, heldBytes(whole));
  }

  /**
   * What one task spills of a join. DuckDB builds from the smaller side. The share of it that does
   * not fit goes to the disk, with the same share of the other side.
   */
  public double spill(double leftBytes, double rightBytes) {
    double builtBytes = Math.min(leftBytes, rightBytes);
    return builtBytes == 0 ? 0 : spill(builtBytes) * (leftBytes + rightBytes) / builtBytes;
  }

  /** What one task spills of rows that it must hold. */
  public double spill(double bytes) {
    return Math.max(0, bytes - taskMemoryBytes * HELD_SHARE_MAX) * SPILL_BYTE_NS;
  }

  /** Returns whether these rows fit into one task. */
  public boolean holds(Estimate estimate) {
    return spill(heldBytes(estimate)) == 0;
  }

  /** What one task spills of its groups. Far too many count double, as DuckDB may fail on them. */
  public double spillGroups(double bytes) {
    return spill(bytes) * (bytes > taskMemoryBytes * SAFE_GROUPS_FACTOR ? 2 : 1);
  }

  /** Returns whether scans of this CPU time can give more rows than a task holds. */
  public boolean maySpill(double scansMs) {
    return spill(scansMs * 1e6 / SCAN_NS * (HASHED_ROW_BYTES + Long.BYTES)) > 0;
  }

  public static double start(int tasks) {
    return tasks * TASK_NS;
  }

  /** One task opens a file of each of so many tasks. */
  public static double openOutputs(int writers) {
    return writers * EXCHANGED_FILE_NS;
  }

  /** One task reads all rows of an earlier stage, and builds a hash table of them. */
  public static double takeAll(Estimate estimate) {
    return readWithTexts(estimate) + estimate.rows() * BUILD_NS;
  }

  /** What the tasks behind a shuffle need for its rows, beyond the estimates of their operators. */
  public static double takeShuffled(Estimate estimate) {
    return readWithTexts(estimate) + estimate.rows() * SHUFFLED_ROW_NS;
  }

  /** One task reads the rows of all partitions, to find those of its own. */
  public static double findPartition(Estimate estimate) {
    return readWithTexts(estimate) + estimate.rows() * PROBE_NS;
  }

  /** Writing the output of a stage to one file for each of its tasks. */
  public static double write(Estimate output) {
    return output.rows() * moved(output) * WRITE_NS;
  }

  /** Writing the output of a stage of so many tasks for its partitions. */
  public double writeByHash(Estimate output, int writers) {
    return output.rows()
            * (columns(output) * partitionedNs()
                + textValues(output) * partitionedTextNs()
                + PARTITION_ROW_NS)
        + (writesFileForEachPartition()
            ? output.rows() * PARTITION_SORT_NS + (double) writers * tasks * PARTITION_FILE_NS
            : 0);
  }

  public boolean writesFileForEachPartition() {
    return tasks > EngineSettings.PARTITIONS_IN_ONE_FILE_MAX;
  }

  /** Reading the output of a stage, with regard to the length of its texts. */
  public static double readWithTexts(Estimate estimate) {
    return estimate.rows() * moved(estimate) * READ_NS;
  }

  /** Returns whether more tasks, which take this much CPU time in all, promise enough. */
  public static boolean paysForMoreTasks(double ns, double usualNs) {
    return isClearlyQuicker(ns, usualNs);
  }

  /**
   * Returns the memory for rows in DuckDB. A long text lies apart from its row, which points to it.
   */
  public static double heldBytes(Estimate estimate) {
    return estimate.rows()
        * (HASHED_ROW_BYTES
            + estimate.columns().stream()
                .mapToDouble(ColumnStatistics::bytes)
                .map(bytes -> bytes > VALUE_BYTES ? bytes + VALUE_BYTES : bytes)
                .sum());
  }

  /** The time for which all tasks wait while one joins the rows of a key with this share. */
  public double waitForHotKey(Estimate estimate, double share) {
    return (tasks - 1) * share * estimate.rows() * (columns(estimate) * READ_NS + HOT_ROW_NS);
  }

  /** Telling the hot keys of a join's sides from the others. */
  public static double spread(Estimate left, Estimate right) {
    return (left.rows() + right.rows()) * PROBE_NS;
  }

  /** The smaller side's hash table, built once over all tasks. */
  public double build(Estimate left, Estimate right) {
    return Math.min(left.rows(), right.rows()) * BUILD_NS;
  }

  /** The hash table of a side that is in every task already. */
  public double buildEverywhere(Estimate estimate) {
    return tasks * estimate.rows() * BUILD_NS;
  }

  /** The same with regard to the size of the rows. */
  public double fillEverywhere(Estimate estimate) {
    return buildEverywhere(estimate) + tasks * heldBytes(estimate) * HASHED_BYTE_NS;
  }

  /** Few rows from all tasks of a stage to one task. */
  public double gatherFew(Estimate estimate) {
    return (tasks - 1) * TASK_NS + handOver(estimate);
  }

  /** Both sides to one task: always possible, but not wanted for many rows. */
  public double gather(Estimate left, Estimate right) {
    return PROHIBITIVE_NS
        + tasks * spill(heldBytes(left), heldBytes(right))
        + left.rows() * columns(left) * WRITE_NS
        + right.rows() * columns(right) * WRITE_NS;
  }

  /** A stage that does nothing but take the rows of another one. */
  public static double handOver(Estimate estimate) {
    return TASK_NS + estimate.rows() * columns(estimate) * (WRITE_NS + READ_NS);
  }

  /**
   * One more task that reads a side of a join and builds its hash table.
   *
   * @param scannedRows rows that it reads for that, filtered or not
   */
  public double rebuild(double scannedRows, Estimate estimate) {
    return estimate.rows() > BROADCAST_ROWS_MAX || !holds(estimate)
        ? PROHIBITIVE_NS
        : scan(scannedRows, estimate.columns().size()) + estimate.rows() * BUILD_NS;
  }

  /** Reading input files once. */
  public static double scan(double rows, int columns) {
    return rows * Math.max(1, columns) * SCAN_NS;
  }

  /** Reading a table once, with regard to the length of its texts. */
  public static double scan(TableSource source, Relation.Scan scan) {
    double rows = source.statistics().rows();
    double bytes = source.files().stream().mapToDouble(TableSource.SourceFile::bytes).sum();
    double textBytes = 0;
    for (int i = 0; i < scan.columns().size(); i++) {
      String name = scan.columns().get(i);
      if (name != null && scan.types().get(i).sql().equals("VARCHAR")) {
        var column = source.statistics().columns().get(name);
        if (column == null) {
          double width = source.statistics().textWidths().getOrDefault(name, 0.0);
          textBytes += Math.max(bytes / source.columns().size(), rows * (width - VALUE_BYTES));
        } else if (column.distinct() > DICTIONARY_VALUES_MAX) {
          textBytes += rows * column.bytes();
        }
      } else if (name != null && isReadWhole(scan.types().get(i))) {
        textBytes +=
            rows
                * Math.max(
                    0, source.statistics().textWidths().getOrDefault(name, 0.0) - VALUE_BYTES);
      }
    }
    return scan(rows, scan.columns().size())
        + open(source.fileCount())
        + TEXT_BYTE_NS * (source.function().equals(TaskSql.READ_PARQUET) ? textBytes : bytes);
  }

  /**
   * Returns whether values have any length, and are read whole. Of a struct, DuckDB reads single
   * fields.
   */
  private static boolean isReadWhole(DataType type) {
    return type instanceof DataType.ListOf
        || type instanceof DataType.MapOf
        || type.sql().equals("BLOB")
        || type.sql().equals("JSON");
  }

  /** Opening the files of a table beyond the first, and reading their footers. */
  public static double open(int files) {
    return Math.max(0, files - 1) * OPEN_NS;
  }

  /** Fetching so many bytes of a table's objects, none of which is cached. */
  public static double fetch(TableSource source, double bytes) {
    return bytes * FETCH_BYTE_NS
        + FETCH_OBJECT_NS * (double) source.pins().stream().filter(FilePin::needsCopy).count();
  }

  /** Parsing the footers of a table, which a task does even for the row groups that it skips. */
  public static double footers(TableSource source) {
    return FOOTER_CHUNK_NS
        * source.columns().size()
        * source.files().stream().mapToDouble(file -> file.rowGroups().size()).sum();
  }

  /** Returns for how many values a row counts in an exchange. */
  private static double moved(Estimate estimate) {
    return columns(estimate) + textValues(estimate);
  }

  /** Texts with few values travel in a dictionary, whatever their length. */
  private static double textValues(Estimate estimate) {
    return estimate.columns().stream()
        .filter(column -> column.distinct() >= TaskSql.DICTIONARY_VALUES_MAX)
        .mapToDouble(column -> Math.max(0, column.bytes() - VALUE_BYTES) / TEXT_BYTES_PER_VALUE)
        .sum();
  }

  static double columns(Estimate estimate) {
    return Math.max(1, estimate.columns().size());
  }

  /** Returns whether tasks are to share a SUMMARIZE of tables with so many rows. */
  public static boolean paysToDivideSummary(double rows) {
    return rows >= SUMMARY_ROWS_MIN;
  }
}
