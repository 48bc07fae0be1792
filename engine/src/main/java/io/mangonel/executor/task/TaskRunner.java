package io.mangonel.executor.task;

import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.executor.work.WorkDirectory;
import io.mangonel.executor.write.Publisher;
import io.mangonel.executor.write.RefusedException;
import io.mangonel.executor.write.Staging;
import io.mangonel.executor.write.UploadPublisher;
import io.mangonel.executor.write.Uploader;
import io.mangonel.files.FileProblem;
import io.mangonel.files.PathState;
import io.mangonel.input.CopyCache;
import io.mangonel.memory.ProcessMemory;
import io.mangonel.objectstore.ScopedKeys;
import io.mangonel.planner.database.DuckDbError;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskTerms;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.planner.table.TableCache;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.text.Advice;
import io.mangonel.planner.text.UserNames;
import io.mangonel.shuffle.InputLinks;
import io.mangonel.shuffle.ShuffleReader;
import io.mangonel.shuffle.ShuffleReader.LocalInput;
import io.mangonel.shuffle.ShuffleReader.Located;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.OutOfMemoryException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs attempts of tasks on the caller's thread. Many threads may call it at once. */
public final class TaskRunner {
  private static final Logger LOG = LoggerFactory.getLogger(TaskRunner.class);

  private final DuckDbEngine engine;
  private final LimitedEngines engines;
  private final WorkDirectory work;
  private final ShuffleReader reader;
  private final OutputWriter outputs;
  private final OutputUpload upload;
  private final DataDirectories directories;
  private final SharedPaths shared;
  private final CopyCache copies;
  private final DecodedCache decoded;
  private final RepeatedScans repeated;
  private final TableCache tables = new TableCache();
  private final FilterQueries.Means filters;
  private final TaskWatch watch;
  private final long publishMs;
  private final FileThreads files = new FileThreads();
  private final Publications publications = new Publications();
  private final AtomicLong runs = new AtomicLong();

  /**
   * What all rounds of an attempt have in common.
   *
   * @param uploader null unless it writes to an object store
   */
  private record Run(
      TaskAttemptId id,
      List<LocalInput> inputs,
      TaskStop stop,
      @Nullable Uploader uploader,
      List<ScopedKeys> keys) {}

  /**
   * @param dataDirectories absolute: where statements may write
   */
  public TaskRunner(
      DuckDbEngine engine,
      WorkDirectory work,
      ShuffleReader reader,
      BufferAllocator allocator,
      List<Path> dataDirectories,
      TaskLimits limits) {
    this(
        engine,
        work,
        reader,
        allocator,
        new DataDirectories(dataDirectories),
        (_, _) -> List.of(),
        new DecodedCache(engine, work.decoded(), 0, () -> 0),
        limits);
  }

  /**
   * @param directories the directories and object stores that statements may use
   * @param scheduler tells what a scheduler sees at each path, or nothing if none answers
   */
  public TaskRunner(
      DuckDbEngine engine,
      WorkDirectory work,
      ShuffleReader reader,
      BufferAllocator allocator,
      DataDirectories directories,
      BiFunction<TaskAttemptId, List<String>, List<PathState>> scheduler,
      DecodedCache decoded,
      TaskLimits limits) {
    this.decoded = decoded;
    this.directories = directories;
    this.shared = new SharedPaths(directories, scheduler);
    this.engine = engine;
    this.engines = new LimitedEngines(engine);
    this.work = work;
    this.repeated = new RepeatedScans(work.shuffle());
    this.copies = new CopyCache(work.copies(), limits.copiesBytesMax(), directories.stores());
    this.filters = new FilterQueries.Means(engine, engines, copies, tables, decoded);
    this.reader = reader;
    this.outputs = new OutputWriter(work.shuffle(), allocator, limits);
    this.upload = new OutputUpload(reader.exchange(), work.shuffle());
    this.watch =
        new TaskWatch(
            limits.timeoutMs(),
            ProcessMemory.allBytes(),
            new TaskWatch.Means(
                work::memoryBytes, decoded::stopDecoding, engine::returnFreedMemory));
    this.publishMs = limits.publishMs();
  }

