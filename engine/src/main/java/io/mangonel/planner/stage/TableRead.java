package io.mangonel.planner.stage;

import io.mangonel.input.FilePin;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How data files become the rows of one snapshot. A task needs no metadata of the table but this.
 *
 * @param title names the snapshot in messages
 * @param identity differs between any two snapshots
 * @param rules by the path of a data file; one that is missing has {@link Rules#NONE}
 * @param positions the files that list deleted rows by data file and position
 * @param vending the catalogue that gives out the credentials for the files, or null
 * @param slices null if the plan names the files
 */
public record TableRead(
    String title,
    String identity,
    List<TableField> fields,
    Map<String, Rules> rules,
    List<KeyFile> positions,
    List<DeletedKeys> keys,
    @Nullable Vending vending,
    @Nullable TableSlices slices) {

  /**
   * What the metadata says of one data file.
   *
   * @param constants its partition values as text, by field id
   * @param location its name in position delete files; empty if none applies
   * @param positions indexes into {@link TableRead#positions} of the files that are for this one
   *     alone
   * @param scope null if no delete files apply
   */
  public record Rules(
      Map<Integer, @Nullable String> constants,
      String location,
      List<Integer> positions,
      @Nullable Bitmap bitmap,
      @Nullable KeyScope scope) {
    public static final Rules NONE = new Rules(new TreeMap<>(), "", List.of(), null, null);

    public boolean deletesRows() {
      return bitmap != null || scope != null;
    }
  }

  /**
   * A deletion vector. Both formats store its length, a magic number, Roaring bitmaps and a
   * checksum.
   *
   * @param file null if it is inline
   * @param inline the magic number and the bitmaps in Base64
   */
  public record Bitmap(@Nullable FilePin file, long offset, int bytes, String inline, long rows) {}

  /**
   * Delete files apply to the data files of their partition that have a lower sequence number.
   *
   * @param partition a number for the partition and its spec, or {@link #EVERYWHERE}
   */
  public record KeyScope(long sequence, int partition) {
    public static final int EVERYWHERE = -1;

    /** The partition of a position delete file that the rules of its only data file name. */
    public static final int NAMED = -2;
  }

  /**
   * The equality delete files with one set of key columns.
   *
   * @param fields the keys, which the table may have dropped. A STRUCT has only the key in it
   */
  public record DeletedKeys(List<TableField> fields, List<KeyFile> files) {}

  /**
   * A delete file. Position deletes apply within their commit, so they have the next sequence
   * number.
   */
  public record KeyFile(FilePin file, KeyScope scope) {}

  /**
   * @param attach the catalogue's ATTACH statement, which holds no secret
   * @param name the table's namespace and name
   * @param scopes the prefixes for which it gave credentials when the plan was made
   */
  public record Vending(String attach, List<String> name, List<String> scopes) {}

  /** Returns the form in which tasks find the rules and delete files themselves. */
  public TableRead bySlices(TableSlices all) {
    return new TableRead(title, identity, fields, Map.of(), List.of(), List.of(), vending, all);
  }

  public Rules rulesOf(FilePin file) {
    return rules.getOrDefault(file.path(), Rules.NONE);
  }

  /** Returns the message for a file of the snapshot that does not exist. */
  public static String expired(String title, String problem) {
    return title + " has expired, or its files were removed: " + problem;
  }
}
