package io.mangonel.executor.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.upload.Publication;
import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.Relay;
import io.mangonel.objectstore.Relay.Request;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.objectstore.TestBucket;
import io.mangonel.objectstore.Upload;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.planner.stage.WriteTarget.IfExists;
import io.mangonel.shuffle.DiscardQueue;
import io.mangonel.shuffle.ShuffleDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rule T17 on a real store, with lost answers, late attempts and other writers. */
class UploadPublisherTest {
  private final TestBucket bucket = new TestBucket();
  private final Relay relay = bucket.relay();
  private final ObjectStores stores = new ObjectStores(bucket.settings());
  private final UploadNotes notes = new UploadNotes(stores);
  private final WriteTarget file = target("x.csv", false, IfExists.OVERWRITE);
  private final WriteTarget overwritten = target("d", true, IfExists.OVERWRITE);
  private final ShuffleDirectory shuffle;
  private int attempts;

  UploadPublisherTest(@TempDir Path directory) throws IOException, InterruptedException {
    shuffle = ShuffleDirectory.open(directory.resolve("shuffle"));
  }

  @AfterEach
  void close() {
    stores.close();
    bucket.close();
  }

  private WriteTarget target(String key, boolean directory, IfExists ifExists) {
    return new WriteTarget(bucket.url(key), directory, ifExists, "s3://" + bucket.name(), "csv");
  }

  /** Runs a new attempt that writes one file for each content. */
  private InputLocation write(WriteTarget target, String job, String... contents) throws Exception {
    var id = new TaskAttemptId(new JobId(job), 0, 0, 0, 1, new Incarnation("s"), attempts++);
    var uploader = new Uploader(stores, shuffle, target, id);
    Path directory = uploader.createDirectory();
    List<OutputFile> files = new ArrayList<>();
    for (String content : contents) {
      Path written = Files.writeString(directory.resolve("rows" + files.size()), content);
      files.add(
          new OutputFile(
              OutputFile.ALL_PARTITIONS,
              written.toString(),
              1,
              content.length(),
              OutputFile.NO_CHECKSUM));
    }
    return new InputLocation(
        id, new ExecutorId("e"), uploader.upload(new TaskOutput(files, Bytes.EMPTY, 1, 1)).files());
  }

  private long publish(WriteTarget target, InputLocation winner) throws Exception {
    return new UploadPublisher(stores, target, winner.producer().job(), List.of(winner))
        .publish(shuffle);
  }

  private void assertOnly(String... contents) {
    assertThat(bucket.keys()).map(bucket::text).containsExactlyInAnyOrder(contents);
    assertThat(bucket.openUploads()).isEmpty();
  }

  @Test
  void theNextRoundOfAnAttemptInheritsNoPart() throws Exception {
    var id = new TaskAttemptId(new JobId("j"), 0, 0, 0, 1, new Incarnation("s"), 0);
    List<Exception> failures = new CopyOnWriteArrayList<>();
    try (var uploader = new Uploader(stores, shuffle, file, id)) {
      Path pipe = uploader.createDirectory().resolve("rows");
      uploader.stream(pipe, failures::add);
      Files.write(pipe, new byte[17 << 20]);
      await()
          .atMost(Duration.ofSeconds(90))
          .until(() -> relay.requests().stream().filter(Request::sendsPart).count() >= 2);
      uploader.takeBack();
      assertOnly();
      shuffle.removeAttempt(id);

      uploader.stream(uploader.createDirectory().resolve("rows"), failures::add);
      Files.writeString(pipe, "second");
      TaskOutput sent = uploader.upload(new TaskOutput(List.of(), Bytes.EMPTY, 1, 0));
      assertThat(publish(file, new InputLocation(id, new ExecutorId("e"), sent.files()))).isOne();
    }
    assertOnly("second");
    assertThat(failures).isEmpty();
  }

  @Test
  void aStoresTenThousandPartsHoldTerabytesAndNoneIsTooLarge() {
    assertThat(IntStream.rangeClosed(1, 10_000).mapToLong(PipedParts::partBytes).sum())
        .isGreaterThan(5L << 40);
    assertThat(PipedParts.partBytes(10_000)).isLessThanOrEqualTo(5L << 30);
  }