  public Publications publications() {
    return publications;
  }

  /**
   * Runs an attempt and returns its outcome. Callers use a platform thread, because DuckDB pins it.
   */
  public TaskOutcome run(TaskLaunch launch, TaskWork task, TaskStop stop) {
    return run(launch, task, stop, Runnable::run);
  }

  /**
   * Runs an attempt, and leaves it to the caller when to tidy up after a success.
   *
   * @param later takes the deletion of the links to its inputs, for which no job should wait
   */
  public TaskOutcome run(TaskLaunch launch, TaskWork task, TaskStop stop, Executor later) {
    var links = new InputLinks(work.inputs(), runs.incrementAndGet());
    TaskOutcome outcome = null;
    if (task.plan().output() instanceof StageOutput.Publish) {
      watch.publishes(stop);
    }
    watch.add(stop);
    try (var _ = directories.stores().using(task.keys())) {
      outcome = upload.after(runWithInputs(launch, task, links, stop), task, stop);
    } catch (IOException failed) {
      outcome = failed(stop.reason().orElse(ofIo(failed, task.plan())));
    } catch (StackOverflowError tooDeep) {
      outcome = failed(new Failure.UserError("the statement nests too deeply to be run"));
    } catch (OutOfMemoryError | OutOfMemoryException refused) {
      // A buffer or a thread was refused. A full heap ends the JVM before it gets here.
      outcome =
          failed(new Failure.ResourceExhausted("Out of Memory Error: " + refused.getMessage()));
    } catch (RuntimeException bug) {
      LOG.error("task {} failed by a bug", launch.id(), bug);
      outcome = failed(new Failure.Io("internal error: " + bug));
    } finally {
      stop.end();
      watch.remove(
          stop,
          outcome instanceof TaskOutcome.Failed(Failure.ResourceExhausted lack)
              && !FailureClassifier.isFullDisk(lack));
    }
    if (!launch.inputs().isEmpty()) {
      // After a failure, the next attempt may need the space.
      Executor deleting = outcome instanceof TaskOutcome.Succeeded ? later : Runnable::run;
      deleting.execute(() -> deleteQuietly(links));
    }
    if (outcome instanceof TaskOutcome.Failed(Failure failure)) {
      removeQuietly(launch.id(), task.plan());
      if (FailureClassifier.isFullDisk(failure)) {
        if (FailureClassifier.cachesMayHelp(failure, task.plan(), work.root())) {
          emptyCaches(); // This makes room for the next attempt.
        }
        return failed(FailureClassifier.placed(failure, work.executor(), work.root()));
      }
    }
    return outcome;
  }

  private TaskOutcome runWithInputs(
      TaskLaunch launch, TaskWork task, InputLinks links, TaskStop stop) throws IOException {
    if (!task.refusal().isEmpty()) {
      boolean publishes = task.plan().output() instanceof StageOutput.Publish;
      return publishes
          ? notPublished(launch, task.refusal())
          : failed(new Failure.UserError(task.refusal()));
    }
    if (task.plan().output() instanceof StageOutput.Publish(WriteTarget target)) {
      return publish(launch, task.plan(), target, stop);
    }
    return switch (located(launch, task, links, stop)) {
      case Located.Failed failed ->
          failed(stop.reason().orElse(FailureClassifier.ofFetch(failed.failure())));
      case Located.Here here -> {
        try (Uploader uploader = uploader(launch.id(), task.plan(), stop)) {
          var run = new Run(launch.id(), here.inputs(), stop, uploader, task.keys());
          yield uploaded(
              TermsCheck.checked(runIfSeen(run, task.plan()), task.plan()), run, task.plan());
        }
      }
    };
  }

