package io.mangonel.input;

import io.mangonel.objectstore.ParallelCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;

/**
 * Sparse copies of Parquet objects, which have the footer and the column chunks that were wanted.
 *
 * <p>A hole is never an answer. Every chunk and Bloom filter begins with a Thrift header, which
 * DuckDB refuses if its first byte is zero, and that byte is written after all others.
 */
public final class ParquetCopies {
  /** The first request gets this much of the end. A longer footer takes a second one. */
  private static final int TAIL_BYTES = 32 << 10;

  /** The footer is followed by its length and a magic number. */
  private static final int TRAILER_BYTES = 8;

  /** A gap of this size is always read over. */
  private static final long SMALL_GAP_BYTES = 32 << 10;

  /** Larger gaps up to this size cost less than another request, too ... */
  private static final long GAP_BYTES_MAX = 256 << 10;

  /** ... and are read over while all gaps add no more than this share to the wanted bytes. */
  private static final double GAPS_SHARE_MAX = 0.03;

  private static final long REQUEST_BYTES_MAX = 8 << 20;
  private static final int BUFFER_BYTES = 128 << 10;
  private static final int REQUESTS_PER_FILE = 8;

  /** A small file takes one request, whose time is nearly all waiting. */
  public static final int FILES_AT_ONCE = CopyCache.REQUESTS_MAX;

  private static final int SERVED_MAX = 64;

  /** The heap of a number in a set. */
  private static final int NUMBER_HEAP_BYTES = 56;

  /** The bytes from {@code start} up to, but without, {@code end}. */
  public record Span(long start, long end) {}

  /** What a copy has. It is changed under the lock of its entry. */
  static final class Content {
    /** Everything from here on is there. */
    private long tail;

    private final Set<Long> spanStarts = new HashSet<>();

    /** The digests of recent demands that were met, whose spans need not be looked up again. */
    private final Set<Long> served = ConcurrentHashMap.newKeySet();
  }

  private final Copies copies;
  private final Map<FilePin, CopyCache.Entry> entries = new ConcurrentHashMap<>();

  public ParquetCopies(Copies copies) {
    this.copies = copies;
  }

  /** Returns the paths of copies that have at least their footers. */
  public Map<FilePin, String> withFooters(Collection<FilePin> files) throws IOException {
    Map<FilePin, String> paths = new HashMap<>();
    List<CopyCache.Entry> missing = new ArrayList<>();
    for (FilePin file : files) {
      CopyCache.Entry entry = entry(file);
      if (paths.put(file, entry.path) == null && !entry.filled) {
        missing.add(entry);
      }
    }
    ParallelCalls.each(missing, FILES_AT_ONCE, this::fetchFooter);
    return paths;
  }

  private CopyCache.Entry entry(FilePin file) throws IOException {
    CopyCache.Entry entry = entries.get(file);
    if (entry == null) {
      entry = copies.hold(file, "PARQUET");
      entries.put(file, entry);
    }
    return entry;
  }

  private void fetchFooter(CopyCache.Entry entry) throws IOException {
    Copies.lock(entry);
    try {
      if (!entry.filled) {
        copies.cache.write(() -> downloadFooter(entry));
        entry.filled = true;
      }
    } finally {
      entry.filling.unlock();
    }
  }

  private void downloadFooter(CopyCache.Entry entry) throws IOException {
    Path path = Path.of(entry.path);
    Files.createDirectories(path.resolveSibling(""));
    Files.write(path, new byte[0]);
    long size = entry.pin.bytes();
    long tail = Math.max(0, size - TAIL_BYTES);
    download(entry, List.of(new Span(tail, size)));
    long footer = tail == 0 ? 0 : footerStart(path, size);
    // DuckDB tells the user about a file whose trailer makes no sense.
    if (footer >= 0 && footer < tail) {
      download(entry, List.of(new Span(footer, tail)));
      tail = footer;
    }
    entry.content.tail = tail;
  }

  private static long footerStart(Path path, long size) throws IOException {
    try (var in = new PinnedStream(path, size - TRAILER_BYTES, TRAILER_BYTES)) {
      ByteBuffer trailer = ByteBuffer.wrap(in.readAllBytes()).order(ByteOrder.LITTLE_ENDIAN);
      long length = Integer.toUnsignedLong(trailer.getInt());
      return StandardCharsets.ISO_8859_1.decode(trailer).toString().startsWith("PAR")
          ? size - TRAILER_BYTES - length
          : -1;
    }
  }

  /** Returns whether a copy with a footer is known to have all that {@code demand} stands for. */
  public boolean has(FilePin file, long demand) throws IOException {
    Content content = entry(file).content;
    return content.tail == 0 || content.served.contains(demand);
  }