  @Test
  void lostAnswersAndLosersLeaveOnlyTheWinner() throws Exception {
    write(file, "j", "loser");
    relay.disturb(1, Request::beginsUpload, new Relay.Cut(0));
    InputLocation winner = write(file, "j", "winner");
    assertThat(bucket.openUploads()).hasSize(3);
    List<StoredObject> visible = new ArrayList<>();
    stores.list(bucket.url(""), true, visible::add);
    assertThat(visible).isEmpty();

    var lost = relay.disturb(1, Request::completesUpload, new Relay.Cut(0));
    assertThat(publish(file, winner)).isOne();
    assertThat(lost).hasValue(1);
    assertThat(publish(file, winner)).isOne();
    assertOnly("winner");
  }

  @Test
  void connectionsThatEndDuringCompletionsCostNoRows() throws Exception {
    bucket.put("d/old.csv", "old");
    String[] rows = IntStream.range(0, 80).mapToObj(Integer::toString).toArray(String[]::new);
    InputLocation winner = write(overwritten, "j", rows);
    // The moments span those at which a fast or a slow MinIO is halfway through a completion.
    List<AtomicInteger> hits = new ArrayList<>();
    for (int i = 1; i < rows.length; i++) {
      String name = "-" + i + ".csv?";
      hits.add(
          relay.disturb(
              1,
              request -> request.completesUpload() && request.target().contains(name),
              new Relay.Leave(3L * i * i)));
    }

    assertThat(publish(overwritten, winner)).isEqualTo(rows.length);
    assertThat(hits).allMatch(hit -> hit.get() == 1);
    assertOnly(rows);
  }

  @Test
  void aCompletionThatMeetsAnotherIsSettledByLookingAgain() throws Exception {
    InputLocation winner = write(file, "j", "a");
    relay.disturb(1, Request::completesUpload, new Relay.Refuse(400, "InvalidPart"));

    assertThat(publish(file, winner)).isOne();
    assertOnly("a");
  }

  @Test
  void anUploadWithoutItsPartsIsGivenTimeToBecomeAnObject(@TempDir Path directory)
      throws Exception {
    InputLocation winner = write(file, "j", "a");
    Upload upload = UploadNotes.decode(winner.files().getFirst().path());
    stores.uploadPart(upload, 1, Files.createFile(directory.resolve("empty")));
    var looks =
        relay.disturb(
            100,
            request -> request.method().equals("HEAD") && request.target().endsWith("/x.csv"),
            new Relay.Hold(new CountDownLatch(0)));
    var published = new FutureTask<>(() -> publish(file, winner));
    Thread.startVirtualThread(published);
    await().atMost(Duration.ofMinutes(1)).until(() -> looks.get() > 2 || published.isDone());

    Path part = Files.writeString(directory.resolve("part"), "a");
    stores.completeUpload(upload, stores.uploadParts(upload, part));

    assertThat(published.get()).isOne();
    assertOnly("a");
  }

  @Test
  void anotherWritersObjectIsReportedAndStays() throws Exception {
    InputLocation first = write(file, "j", "first");
    publish(file, first);
    publish(file, write(file, "k", "second"));
    assertThatThrownBy(() -> publish(file, first))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll(file.path(), "another writer");
    assertThat(bucket.text("x.csv")).isEqualTo("second");
  }

  @Test
  void anAbortedUploadFailsTheJobBeforeAnythingChanges() throws Exception {
    bucket.put("d/old.csv", "old");
    InputLocation winner = write(overwritten, "j", "a", "b");
    stores.abortUpload(UploadNotes.decode(winner.files().getLast().path()));
    assertThatThrownBy(() -> publish(overwritten, winner))
        .hasMessageContainingAll("j-00000-1.csv", "aborted");
    shuffle.removeJob(new JobId("j"));
    try (var cleaner =
        new UploadCleaner(ShuffleDirectory.open(shuffle.root()).discarded(), stores)) {
      cleaner.start();
      await().atMost(Duration.ofMinutes(1)).until(() -> shuffle.discarded().entries().isEmpty());
    }
    assertOnly("old");
  }

