package io.mangonel.planner.table;

import com.google.common.base.Throwables;
import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.rights.DeniedException;
import java.io.FileNotFoundException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/**
 * A table cannot be read. It is unchecked, because it passes through the libraries of the formats.
 */
public final class TableException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public TableException(String message) {
    super(message);
  }

  public static TableException unsupported(String table, String feature) {
    return new TableException(table + " has " + feature + ", which Mangonel cannot read");
  }

  /** Returns the error for users that stands for a failure to read a table's metadata or files. */
  public static TableException of(String title, Exception failed) {
    for (Throwable cause : Throwables.getCausalChain(failed)) {
      if (cause instanceof TableException known) {
        return known;
      }
      if (cause instanceof DeniedException denied) {
        return new TableException(denied.text());
      }
      if (isMissing(cause)) {
        return new TableException(TableRead.expired(title, String.valueOf(cause.getMessage())));
      }
    }
    String message = Objects.requireNonNullElse(failed.getMessage(), failed.toString());
    String root = Objects.requireNonNullElse(Throwables.getRootCause(failed).getMessage(), "");
    var error =
        new TableException(
            title + " cannot be read: " + message + (message.contains(root) ? "" : ": " + root));
    error.initCause(failed);
    return error;
  }

  public static boolean isMissing(Throwable failed) {
    return failed instanceof NoSuchFileException
        || failed instanceof FileNotFoundException
        || (failed instanceof ObjectStoreException store
            && store.kind() == ObjectStoreException.Kind.MISSING);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
