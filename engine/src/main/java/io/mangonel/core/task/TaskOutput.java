package io.mangonel.core.task;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The output of a successful attempt.
 *
 * @param files finished files, none for an empty output or an inline result
 * @param inline an Arrow IPC stream with the whole result of a root task when it is small (rule
 *     D9); empty otherwise
 * @param spilledBytes the peak of spilled data of all tasks on the executor during the attempt, or
 *     0 if it was not measured
 * @param usage null when it is unknown. It is not stored, so records stay readable by earlier
 *     releases
 */
public record TaskOutput(
    List<OutputFile> files,
    Bytes inline,
    long rows,
    long bytes,
    long spilledBytes,
    @Nullable TaskUsage usage) {
  /** A store takes no larger one. */
  public static final int STORED_BYTES_MAX = 768 << 10;

  /** A list of so many files is most of what a log or a snapshot has of its task. */
  private static final int LONG_LIST_FILES = 16;

  /** Earlier format versions do not record spilled bytes. */
  private static final int SPILLED_SINCE = 4;

  public TaskOutput {
    files = List.copyOf(files);
  }

  /** Makes an output whose usage is unknown. */
  public TaskOutput(
      List<OutputFile> files, Bytes inline, long rows, long bytes, long spilledBytes) {
    this(files, inline, rows, bytes, spilledBytes, null);
  }

  /** Makes an output without a measurement of spilled bytes. */
  public TaskOutput(List<OutputFile> files, Bytes inline, long rows, long bytes) {
    this(files, inline, rows, bytes, 0);
  }

  /** Whether it has files in the exchange. All files of an output are in the same place. */
  public boolean inExchange() {
    return !files.isEmpty() && files.getFirst().inExchange();
  }

  /** Whether it has files that only its executor holds. */
  public boolean onExecutor() {
    return !files.isEmpty() && !inExchange();
  }

  /** Estimates the bytes of its list of files, whose paths are alike. A short list counts as 0. */
  public long listedBytes() {
    return files.size() < LONG_LIST_FILES
        ? 0
        : (long) files.size() * files.getFirst().path().length();
  }

  /** Adds to its usage, if that is known. */
  public TaskOutput alsoUsing(TaskUsage more) {
    return usage == null
        ? this
        : new TaskOutput(files, inline, rows, bytes, spilledBytes, usage.plus(more));
  }

  public TaskOutput withoutInline() {
    return new TaskOutput(files, Bytes.EMPTY, rows, bytes, spilledBytes, usage);
  }

  /** The usage does not count: an output that was stored and read back is the same output. */
  @Override
  public boolean equals(@Nullable Object object) {
    return object instanceof TaskOutput other
        && files.equals(other.files)
        && inline.equals(other.inline)
        && rows == other.rows
        && bytes == other.bytes
        && spilledBytes == other.spilledBytes;
  }

  @Override
  public int hashCode() {
    return Objects.hash(files, inline, rows, bytes, spilledBytes);
  }

  public void write(RecordWriter out) {
    out.list(files, (o, file) -> file.write(o)).bytes(inline).number(rows);
    out.number(bytes).number(spilledBytes);
  }

  public static TaskOutput read(RecordReader in) {
    return new TaskOutput(
        in.list(OutputFile::read),
        in.bytes(),
        in.number(),
        in.number(),
        in.version() >= SPILLED_SINCE ? in.number() : 0);
  }
}
