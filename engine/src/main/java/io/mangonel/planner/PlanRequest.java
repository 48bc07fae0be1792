package io.mangonel.planner;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.guard.Permit;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.Access;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A statement and all that its meaning depends on.
 *
 * @param sql one statement
 * @param settings the session's settings: DuckDB's by their names, ours by theirs ({@code
 *     mangonel_join_mode})
 * @param definitions what names mean, in order of creation: schemas, views, macros
 * @param workingDirectory what relative paths are relative to
 * @param executors how many executors are alive, at least 1
 * @param slots their task slots together, at least {@code executors}
 * @param submittedAtMs what {@code now()} is, in milliseconds since 1970
 * @param parted whether an answer may have several parts: every scheduler that may serve it knows
 *     them
 */
public record PlanRequest(
    String sql,
    SortedMap<String, String> settings,
    Definitions definitions,
    String workingDirectory,
    int executors,
    int slots,
    long submittedAtMs,
    boolean parted,
    Access access) {

  /** Makes a request for which no right is checked. */
  public PlanRequest(
      String sql,
      SortedMap<String, String> settings,
      Definitions definitions,
      String workingDirectory,
      int executors,
      int slots,
      long submittedAtMs,
      boolean parted) {
    this(
        sql,
        settings,
        definitions,
        workingDirectory,
        executors,
        slots,
        submittedAtMs,
        parted,
        Access.OPEN);
  }

  /** Returns the request with the definitions that its user gets. */
  PlanRequest restricted(Permit permit, boolean inParts) {
    var marked = new TreeMap<>(settings);
    if (permit.untrusted()) {
      marked.put(SessionSettings.UNTRUSTED, "");
    }
    return new PlanRequest(
        sql,
        marked,
        permit.definitions(),
        workingDirectory,
        executors,
        slots,
        submittedAtMs,
        parted && inParts,
        new Access(access.asker(), access.rights(), access.key(), permit.tableReaders()));
  }

  /** Returns whether the statement gets stages whatever is estimated of it. */
  boolean isDivided() {
    return settings.containsKey(SessionSettings.DIVIDED);
  }

  /** Returns what a task can hold on the smallest executor, and within its user's limit. */
  long taskMemoryBytes() {
    String known = settings.get(SessionSettings.TASK_MEMORY);
    return known == null ? Long.MAX_VALUE : Long.parseLong(known);
  }

  /**
   * Returns the request of a statement with a DuckDB of its own, which gets this much memory, and
   * at most half of its executor's.
   */
  PlanRequest withinMemory(long executorBytes) {
    long bytes = Math.min(taskMemoryBytes() / 2, executorBytes / Math.max(1, slots / executors));
    return withSetting(SessionSettings.TASK_MEMORY, Long.toString(bytes));
  }

  /** Another statement in its place. */
  PlanRequest withSql(String other) {
    return new PlanRequest(
        other,
        settings,
        definitions,
        workingDirectory,
        executors,
        slots,
        submittedAtMs,
        parted,
        access);
  }

  /** Submitted at this moment, with definitions that nobody found by name yet. */
  public PlanRequest(
      String sql,
      SortedMap<String, String> settings,
      List<Definition> definitions,
      String workingDirectory,
      int executors,
      int slots) {
    this(
        sql,
        settings,
        Definitions.of(definitions),
        workingDirectory,
        executors,
        slots,
        System.currentTimeMillis(),
        true);
  }

  /** For another process of the same version. */
  public Bytes encode() {
    RecordWriter out = new RecordWriter().text(sql);
    out.list(settings.entrySet(), (o, one) -> o.text(one.getKey()).text(one.getValue()));
    out.list(
        definitions,
        (o, one) ->
            o.text(one.kind().name())
                .text(one.schema())
                .text(one.name())
                .text(one.createSql())
                .flag(one.temporary()));
    out.text(workingDirectory).number(executors).number(slots).number(submittedAtMs).flag(parted);
    return access.write(out).toBytes();
  }

  /** What {@link #encode} made. */
  public static PlanRequest decode(Bytes encoded) {
    RecordReader in = new RecordReader(encoded);
    String sql = in.text();
    SortedMap<String, String> settings = new TreeMap<>();
    in.list(one -> Map.entry(one.text(), one.text()))
        .forEach(one -> settings.put(one.getKey(), one.getValue()));
    List<Definition> definitions =
        in.list(one ->
            new Definition(
                DefinitionKind.valueOf(one.text()),
                one.text(),
                one.text(),
                one.text(),
                one.flag()));
    var request =
        new PlanRequest(
            sql,
            settings,
            Definitions.of(definitions),
            in.text(),
            in.integer(),
            in.integer(),
            in.number(),
            in.flag(),
            Access.read(in));
    in.end();
    return request;
  }

  public PlanRequest withSetting(String name, String value) {
    var changed = new TreeMap<>(settings);
    changed.put(name, value);
    return new PlanRequest(
        sql,
        changed,
        definitions,
        workingDirectory,
        executors,
        slots,
        submittedAtMs,
        parted,
        access);
  }
}