  /** Renames the files that the previous stage wrote, and answers with their row count. */
  private TaskOutcome publish(
      TaskLaunch launch, StagePlan plan, WriteTarget target, TaskStop stop) {
    if (!publications.begin(launch.id().job())) {
      return failed(new Failure.Killed("the executor is shutting down"));
    }
    long rows;
    boolean last = true;
    try {
      rows =
          target.inStore()
              ? completeUploads(launch, target, stop)
              : files.call(progress -> publish(launch, target, progress), publishMs, stop);
    } catch (RefusedException refused) {
      String why = String.valueOf(refused.getMessage());
      return refused.leavesTarget()
          ? failed(new Failure.UserError(why))
          : notPublished(launch, why);
    } catch (IOException failed) {
      last = false;
      String why = String.valueOf(failed.getMessage());
      var failure = new Failure.Io("cannot publish the files of " + target.path() + ": " + why);
      return failed(stop.reason().orElse(failure));
    } finally {
      publications.end(launch.id().job(), last);
    }
    StagePlan count =
        new StagePlan(
            plan.id(),
            1,
            List.of(),
            "SELECT CAST(" + rows + " AS BIGINT) AS c0",
            List.of(),
            new StageOutput.Result(),
            true,
            1);
    try {
      var run = new Run(launch.id(), List.of(), stop, null, List.of());
      TaskOutcome outcome = runOnEngine(run, count, FilePlaces.IN_PLACE, outputs, false);
      // A result that was stopped may lack its row.
      return stop.reason().map(TaskRunner::failed).orElse(outcome);
    } catch (IOException failed) {
      return failed(new Failure.Io(String.valueOf(failed.getMessage())));
    }
  }

  private static TaskOutcome notPublished(TaskLaunch launch, String why) {
    boolean halfway = Publisher.mayFollowAnother(launch.id(), launch.inputs());
    return failed(new Failure.UserError(halfway ? why + Failure.PARTLY_PUBLISHED : why));
  }

  private long publish(TaskLaunch launch, WriteTarget target, Runnable progress)
      throws IOException, RefusedException {
    Optional<String> unseen = shared.beforePublishing(launch.id(), target);
    if (unseen.isPresent()) {
      throw new IOException(unseen.get());
    }
    Staging staging = new Staging(target, launch.id().job(), directories.all());
    try {
      return new Publisher(
              launch.id().job(),
              staging,
              work.executor(),
              launch.inputs(),
              progress,
              publications::withdraws)
          .publish(launch.id());
    } catch (IOException failed) {
      throw new IOException(FileProblem.reason(Path.of(target.path()), failed), failed);
    }
  }

  private long completeUploads(TaskLaunch launch, WriteTarget target, TaskStop stop)
      throws IOException, RefusedException {
    directories.stores().keepForCleanup(target.parent());
    stop.waits();
    try {
      return new UploadPublisher(directories.stores(), target, launch.id().job(), launch.inputs())
          .publish(work.shuffle());
    } finally {
      stop.waited();
    }
  }

  private Located located(TaskLaunch launch, TaskWork task, InputLinks links, TaskStop stop) {
    stop.waits();
    try {
      return reader.locate(launch.inputs(), task.peers(), task.copies(), links);
    } finally {
      stop.waited();
    }
  }

  private TaskOutcome runIfSeen(Run run, StagePlan plan) throws IOException {
    Optional<Failure> unseen = shared.beforeListing(run.id, plan);
    if (unseen.isEmpty()
        && plan.output() instanceof StageOutput.Write write
        && !write.target().inStore()) {
      try {
        unseen = shared.beforeWriting(run.id, write.target(), stagedDirectory(run.id, write));
      } catch (RefusedException refused) {
        return failed(FailureClassifier.ofRefusal(refused));
      }
    }
    if (unseen.isPresent()) {
      return failed(run.stop.reason().orElse(unseen.get()));
    }
    TaskOutcome outcome = runExpanded(run, plan);
    return outcome instanceof TaskOutcome.Failed(Failure failure)
        ? failed(shared.after(run.id, failure))
        : outcome;
  }

