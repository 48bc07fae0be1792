package io.mangonel.state;

import io.mangonel.files.Durable;
import io.mangonel.files.FileProblem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A table in a directory, of one process at a time. A write returns after the log is on disk.
 * Recovery drops a torn last record of the log, which was never answered; any other damage refuses
 * to open.
 */
final class RocksDbTable implements Table {
  private static final int FORMAT = 1;

  /** Addresses of the table's own; no keyspace has code 0. */
  static final byte[] FORMAT_KEY = "\0format".getBytes(StandardCharsets.UTF_8);

  static final byte[] REVISION_KEY = "\0revision".getBytes(StandardCharsets.UTF_8);
  private static final byte[] LEASE_PREFIX = "\0lease/".getBytes(StandardCharsets.UTF_8);

  private final Path directory;
  private final RocksDbDirectory.Opened opened;
  private final WriteOptions durably;
  private final RocksDB db;
  private final Acknowledged acknowledged;
  private final FirstRows firstRows = new FirstRows();
  private long revision;

  private RocksDbTable(Path directory, RocksDbDirectory.Opened opened)
      throws RocksDBException, IOException {
    this.directory = directory;
    this.opened = opened;
    this.db = opened.db();
    this.durably = new WriteOptions().setSync(true);
    checkFormat();
    byte[] stored = db.get(REVISION_KEY);
    revision = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    acknowledged = Acknowledged.open(directory, revision);
  }

  /**
   * @throws StateException when the directory is in use, cannot be written, or is damaged: one line
   *     that names it
   */
  static RocksDbTable open(Path directory) {
    Path absolute = directory.toAbsolutePath().normalize();
    Path nativeLibrary = absolute.resolve("native");
    try {
      if (Files.notExists(absolute)) {
        Durable.forceName(Files.createDirectories(absolute));
      }
      Files.createDirectories(nativeLibrary);
      // Here, not in the temp directory: what a killed process leaves is replaced by the next.
      NativeLibraryLoader.getInstance().loadLibrary(nativeLibrary.toString());
    } catch (IOException e) {
      throw cannotWrite(absolute, e);
    }
    RocksDbDirectory.Opened opened = RocksDbDirectory.open(absolute);
    try {
      return new RocksDbTable(absolute, opened);
    } catch (RocksDBException e) {
      opened.close();
      throw new StateException(
          "cannot open the state directory " + absolute + ": " + e.getMessage(), e);
    } catch (IOException e) {
      opened.close();
      throw cannotWrite(absolute, e);
    } catch (StateException e) {
      opened.close();
      throw e;
    }
  }

  private static StateException cannotWrite(Path directory, IOException e) {
    return new StateException(
        "cannot write the state directory " + directory + ": " + FileProblem.reason(directory, e),
        e);
  }

  private void checkFormat() throws RocksDBException {
    byte[] stored = db.get(FORMAT_KEY);
    if (stored == null) {
      db.put(durably, FORMAT_KEY, ByteBuffer.allocate(Integer.BYTES).putInt(FORMAT).array());
      return;
    }
    int found = ByteBuffer.wrap(stored).getInt();
    if (found > FORMAT) {
      throw new StateException(
          "the state directory %s has format %d; this version reads up to %d"
              .formatted(directory, found, FORMAT));
    }
  }

  @Override
  public @Nullable Row get(Address address) {
    try {
      byte[] stored = db.get(RowCodec.address(address));
      return stored == null ? null : RowCodec.row(stored);
    } catch (RocksDBException e) {
      throw failure("read", e);
    }
  }

  @Override
  public List<StateBackend.Entry> scan(Keyspace keyspace, String prefix, String after, int limit) {
    if (limit == 1 && after.isEmpty() && !prefix.isEmpty()) {
      return firstRows.get(keyspace, prefix, () -> firstRow(keyspace, prefix));
    }
    return entries(keyspace, prefix, after, limit);
  }

  /** The prefix is mostly a key itself, and a get costs a fifth of an iterator. */
  private List<StateBackend.Entry> firstRow(Keyspace keyspace, String prefix) {
    Row itself = get(new Address(keyspace, prefix));
    return itself == null ? entries(keyspace, prefix, "", 1) : List.of(itself.toEntry(prefix));
  }

  private List<StateBackend.Entry> entries(
      Keyspace keyspace, String prefix, String after, int limit) {
    return page(
        keyspace, prefix, after, limit, (key, rows) -> RowCodec.row(rows.value()).toEntry(key));
  }