  @Test
  void aStoreThatIsAwayKeepsNoOtherFromItsCleaning() throws Exception {
    var queue = ShuffleDirectory.open(shuffle.root()).discarded();
    for (int i = 0; i < 20; i++) {
      Path job = shuffle.jobDirectory(new JobId("j" + i));
      DiscardQueue.note(
          job, (i % 2 == 0 ? "s3://away/" : bucket.url("")) + ".mangonel-j" + i + "/");
      queue.add(job);
    }
    relay.disturb(
        1_000, request -> request.target().startsWith("/away"), new Relay.Refuse(503, "SlowDown"));
    var both =
        new StoreSettings(
            List.of(bucket.url(""), "s3://away/"),
            relay.endpoint(),
            bucket.settings().region(),
            null,
            null,
            TestBucket.KEYS,
            new StoreSettings.Patience(500, 15_000));
    try (var impatient = new ObjectStores(both);
        var cleaner = new UploadCleaner(queue, impatient)) {
      cleaner.start();
      await().atMost(Duration.ofSeconds(50)).until(() -> queue.entries().size() == 10);
    }
  }

  @Test
  void objectsThatCameAfterPlanningAreRefusedToo() throws Exception {
    WriteTarget fresh = target("d", true, IfExists.REFUSE);
    InputLocation winner = write(fresh, "j", "a");
    bucket.put("d/other.csv", "other");
    assertThatThrownBy(() -> publish(fresh, winner)).hasMessageContaining("not empty");
  }

  @Test
  void aLateAttemptDeletesNothingThatCameAfterItsJob() throws Exception {
    bucket.put("d/x.csv", "old");
    InputLocation winner = write(overwritten, "j", "a");
    var wake = new CountDownLatch(1);
    var held =
        relay.disturb(1, request -> request.target().endsWith("d/x.csv"), new Relay.Hold(wake));
    var late = new FutureTask<>(() -> publish(overwritten, winner));
    Thread.startVirtualThread(late);
    await().atMost(Duration.ofMinutes(1)).until(() -> held.get() == 1);
    publish(overwritten, winner);
    bucket.put("d/x.csv", "later");
    wake.countDown();
    assertThat(late.get()).isOne();
    publish(overwritten, winner);
    assertOnly("a", "later");

    InputLocation empty = write(overwritten, "k");
    publish(overwritten, empty);
    bucket.put("d/y.csv", "last");
    publish(overwritten, empty);
    assertOnly("last");
  }

  @Test
  void cleaningUpSparesOtherUploadsOfTheSameObject() throws Exception {
    relay.disturb(1, Request::beginsUpload, new Relay.Cut(0));
    InputLocation winner = write(file, "j", "a");
    List<Upload> others =
        notes.begin(
            UploadNotes.prefix(file, new JobId("k")) + "attempt/", List.of(file.path()), Map.of());
    publish(file, winner);
    assertThat(stores.parts(others.getFirst())).isPresent();
  }

  @Test
  void theSweepAbortsOnlyOldUploadsOfJobsThatDoNotPublish() throws Exception {
    write(file, "dead", "dead");
    InputLocation winner = write(file, "j", "a");
    relay.disturb(1, Request::completesUpload, new Relay.Refuse(403, "AccessDenied"));
    assertThatThrownBy(() -> publish(file, winner)).hasMessageContaining("s3:PutObject");
    String sweeper = UploadNotes.prefix(file, new JobId("k"));
    notes.sweep(sweeper, Publication.ABANDONED_MS / 2);
    assertThat(bucket.openUploads()).hasSize(2);
    notes.sweep(sweeper, Publication.ABANDONED_MS);
    publish(file, winner);
    assertOnly("a");
  }

  @Test
  void uploadsThatReplaceDeletedObjectsOutliveAFailedJob() throws Exception {
    bucket.put("d/old.csv", "old");
    InputLocation winner = write(overwritten, "j", "new");
    relay.disturb(1, Request::completesUpload, new Relay.Refuse(403, "AccessDenied"));
    assertThatThrownBy(() -> publish(overwritten, winner)).isInstanceOf(ObjectStoreException.class);

    notes.discard(UploadNotes.prefix(overwritten, winner.producer()), Set.of());
    notes.abandon(UploadNotes.prefix(overwritten, new JobId("j")));

    assertThat(publish(overwritten, winner)).isOne();
    assertOnly("new");
  }