  private TaskOutcome runExpanded(Run run, StagePlan plan) throws IOException {
    TaskStop stop = run.stop;
    var queries = new FilterQueries(filters, run.id, run.inputs, stop);
    StagePlan narrowed;
    try {
      narrowed =
          filtered(
              new FilteredScans(queries, copies, run.id.partition(), stop), expanded(run, plan));
    } catch (TableException unreadable) {
      return failed(stop.reason().orElse(new Failure.Inaccessible(unreadable.getMessage())));
    } catch (IOException failed) {
      return failed(stop.reason().orElse(FailureClassifier.ofInput(failed)));
    }
    TaskOutcome outcome = runWithNulls(run, narrowed);
    return outcome instanceof TaskOutcome.Succeeded(var output)
        ? new TaskOutcome.Succeeded(output.alsoUsing(queries.usage()))
        : outcome;
  }

  private StagePlan filtered(FilteredScans scans, StagePlan plan) throws IOException {
    try {
      return scans.narrowed(plan);
    } catch (IOException failed) {
      if (!FailureClassifier.isFullDisk(FailureClassifier.ofInput(failed))) {
        throw failed;
      }
      // Without its filters the task would need more room, and not less.
      emptyCaches();
      return scans.narrowed(plan);
    }
  }

  private void emptyCaches() {
    var _ = copies.clear();
    var _ = decoded.clear();
    reader.clearCache();
  }

  private StagePlan expanded(Run run, StagePlan plan) throws IOException {
    if (!plan.readsSlices()) {
      return plan;
    }
    run.stop.waits();
    try {
      return new SlicedScans(directories, tables, run.id.partition()).expand(plan);
    } finally {
      run.stop.waited();
    }
  }

  private TaskOutcome runWithNulls(Run run, StagePlan plan) throws IOException {
    TaskOutcome outcome = runPinned(run, plan, false);
    if (!WrongNullCounts.caused(outcome)) {
      return outcome;
    }
    takeBack(run, plan);
    return runPinned(run, plan, true);
  }

  /** Removes the output of a round that is to be repeated. */
  private void takeBack(Run run, StagePlan plan) throws IOException {
    if (run.uploader != null) {
      run.stop.waits();
      try {
        run.uploader.takeBack();
      } finally {
        run.stop.waited();
      }
    }
    removeQuietly(run.id, plan);
  }

  /**
   * @param nullable whether all columns are written as nullable; see {@link WrongNullCounts}
   */
  private TaskOutcome runPinned(Run run, StagePlan plan, boolean nullable) throws IOException {
    var asker = new TextDemand.Reader(run.id.job(), System.nanoTime(), copies, run.keys);
    try (var reads = new DecodedReads(decoded, plan, asker)) {
      Optional<TaskOutcome> outcome = runRounds(run, plan, reads, nullable);
      return outcome.isPresent()
          ? outcome.get()
          : runRounds(run, plan, reads, nullable).orElseThrow();
    }
  }

  /** Returns empty if text that was taken from decoded tables has to be parsed after all. */
  private Optional<TaskOutcome> runRounds(
      Run run, StagePlan plan, DecodedReads reads, boolean nullable) throws IOException {
    TaskAttemptId id = run.id;
    try (var pinned =
        new PinnedInputs(
            reads.withoutDecodedText(plan, id.partition()), id.partition(), copies, tables)) {
      var key = RepeatedScans.key(plan, id.partition());
      Optional<Failure> failure = pinned.changed();
      Optional<TaskOutput> known =
          key.isPresent() && failure.isEmpty() ? repeated.recall(key.get(), id) : Optional.empty();
      if (known.isPresent()) {
        return Optional.of(new TaskOutcome.Succeeded(known.get()));
      }
      while (failure.isEmpty() && !reads.hasLostText()) {
        long startNs = System.nanoTime();
        TaskOutcome outcome = runPlaced(run, pinned, reads, nullable);
        // A changed input file invalidates a success, and is the likely cause of an error.
        failure = run.stop.reason().or(pinned::changed);
        if (failure.isEmpty() && outcome instanceof TaskOutcome.Succeeded) {
          failure = pinned.cutOff(System.nanoTime() - startNs, run.stop);
        }
        if (failure.isEmpty() && run.stop.result().mustRepeat(outcome)) {
          engine.returnFreedMemory();
        } else if (failure.isEmpty() && !pinned.mustRepeat(outcome, reads)) {
          if (outcome instanceof TaskOutcome.Succeeded(var output)) {
            reads.succeeded();
            if (key.isPresent()) {
              repeated.remember(key.get(), output);
            }
          }
          return Optional.of(outcome);
        }
        if (failure.isEmpty()) {
          takeBack(run, plan);
        }
      }
      if (failure.orElse(null) instanceof Failure.Killed) {
        reads.countParsed();
      }
      return failure.map(TaskRunner::failed);
    }
  }

