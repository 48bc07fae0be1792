package io.mangonel.planner.text;

import java.util.UUID;
import java.util.regex.Pattern;

/**
 * What users call the databases and schemas that are made for one statement or one task: there is
 * one database for them, named {@code mangonel}.
 */
public final class UserNames {
  /** Before the number of a database that a statement is bound in. */
  public static final String SCOPE_PREFIX = "mangonel_scope_";

  /** Before the number of a database that a task runs in. */
  public static final String TASK_PREFIX = "mangonel_task_";

  /** The schema of what belongs to a session alone. */
  public static final String TEMPORARY_SCHEMA = "mangonel_temporary";

  private static final String DATABASE = "\\b(?:" + SCOPE_PREFIX + "|" + TASK_PREFIX + ")\\d+";

  private static final Pattern TEMPORARY =
      Pattern.compile("(?:" + DATABASE + "\\.)?\\b" + TEMPORARY_SCHEMA + "\\b");

  private static final Pattern PRIVATE = Pattern.compile(DATABASE + "\\b");

  private UserNames() {}

  /**
   * Returns a name for a new database. It cannot be guessed, because a string that names a type
   * reaches every database of the same DuckDB.
   */
  public static String newDatabase(String prefix) {
    return prefix + Long.toUnsignedString(UUID.randomUUID().getLeastSignificantBits());
  }

  /** A message or a name of DuckDB's with the names that users know. */
  public static String in(String text) {
    if (!text.contains("mangonel_")) {
      return text;
    }
    return PRIVATE.matcher(TEMPORARY.matcher(text).replaceAll("temp.main")).replaceAll("mangonel");
  }
}
