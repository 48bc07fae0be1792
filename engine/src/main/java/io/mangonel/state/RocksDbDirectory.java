package io.mangonel.state;

import io.mangonel.files.FileProblem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens RocksDB on a directory: whole, or not at all. RocksDB itself takes a missing or shortened
 * log for one that never was longer, and a directory without {@code CURRENT} for a new one. What is
 * refused is left as it was, so that a file that was moved away can be put back.
 */
final class RocksDbDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(RocksDbDirectory.class);

  private static final long WRITE_BUFFER_BYTES = 16 << 20;
  private static final int INFO_LOGS_MAX = 3;

  private static final Pattern LOG_FILE = Pattern.compile("[0-9]+\\.log");
  private static final Pattern ROWS_FILE = Pattern.compile("[0-9]+\\.(sst|blob)");
  private static final Pattern MANIFEST = Pattern.compile("MANIFEST-[0-9]+");

  /** That of a database whose making was interrupted: it has no log yet. */
  private static final String FIRST_MANIFEST = "MANIFEST-000001";

  /** What RocksDB, this class or an operator puts into a directory without rows. */
  private static final Pattern WITHOUT_ROWS =
      Pattern.compile(
          "LOG.*|LOCK|IDENTITY|OPTIONS-.*|MANIFEST-.*|.*\\.dbtmp|native|lost\\+found|\\..*");

  private static final String RESTORE = ". Restore the directory from a backup, or ";
  private static final String USE_WHAT_IS_LEFT =
      RESTORE
          + "put an empty file named "
          + Acknowledged.FILE
          + " there to start with what is left of it: views, sessions and jobs may be missing then";
  private static final String BEGIN_ANEW =
      RESTORE
          + "name a new one: views, sessions and jobs are lost then, the files they read are not";

  private RocksDbDirectory() {}

  /**
   * @param options to be closed after {@code db}
   */
  record Opened(RocksDB db, Options options) {
    void close() {
      db.close();
      options.close();
    }
  }

  /**
   * @throws StateException when the directory is in use, belongs to another program, or lacks
   *     anything that was acknowledged
   */
  static Opened open(Path directory) {
    boolean waived;
    try {
      waived = Acknowledged.isWaived(directory);
      if (hasDatabase(directory, waived)) {
        checkReadable(directory, waived);
        if (waived) {
          LOG.warn("{} opens with what is left of it: views or jobs may be missing", directory);
        } else {
          checkWhole(directory);
        }
      }
    } catch (IOException e) {
      throw new StateException(
          "cannot read the state directory " + directory + ": " + FileProblem.reason(directory, e),
          e);
    }
    Options options = options(waived);
    try {
      return new Opened(RocksDB.open(options, directory.toString()), options);
    } catch (RocksDBException e) {
      options.close();
      throw failure(directory, e, waived);
    }
  }

  /**
   * @param waived whether what is behind a damage of the log is given up
   */
  private static Options options(boolean waived) {
    var properties = new Properties();
    // RocksDB's Java interface has no method for it.
    properties.setProperty("track_and_verify_wals_in_manifest", Boolean.toString(!waived));
    try (DBOptions database = DBOptions.getDBOptionsFromProps(properties);
        ColumnFamilyOptions rows = new ColumnFamilyOptions()) {
      return new Options(database, rows)
          .setCreateIfMissing(true)
          .setWalRecoveryMode(
              waived
                  ? WALRecoveryMode.PointInTimeRecovery
                  : WALRecoveryMode.TolerateCorruptedTailRecords)
          .setParanoidChecks(true)
          .setWriteBufferSize(WRITE_BUFFER_BYTES)
          .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
          .setKeepLogFileNum(INFO_LOGS_MAX);
    }
  }

  /**
   * Whether there is one that RocksDB can look at.
   *
   * @throws StateException when there was one, by the files that are left of it
   */
  private static boolean hasDatabase(Path directory, boolean waived) throws IOException {
    List<String> files = names(directory);
    boolean hasLog = files.stream().anyMatch(LOG_FILE.asMatchPredicate());
    boolean hasRows = files.stream().anyMatch(ROWS_FILE.asMatchPredicate());
    if (files.contains("CURRENT")) {
      String current = current(directory);
      boolean hadLog = MANIFEST.matcher(current).matches() && !current.equals(FIRST_MANIFEST);
      if (hadLog && !hasLog && !waived) {
        throw damaged(directory, "its log, a file like 000004.log, is missing", USE_WHAT_IS_LEFT);
      }
      return true;
    }
    boolean hadManifest =
        files.stream()
            .anyMatch(file -> MANIFEST.matcher(file).matches() && !file.equals(FIRST_MANIFEST));
    if (hasLog || hasRows || hadManifest || Acknowledged.read(directory) > 0) {
      throw damaged(directory, "the file CURRENT is missing", BEGIN_ANEW);
    }
    List<String> others =
        files.stream().filter(WITHOUT_ROWS.asMatchPredicate().negate()).limit(3).toList();
    if (others.isEmpty()) {
      LOG.info("{} had no state: it begins empty", directory);
    } else {
      LOG.warn("{} had no state, but other files such as {}: it begins empty", directory, others);
    }
    return false;
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }

  /** The name of the manifest that counts, or whatever a damaged {@code CURRENT} holds. */
  private static String current(Path directory) throws IOException {
    return Files.readString(directory.resolve("CURRENT"), StandardCharsets.ISO_8859_1).strip();
  }

  /** Keeps RocksDB from the records that it would read for ever. */
  private static void checkReadable(Path directory, boolean waived) throws IOException {
    String current = current(directory);
    for (String name : names(directory)) {
      boolean isLog = LOG_FILE.matcher(name).matches();
      if (!isLog && !name.equals(current)) {
        continue;
      }
      List<Long> records = RocksDbLog.unreadableRecords(directory.resolve(name));
      if (records.isEmpty()) {
        continue;
      }
      if (isLog && waived) {
        RocksDbLog.makeReportable(directory.resolve(name), records);
      } else {
        throw damaged(
            directory,
            name + " has no valid record at byte " + records.getFirst(),
            isLog ? USE_WHAT_IS_LEFT : BEGIN_ANEW);
      }
    }
  }

  /** Reads what there is without a change to it. */
  private static void checkWhole(Path directory) throws IOException {
    // First: a process that has the directory open goes on with it.
    long acknowledged = Acknowledged.read(directory);
    try (Options options = options(false);
        RocksDB db = RocksDB.openReadOnly(options, directory.toString())) {
      if (db.get(RocksDbTable.FORMAT_KEY) == null && hasRows(db)) {
        if (acknowledged > 0) {
          throw damaged(directory, current(directory) + " lacks table files", BEGIN_ANEW);
        }
        throw new StateException(
            "the state directory "
                + directory
                + " holds a RocksDB database of another program: name a new directory");
      }
      byte[] stored = db.get(RocksDbTable.REVISION_KEY);
      long revision = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
      if (acknowledged == revision + 1) {
        LOG.warn("{}: the last commit, {}, is torn and left out", directory, acknowledged);
      } else if (acknowledged > revision) {
        throw damaged(
            directory,
            "its log (*.log) ends with commit "
                + revision
                + ", and "
                + acknowledged
                + " was acknowledged",
            USE_WHAT_IS_LEFT);
      }
    } catch (RocksDBException e) {
      throw failure(directory, e, false);
    }
  }

  private static boolean hasRows(RocksDB db) {
    try (RocksIterator rows = db.newIterator()) {
      rows.seekToFirst();
      return rows.isValid();
    }
  }

  private static StateException damaged(Path directory, String what, String advice) {
    return new StateException("the state directory " + directory + " is damaged: " + what + advice);
  }

  private static StateException failure(Path directory, RocksDBException e, boolean waived) {
    String message = String.valueOf(e.getMessage());
    if (message.contains("lock ") || message.contains("LOCK") || isInUse(directory)) {
      return new StateException(
          "the state directory " + directory + " is in use by another process", e);
    }
    boolean lacksFile = message.contains("No such file");
    boolean corrupt = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
    if (!lacksFile && !corrupt) {
      return new StateException("cannot open the state directory " + directory + ": " + message, e);
    }
    boolean ofLog = !lacksFile && !message.matches("(?s).*(\\.sst|MANIFEST|CURRENT).*");
    StateException damaged =
        damaged(directory, message.strip(), ofLog && !waived ? USE_WHAT_IS_LEFT : BEGIN_ANEW);
    damaged.initCause(e);
    return damaged;
  }

  /** RocksDB tells only who writes; its files come and go under one who reads. */
  private static boolean isInUse(Path directory) {
    try (FileChannel file = FileChannel.open(directory.resolve("LOCK"), StandardOpenOption.WRITE);
        FileLock lock = file.tryLock()) {
      return lock == null;
    } catch (OverlappingFileLockException e) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