  private TaskOutcome runPlaced(Run run, PinnedInputs pinned, DecodedReads reads, boolean nullable)
      throws IOException {
    TaskStop stop = run.stop;
    FilePlaces places;
    stop.waits();
    try {
      places = pinned.place(engine, stop, reads::into);
    } catch (TableException unreadable) {
      return failed(new Failure.Inaccessible(unreadable.getMessage()));
    } catch (IOException failed) {
      return failed(FailureClassifier.ofInput(failed));
    } catch (SQLException failed) {
      return failed(classify(DuckDbError.of(failed), pinned.stage(), run.inputs));
    } finally {
      stop.waited();
    }
    return runOnEngine(run, pinned.stage(), places, outputs.counting(reads), nullable);
  }

  private TaskOutcome runOnEngine(
      Run run, StagePlan plan, FilePlaces places, OutputWriter writer, boolean nullable)
      throws IOException {
    try (var loan = engines.borrow(run.id.job(), TaskTerms.of(plan), run.stop)) {
      var query = new TaskQuery(plan, run.id.partition(), run.inputs, places);
      var setup =
          new IdleConnections.Setup(
              query.settings(engine), PreparedLookUps.suits(plan) && query.leavesNothing());
      DuckDbEngine.Session session = loan.engine().connect(setup);
      try (session) {
        TaskOutput output = execute(session, run, query, writer, nullable);
        query.succeededIn(session, run.stop);
        return new TaskOutcome.Succeeded(output);
      } catch (RefusedException refused) {
        return failed(FailureClassifier.ofRefusal(refused));
      } catch (SQLException failed) {
        var error = DuckDbError.of(failed);
        session.replaceIfFatal(error);
        String executed = failed instanceof FailedStatement statement ? statement.sql() : "";
        String told =
            SectionErrors.located(
                ErrorPlace.ofUser(error, executed, plan), places.sections(), copies, run.stop);
        return failed(classify(error, told, run.inputs));
      }
    } catch (SQLException failed) {
      return failed(run.stop.reason().orElse(ofConnecting(failed, plan)));
    }
  }

  /** An instance that gives memory to a user with limits spills, and may meet a full disk. */
  private Failure ofConnecting(SQLException failed, StagePlan plan) {
    Failure failure = classify(DuckDbError.of(failed), plan, List.of());
    return failure instanceof Failure.ResourceExhausted
        ? failure
        : new Failure.Io("cannot connect to DuckDB: " + failure.message());
  }

  private Failure ofIo(IOException failed, StagePlan plan) {
    return classify(DuckDbError.of(failed), plan, List.of());
  }

  private Failure classify(DuckDbError error, StagePlan plan, List<LocalInput> inputs) {
    return classify(error, ErrorPlace.ofUser(error, "", plan), inputs);
  }

  private Failure classify(DuckDbError error, String message, List<LocalInput> inputs) {
    String told = Advice.here(UserNames.in(message));
    Map<String, TaskAttemptId> producers = new TreeMap<>();
    inputs.forEach(input -> producers.put(input.path().toString(), input.producer()));
    return FailureClassifier.classify(
        error, directories.explained(copies.withOriginalNames(told)), producers);
  }