  /**
   * Adds to a copy that has its footer.
   *
   * @param spans in order; each reaches from the start of a chunk or Bloom filter to that of the
   *     next
   * @param demand a digest by which {@link #has} recognises this request
   */
  public void fetch(FilePin file, List<Span> spans, long demand) throws IOException {
    CopyCache.Entry entry = entry(file);
    Copies.lock(entry);
    try {
      Content content = entry.content;
      List<Span> missing =
          spans.stream()
              .filter(span -> span.start < content.tail && !content.spanStarts.contains(span.start))
              .map(span -> new Span(span.start, Math.min(span.end, content.tail)))
              .toList();
      copies.cache.write(() -> download(entry, missing));
      int numbers = content.spanStarts.size() + content.served.size();
      missing.forEach(span -> content.spanStarts.add(span.start));
      if (content.served.size() >= SERVED_MAX) {
        content.served.clear();
      }
      content.served.add(demand);
      long more = (long) content.spanStarts.size() + content.served.size() - numbers;
      copies.cache.growInHeap(entry, more * NUMBER_HEAP_BYTES);
    } finally {
      entry.filling.unlock();
    }
  }

  private void download(CopyCache.Entry entry, List<Span> spans) throws IOException {
    Map<Long, Byte> firstBytes = new ConcurrentSkipListMap<>(Comparator.reverseOrder());
    try (FileChannel file = FileChannel.open(Path.of(entry.path), StandardOpenOption.WRITE)) {
      ParallelCalls.each(
          requests(spans), REQUESTS_PER_FILE, pieces -> request(entry, pieces, file, firstBytes));
      for (var first : firstBytes.entrySet()) {
        write(file, ByteBuffer.wrap(new byte[] {first.getValue()}), first.getKey());
      }
    }
  }

  /** Cuts large spans into pieces, and groups the pieces that lie close together. */
  static List<List<Span>> requests(List<Span> spans) {
    List<List<Span>> requests = new ArrayList<>();
    long spareBytes =
        (long) (GAPS_SHARE_MAX * spans.stream().mapToLong(span -> span.end - span.start).sum());
    for (Span span : spans) {
      for (long start = span.start; start < span.end; start += REQUEST_BYTES_MAX) {
        var piece = new Span(start, Math.min(span.end, start + REQUEST_BYTES_MAX));
        long gap = requests.isEmpty() ? Long.MAX_VALUE : start - requests.getLast().getLast().end;
        if (gap > Math.clamp(spareBytes, SMALL_GAP_BYTES, GAP_BYTES_MAX)
            || piece.end - requests.getLast().getFirst().start > REQUEST_BYTES_MAX) {
          requests.add(new ArrayList<>());
        } else {
          spareBytes -= gap;
        }
        requests.getLast().add(piece);
      }
    }
    return requests;
  }

  private void request(
      CopyCache.Entry entry, List<Span> pieces, FileChannel file, Map<Long, Byte> firstBytes)
      throws IOException {
    long at = pieces.getFirst().start;
    long length = pieces.getLast().end - at;
    Semaphore turns = copies.cache.requests(entry.pin);
    try {
      turns.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the request was stopped");
    }
    byte[] buffer =
        Objects.requireNonNullElseGet(copies.cache.buffers.poll(), () -> new byte[BUFFER_BYTES]);
    try (InputStream in = copies.open(entry.pin, at, length)) {
      for (Span piece : pieces) {
        copies.cache.grow(entry, piece.end - piece.start);
        while (at < piece.start) {
          at += in.readNBytes(buffer, 0, (int) Math.min(BUFFER_BYTES, piece.start - at));
        }
        while (at < piece.end) {
          // Aligned writes fill whole folios of the page cache, which costs a fifth less.
          int read =
              in.readNBytes(
                  buffer, 0, (int) Math.min(BUFFER_BYTES - at % BUFFER_BYTES, piece.end - at));
          // The first byte's place is left alone: an earlier, stopped fetch may have filled it.
          int held = at == piece.start ? 1 : 0;
          if (held == 1) {
            firstBytes.put(at, buffer[0]);
          }
          write(file, ByteBuffer.wrap(buffer, held, read - held), at);
          at += read;
        }
      }
    } finally {
      copies.cache.buffers.push(buffer);
      turns.release();
    }
  }

  /** Writes what remains of a buffer whose index 0 belongs at that offset. */
  private static void write(FileChannel file, ByteBuffer buffer, long at) throws IOException {
    // Linux lets one thread write to a file at a time, and the others would spin.
    synchronized (file) {
      while (buffer.hasRemaining()) {
        file.write(buffer, at + buffer.position());
      }
    }
  }
}
