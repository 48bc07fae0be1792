package io.mangonel.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mangonel.identity.Identity;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends one JSON line for each event to a file. The file is opened for each line, so it can be
 * rotated by renaming it. It is thread-safe.
 */
public final class AuditLog {
  public static final AuditLog OFF = new AuditLog(null);

  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

  private final @Nullable Path file;

  /** Whether a full disk or a crash may have left part of a line at the file's end. */
  private boolean mayBeTorn = true;

  private AuditLog(@Nullable Path file) {
    this.file = file;
  }

  /** Opens the log, and throws if the file cannot be written. */
  public static AuditLog open(Path file) throws IOException {
    Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
    append(file, "");
    return new AuditLog(file);
  }

  public boolean isOn() {
    return file != null;
  }

  /** Writes an event. {@code details} adds its fields, and runs only if the log is on. */
  public void write(String event, Identity who, Consumer<ObjectNode> details) {
    if (file == null) {
      return;
    }
    ObjectNode line = JsonNodeFactory.instance.objectNode();
    line.put("time", Instant.now().truncatedTo(ChronoUnit.MILLIS).toString()).put("event", event);
    putIfKnown(line, "user", who.name());
    putIfKnown(line, "address", who.address());
    putIfKnown(line, "program", who.program());
    details.accept(line);
    String text = line + "\n";
    try {
      synchronized (this) {
        String whole = mayBeTorn && endsWithinLine(file) ? "\n" + text : text;
        mayBeTorn = true;
        append(file, whole);
        mayBeTorn = false;
      }
    } catch (IOException e) {
      LOG.error("cannot write to the audit log ({}): {}", e.getMessage(), line);
    }
  }

  /** Records that a user was denied something. */
  public void refusal(Identity who, String reason) {
    write("refusal", who, line -> line.put("reason", reason));
  }

  private static void putIfKnown(ObjectNode line, String field, String value) {
    if (!value.isEmpty()) {
      line.put(field, value);
    }
  }

  private static boolean endsWithinLine(Path file) {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (var in = new RandomAccessFile(file.toFile(), "r")) {
      in.seek(Math.max(0, in.length() - 1));
      int last = in.read();
      return last >= 0 && last != '\n';
    } catch (IOException _) {
      return false; // The log may be writable without being readable.
    }
  }

  private static void append(Path file, String text) throws IOException {
    if (!Files.exists(file)) {
      Files.newByteChannel(
              file,
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
          .close();
    }
    // A channel would drop the line if the thread is interrupted.
    try (var out = new FileOutputStream(file.toFile(), true)) {
      out.write(text.getBytes(UTF_8));
    }
  }
}
