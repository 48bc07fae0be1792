package io.mangonel.executor.task;

import io.mangonel.core.task.OutputFile;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.SecondScans;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.stage.TaskSql.LocalFile;
import io.mangonel.planner.stage.TaskTerms;
import io.mangonel.shuffle.ShuffleReader.LocalInput;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One task's query over inputs that are all on this machine, and what its connection needs. */
record TaskQuery(StagePlan plan, int task, List<LocalInput> inputs, FilePlaces places) {
  /** Returns the statements that change the connection. */
  List<String> settings(DuckDbEngine engine) {
    List<String> wanted = new ArrayList<>(plan.prelude());
    if (SecondScans.areWasted(plan, exchangedRows())) {
      wanted.add(SecondScans.NONE);
    }
    return engine.withoutGiven(wanted).stream()
        .filter(prelude -> !TaskTerms.areIn(prelude))
        .map(SecondScans::statementFor)
        .toList();
  }

  /** Gives a connection its settings, masks and views, and returns the SELECT for it. */
  String prepare(DuckDbEngine.Session session, TaskStop stop) throws SQLException {
    for (String setting : session.missingSettings()) {
      stop.execute(session.connection(), setting);
    }
    Map<Integer, List<LocalFile>> exchanged = new HashMap<>();
    for (LocalInput input : inputs) {
      exchanged
          .computeIfAbsent(input.producer().stage(), _ -> new ArrayList<>())
          .add(
              new LocalFile(
                  input.path().toString(),
                  input.file().partition() == OutputFile.ALL_PARTITIONS,
                  input.file().rows()));
    }
    new PlanningConnection(session.connection()).setBits(places.masks());
    for (String view : places.views(plan)) {
      stop.execute(session.connection(), view);
    }
    FilePlaces hinted = new UnevenFiles(session.connection(), plan, places, stop).hinted();
    return TaskSql.select(plan, task, exchanged, hinted);
  }

  boolean leavesNothing() {
    return Traces.areNone(plan, places);
  }

  /** Lets another task have the connection, if the query has left nothing on it. */
  void succeededIn(DuckDbEngine.Session session, TaskStop stop) {
    session.markSucceeded();
    if (stop.reason().isEmpty() && leavesNothing() && stop.result().leavesConnection()) {
      session.markUnchanged();
    }
  }

  long exchangedRows() {
    return inputs.stream().mapToLong(input -> input.file().rows()).sum();
  }
}
