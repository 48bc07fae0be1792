package io.mangonel.planner.names;

import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.Tokens;

/**
 * A name of a catalogue or of a session and what it means.
 *
 * @param schema where it is; its own name for a schema
 * @param name as the user wrote it, unquoted; names are the same in any case
 * @param createSql a CREATE statement with absolute paths, without a schema
 * @param temporary whether it belongs to the session alone; it goes before all others
 */
public record Definition(
    DefinitionKind kind, String schema, String name, String createSql, boolean temporary) {
  /** The schema that is always there. */
  public static final String MAIN = "main";

  /** What users call the database that all schemas are in. */
  public static final String DATABASE = "mangonel";

  /**
   * Starts the text of a view or macro whose files are looked at. Older versions wrote no such
   * comment, and skip it.
   */
  private static final String LOOKS = "/* mangonel_file_reading = auto */ ";

  /**
   * Returns the definition that reads its text files as a statement does, and not as DuckDB alone.
   */
  public Definition lookingAtFiles() {
    return Tokens.of(createSql).stream()
            .anyMatch(token -> FileFormats.isText(token.value()) || token.is("QUERY"))
        ? new Definition(kind, schema, name, LOOKS + createSql, temporary)
        : this;
  }

  /** Returns whether this is an Iceberg catalogue. Versions without them see an empty schema. */
  public boolean isAttached() {
    return kind == DefinitionKind.SCHEMA && createSql.startsWith("ATTACH ");
  }

  /** Returns whether it finds names in the session's present schema. */
  public boolean followsUse() {
    return temporary && kind != DefinitionKind.TYPE;
  }

  public boolean looksAtFiles() {
    return createSql.startsWith(LOOKS);
  }

  /** A view in {@link #MAIN} that all sessions share. */
  public static Definition view(String name, String createSql) {
    return new Definition(DefinitionKind.VIEW, MAIN, name, createSql, false);
  }

  /** Whether both are one thing by different spellings. */
  public boolean isNamed(DefinitionKind otherKind, String otherSchema, String otherName) {
    return kind == otherKind
        && schema.equalsIgnoreCase(otherSchema)
        && name.equalsIgnoreCase(otherName);
  }
}