  private TaskOutput execute(
      DuckDbEngine.Session session, Run run, TaskQuery query, OutputWriter writer, boolean nullable)
      throws SQLException, IOException, RefusedException {
    TaskAttemptId id = run.id;
    TaskStop stop = run.stop;
    StagePlan plan = query.plan();
    String rows = query.prepare(session, stop);
    String select = nullable ? WrongNullCounts.nullable(rows) : rows;
    var timing = new WriteTiming(session, plan, query.exchangedRows(), stop);
    try (TaskCatalog _ = TaskCatalog.make(session.connection(), plan, stop)) {
      return switch (plan.output()) {
        case StageOutput.Result _ ->
            writer.writeResult(
                session,
                id,
                TermsCheck.bounded(select, TaskTerms.of(plan)),
                plan.tasks(),
                TaskTerms.of(plan).resultBytes(),
                stop);
        case StageOutput.Write write when write.target().inStore() ->
            writer.writeFiles(
                session.connection(),
                write,
                select,
                uploadDirectory(run, plan, write),
                timing,
                stop);
        case StageOutput.Write write ->
            writer.writeFiles(
                session.connection(), write, select, stagedDirectory(id, write), timing, stop);
        case StageOutput.Publish _ -> throw new IllegalStateException("has no rows: " + id);
        case StageOutput.Shuffle shuffle ->
            writer.writeShuffle(
                session.connection(),
                id,
                new OutputWriter.ShuffleRows(shuffle, select, timing),
                stop);
      };
    }
  }

  /** Makes an empty directory for an attempt's files. */
  private Path stagedDirectory(TaskAttemptId id, StageOutput.Write write)
      throws IOException, RefusedException {
    return new Staging(write.target(), id.job(), directories.all()).create(id, work.shuffle());
  }

  private @Nullable Uploader uploader(TaskAttemptId id, StagePlan plan, TaskStop stop) {
    if (!(plan.output() instanceof StageOutput.Write write && write.target().inStore())) {
      return null;
    }
    directories.stores().keepForCleanup(write.target().parent());
    var uploader = new Uploader(directories.stores(), work.shuffle(), write.target(), id);
    stop.alsoStops(uploader::stop);
    return uploader;
  }

  /** Returns where the statement writes. If it can be, its file is sent while it is written. */
  private Path uploadDirectory(Run run, StagePlan plan, StageOutput.Write write)
      throws IOException, RefusedException {
    Uploader uploader = Objects.requireNonNull(run.uploader);
    Path directory = uploader.createDirectory();
    if (write.takesPipe()) {
      uploader.stream(
          OutputWriter.target(write, directory), failed -> run.stop.stop(ofUpload(failed, plan)));
    }
    return directory;
  }

  private TaskOutcome uploaded(TaskOutcome outcome, Run run, StagePlan plan) {
    if (!(outcome instanceof TaskOutcome.Succeeded(var written)) || run.uploader == null) {
      return outcome;
    }
    TaskStop stop = run.stop;
    stop.waits();
    try {
      TaskOutput sent = run.uploader.upload(written);
      return stop.reason().map(TaskRunner::failed).orElse(new TaskOutcome.Succeeded(sent));
    } catch (RefusedException | IOException failed) {
      return failed(stop.reason().orElse(ofUpload(failed, plan)));
    } finally {
      stop.waited();
    }
  }

  private Failure ofUpload(Exception failed, StagePlan plan) {
    return failed instanceof IOException io
        ? ofIo(io, plan)
        : FailureClassifier.ofRefusal((RefusedException) failed);
  }

  private static TaskOutcome failed(Failure failure) {
    return new TaskOutcome.Failed(failure);
  }

  private void removeQuietly(TaskAttemptId id, StagePlan plan) {
    try {
      if (plan.output() instanceof StageOutput.Write write && !write.target().inStore()) {
        Staging.discard(write.target(), id, work.shuffle());
      }
      work.shuffle().removeAttempt(id);
    } catch (IOException failed) {
      LOG.warn("cannot delete the files of {}: {}", id, failed.getMessage());
    }
  }

  private static void deleteQuietly(InputLinks links) {
    try {
      links.delete();
    } catch (IOException failed) {
      LOG.warn("cannot delete the inputs of a task: {}", failed.getMessage());
    }
  }
}
