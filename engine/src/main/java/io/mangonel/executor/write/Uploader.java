package io.mangonel.executor.write;

import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.objectstore.Upload;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.shuffle.DiscardQueue;
import io.mangonel.shuffle.ShuffleDirectory;
import io.mangonel.shuffle.StagedFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends the files of one attempt to an object store, as uploads that stay open (rule T17). */
public final class Uploader implements AutoCloseable {
  /** The store lets about so many parts of one process be under way. */
  private static final int FILES_AT_ONCE = 16;

  /** The metadata entry in which an object names the job that wrote it. */
  static final String JOB = "mangonel-job";

  /** The names of a task's uploads go into its status, which the store holds as one value. */
  private static final long NAMES_BYTES_MAX = 700 << 10;

  /** The room for an upload's id, and for its numbers. */
  private static final long ID_BYTES = 160;

  private final ObjectStores stores;
  private final ShuffleDirectory shuffle;
  private final WriteTarget target;
  private final TaskAttemptId attempt;
  private final Path staged;
  private final Object beginning = new Object();
  private volatile @Nullable PipedParts piped;
  private volatile @Nullable Upload streamed;

  /** Whether the store may have notes or uploads of this attempt. */
  private volatile boolean begun;

  public Uploader(
      ObjectStores stores, ShuffleDirectory shuffle, WriteTarget target, TaskAttemptId attempt) {
    this.stores = stores;
    this.shuffle = shuffle;
    this.target = target;
    this.attempt = attempt;
    this.staged = shuffle.attemptDirectory(attempt).resolve("files");
  }

  /** Makes the directory on the executor's disk into which the statement writes. */
  public Path createDirectory() throws IOException, RefusedException {
    Optional<String> refusal = stores.refusal(target.parent() + "/");
    if (refusal.isPresent()) {
      throw RefusedException.ofAccess("on an executor, " + refusal.get());
    }
    StagedFiles.note(shuffle.createAttempt(attempt), staged);
    return Files.createDirectory(staged);
  }

  private void remember() throws IOException {
    DiscardQueue.note(
        shuffle.jobDirectory(attempt.job()), UploadNotes.prefix(target, attempt.job()));
    DiscardQueue.note(shuffle.attemptDirectory(attempt), UploadNotes.prefix(target, attempt));
  }

  /**
   * Makes a pipe of the one file that the statement is about to write, and sends its parts while
   * they come.
   *
   * @param onFailure is told at once if a part cannot be sent
   */
  public void stream(Path file, Consumer<Exception> onFailure) throws IOException {
    String url =
        new FinalNames(target, attempt.job(), attempt.partition()).next(staged.relativize(file));
    piped =
        new PipedParts(
            file,
            (number, part) -> stores.uploadPart(streamed(url), number, part),
            failed -> onFailure.accept(refusal(failed).map(Exception.class::cast).orElse(failed)));
  }

  /** The first part begins the upload, so a small file has none until the statement has ended. */
  private Upload streamed(String url) throws IOException {
    synchronized (beginning) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("the upload was stopped");
      }
      if (streamed == null) {
        begun = true;
        streamed = begin(List.of(url)).getFirst();
      }
      return streamed;
    }
  }

  private List<Upload> begin(List<String> urls) throws IOException {
    remember();
    return new UploadNotes(stores)
        .begin(UploadNotes.prefix(target, attempt), urls, Map.of(JOB, attempt.job().value()));
  }

  /** Ends the sending of a pipe's parts. Any thread may call it, and it does not wait. */
  public void stop() {
    PipedParts parts = piped;
    if (parts != null) {
      parts.stop();
    }
  }

  /**
   * Aborts what a round has sent, before the attempt writes its rows again. The executor's own
   * clean-up runs in the background, where it would hit the next round.
   */
  public void takeBack() throws IOException {
    // An upload that is stopped while it begins has an id that no later note would find.
    synchronized (beginning) {
      stop();
    }
    close();
    if (begun) {
      Upload sent = streamed;
      if (sent != null) {
        stores.abortUpload(sent);
      }
      new UploadNotes(stores).discard(UploadNotes.prefix(target, attempt), Set.of());
      DiscardQueue.forget(shuffle.attemptDirectory(attempt));
      streamed = null;
      begun = false;
    }
  }

  /** Uploads and deletes the written files, and returns an output that names their uploads. */
  public TaskOutput upload(TaskOutput written) throws IOException, RefusedException {
    try {
      PipedParts parts = piped;
      List<OutputFile> sent = parts == null ? send(written.files()) : finish(parts, written.rows());
      return new TaskOutput(
          sent,
          written.inline(),
          written.rows(),
          sent.stream().mapToLong(OutputFile::bytes).sum(),
          written.spilledBytes(),
          written.usage());
    } catch (IOException failed) {
      Optional<RefusedException> refusal = refusal(failed);
      if (refusal.isPresent()) {
        throw refusal.get();
      }
      throw failed;
    } finally {
      close();
    }
  }

  /** Returns an error for the user, unless another attempt could succeed. */
  private Optional<RefusedException> refusal(IOException failed) {
    return failed instanceof ObjectStoreException store
            && store.kind() != ObjectStoreException.Kind.UNAVAILABLE
        ? Optional.of(
            RefusedException.ofAccess(
                "cannot write '" + target.path() + "': " + failed.getMessage()))
        : Optional.empty();
  }

  private List<OutputFile> finish(PipedParts parts, long rows) throws IOException {
    long bytes = parts.finish();
    return List.of(
        new OutputFile(
            OutputFile.ALL_PARTITIONS,
            UploadNotes.encode(Objects.requireNonNull(streamed)),
            rows,
            bytes,
            OutputFile.NO_CHECKSUM));
  }

  private List<OutputFile> send(List<OutputFile> files) throws IOException, RefusedException {
    var names = new FinalNames(target, attempt.job(), attempt.partition());
    List<String> urls =
        files.stream().map(file -> names.next(staged.relativize(Path.of(file.path())))).toList();
    if (urls.stream()
            .mapToLong(url -> UploadNotes.encode(new Upload(url, "")).length() + ID_BYTES)
            .sum()
        > NAMES_BYTES_MAX) {
      throw RefusedException.ofTooManyFiles(urls.size(), target);
    }
    begun = true;
    List<Upload> uploads = begin(urls);
    return ParallelCalls.map(
        IntStream.range(0, files.size()).boxed().toList(),
        FILES_AT_ONCE,
        i -> send(files.get(i), uploads.get(i)));
  }

  private OutputFile send(OutputFile file, Upload upload) throws IOException {
    stores.uploadParts(upload, Path.of(file.path()));
    Files.delete(Path.of(file.path()));
    return new OutputFile(
        file.partition(), UploadNotes.encode(upload), file.rows(), file.bytes(), file.checksum());
  }

  /** Waits for the end of all requests. The uploads stay open, and are noted for the clean-up. */
  @Override
  public void close() throws IOException {
    try (var _ = piped) {
      piped = null;
    }
    if (begun) {
      // A cancel may have removed the job while this attempt still began uploads.
      remember();
    }
  }
}