  @Test
  void aLateAttemptDeletesNothingForUploadsThatWereAbortedMeanwhile() throws Exception {
    bucket.put("d/old.csv", "old");
    InputLocation winner = write(overwritten, "j", "new");
    var wake = new CountDownLatch(1);
    var held =
        relay.disturb(
            Integer.MAX_VALUE,
            request -> request.method().equals("PUT") && request.target().endsWith("/winners"),
            new Relay.Hold(wake));
    var late = runUntilHeld(held::get, () -> publish(overwritten, winner));
    notes.abandon(UploadNotes.prefix(overwritten, new JobId("j")));
    wake.countDown();

    assertThatThrownBy(late::get).hasMessageContaining("is missing");
    assertThat(bucket.text("d/old.csv")).isEqualTo("old");
  }

  @Test
  void anAttemptInTheMidstOfTheCleanUpDeletesNothing() throws Exception {
    bucket.put("d/old.csv", "old");
    InputLocation winner = write(overwritten, "j", "new");
    var wake = new CountDownLatch(1);
    var held =
        relay.disturb(
            1,
            request -> request.method().equals("DELETE") && request.target().contains("uploadId"),
            new Relay.Hold(wake));
    var cleaning =
        runUntilHeld(
            held::get,
            () -> {
              notes.abandon(UploadNotes.prefix(overwritten, new JobId("j")));
              return true;
            });

    try {
      assertThatThrownBy(() -> publish(overwritten, winner)).hasMessageContaining("has ended");
    } finally {
      wake.countDown();
    }
    cleaning.get();
    assertThat(bucket.text("d/old.csv")).isEqualTo("old");
    assertThat(bucket.keys()).noneMatch(key -> key.endsWith("/ended"));
  }

  @Test
  void aFullStoreHasItsUploadsAborted() throws Exception {
    InputLocation winner = write(overwritten, "j", "new");
    relay.disturb(
        1_000,
        request -> request.target().endsWith("/ended"),
        new Relay.Refuse(507, "StorageFull"));

    notes.abandon(UploadNotes.prefix(overwritten, new JobId("j")));

    assertThat(bucket.keys()).isEmpty();
    assertThatThrownBy(() -> publish(overwritten, winner)).hasMessageContaining("is missing");
  }

  @Test
  void aLateAttemptOfAFailedJobLeavesTheNextJobsObjects() throws Exception {
    bucket.put("d/old.csv", "old");
    InputLocation winner = write(overwritten, "j", "failed");
    relay.disturb(1, Request::completesUpload, new Relay.Refuse(403, "AccessDenied"));
    assertThatThrownBy(() -> publish(overwritten, winner)).isInstanceOf(ObjectStoreException.class);
    notes.abandon(UploadNotes.prefix(overwritten, new JobId("j")));
    publish(overwritten, write(overwritten, "k", "again"));

    assertThatThrownBy(() -> publish(overwritten, winner)).hasMessageContaining("has ended");
    assertThat(bucket.keys())
        .filteredOn(key -> key.startsWith("d/"))
        .map(bucket::text)
        .containsExactly("again");
  }

  @Test
  void tooManyObjectsAreRefusedBeforeAnyIsSent() {
    assertThatThrownBy(
            () -> write(overwritten, "j", Collections.nCopies(5_000, "x").toArray(String[]::new)))
        .hasMessageContaining("partition by fewer values");
    assertThat(relay.requests()).isEmpty();
  }

  /** Starts work on a thread of its own, and returns when the relay holds a request. */
  private static <T> FutureTask<T> runUntilHeld(IntSupplier held, Callable<T> work) {
    var task = new FutureTask<>(work);
    Thread.startVirtualThread(task);
    await().atMost(Duration.ofMinutes(1)).until(() -> held.getAsInt() > 0);
    return task;
  }
}