  @Override
  public List<String> scanKeys(Keyspace keyspace, String prefix, String after, int limit) {
    return page(keyspace, prefix, after, limit, (key, _) -> key);
  }

  private <T> List<T> page(
      Keyspace keyspace,
      String prefix,
      String after,
      int limit,
      BiFunction<String, RocksIterator, T> map) {
    byte[] first = RowCodec.address(keyspace, prefix);
    byte[] previous = RowCodec.address(keyspace, after);
    List<T> page = new ArrayList<>();
    // Without a bound, RocksDB steps over all deleted keys behind the prefix to find a living one.
    try (var end = new Slice(behind(first));
        var bounded = new ReadOptions().setIterateUpperBound(end);
        RocksIterator rows = db.newIterator(bounded)) {
      rows.seek(Arrays.compareUnsigned(first, previous) > 0 ? first : previous);
      for (; rows.isValid(); rows.next()) {
        byte[] key = rows.key();
        if (after.isEmpty() || !Arrays.equals(key, previous)) {
          page.add(map.apply(RowCodec.key(key), rows));
        }
        if (page.size() == limit) {
          break;
        }
      }
      rows.status();
    } catch (RocksDBException e) {
      throw failure("read", e);
    }
    return page;
  }

  /** Returns a key above all that have this prefix, and below all later ones: UTF-8 has no 0xFF. */
  private static byte[] behind(byte[] prefix) {
    byte[] end = Arrays.copyOf(prefix, prefix.length + 1);
    end[prefix.length] = (byte) 0xFF;
    return end;
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public List<LeaseRow> leases() {
    List<LeaseRow> leases = new ArrayList<>();
    try (RocksIterator rows = db.newIterator()) {
      rows.seek(LEASE_PREFIX);
      for (; rows.isValid() && startsWith(rows.key(), LEASE_PREFIX); rows.next()) {
        long id = ByteBuffer.wrap(rows.key()).getLong(LEASE_PREFIX.length);
        leases.add(RowCodec.lease(id, rows.value()));
      }
      rows.status();
    } catch (RocksDBException e) {
      throw failure("read", e);
    }
    return leases;
  }

  @Override
  public void apply(long revision, List<Write> writes) {
    Set<Keyspace> changed = EnumSet.noneOf(Keyspace.class);
    for (Write write : writes) {
      switch (write) {
        case Write.PutRow put -> changed.add(put.address().keyspace());
        case Write.DeleteRow delete -> changed.add(delete.address().keyspace());
        case Write.PutLease _, Write.DeleteLease _ -> {}
      }
    }
    firstRows.write(changed, () -> write(revision, writes));
  }

  private void write(long revision, List<Write> writes) {
    try (WriteBatch batch = new WriteBatch()) {
      for (Write write : writes) {
        add(batch, write);
      }
      batch.put(REVISION_KEY, ByteBuffer.allocate(Long.BYTES).putLong(revision).array());
      db.write(durably, batch);
      acknowledged.set(revision);
    } catch (RocksDBException e) {
      throw failure("write", e);
    } catch (IOException e) {
      throw cannotWrite(directory, e);
    }
    this.revision = revision;
  }

  private static void add(WriteBatch batch, Write write) throws RocksDBException {
    switch (write) {
      case Write.PutRow put -> batch.put(RowCodec.address(put.address()), RowCodec.row(put.row()));
      case Write.DeleteRow delete -> batch.delete(RowCodec.address(delete.address()));
      case Write.PutLease put -> batch.put(leaseKey(put.lease().id()), RowCodec.lease(put.lease()));
      case Write.DeleteLease delete -> batch.delete(leaseKey(delete.leaseId()));
    }
  }

  private static byte[] leaseKey(long id) {
    return ByteBuffer.allocate(LEASE_PREFIX.length + Long.BYTES)
        .put(LEASE_PREFIX)
        .putLong(id)
        .array();
  }

  private StateException failure(String what, RocksDBException e) {
    return new StateException(
        "cannot " + what + " the state directory " + directory + ": " + e.getMessage(), e);
  }

  @Override
  public void close() {
    durably.close();
    opened.close();
    try {
      acknowledged.close();
    } catch (IOException e) {
      throw cannotWrite(directory, e);
    }
  }
}
