package io.mangonel.planner.guard;

import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.bind.Inspection;
import io.mangonel.planner.bind.TableOpener;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.source.FileListing;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.PathPrefixes;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Privileges;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks the paths of one statement, and collects the secrets that their readers may use for them.
 */
final class FileRights {
  private final Inspection inspection;
  private final Set<String> secrets = new TreeSet<>();
  private final Map<List<String>, List<Privileges>> tableReaders = new HashMap<>();
  private final Set<List<Object>> checked = new HashSet<>();

  FileRights(Inspection inspection) {
    this.inspection = inspection;
  }

  Set<String> secrets() {
    return secrets;
  }

  /** Returns whether DuckDB takes a path for the same file in every process. */
  static boolean isAbsolute(String path) {
    return ObjectUrl.isUrl(path)
        || (path.startsWith("/") && !path.contains("://") && !(path + "/").contains("/../"));
  }

  /**
   * Checks a path or glob, and returns its absolute form. Nothing outside the grants is looked at.
   */
  String require(Privileges user, Privilege privilege, String written, String directory) {
    String path = DataDirectories.resolved(written, directory);
    user.requirePath(privilege, path);
    user.secretFor(path).ifPresent(secret -> secrets.add(secret.name()));
    return path;
  }

  /** Checks a path, and that no symbolic link leads one of its files out of the grants. */
  void requireRead(Privileges reader, String written, String directory) throws SQLException {
    String path =
        require(
            reader, Privilege.READ, inspection.directories().asPattern(written, directory), "/");
    boolean folder = !reader.isAdmin() && FileListing.isDirectory(path);
    if (reader.isAdmin()
        || ObjectUrl.isUrl(path)
        || !(folder || FileFormats.isGlob(path))
        || !checked.add(List.of(reader.self(), path))) {
      return;
    }
    PathPrefixes granted = reader.prefixes(Privilege.READ);
    // A glob that ends in ** would leave out the links to files.
    if (!inspection.glob(folder ? path + "/**/*" : path).stream().allMatch(granted::cover)) {
      throw DeniedException.because(
          "a symbolic link in '"
              + path
              + "' leads out of the paths that "
              + reader.self()
              + " may read");
    }
  }

  /**
   * Refuses a listing that a symbolic link leads out of the data directories, whatever is granted.
   */
  void requireListable(Privileges reader, String path) throws RejectedException, SQLException {
    requireRead(reader, path, "/");
    for (String file : ObjectUrl.isUrl(path) ? List.<String>of() : inspection.glob(path)) {
      inspection.directories().requireInside(Path.of(file));
    }
  }

  /** Checks the directory of an Iceberg or Delta table, without listing it. */
  void requireTable(Privileges reader, String written, String directory) {
    String table = require(reader, Privilege.READ, written, directory);
    require(reader, Privilege.READ, TableOpener.root(table), "/");
    noteTable(List.of(table), reader);
  }

  /**
   * Notes the reader of a table. Only its metadata tells where its files are, so they are checked
   * when it is opened.
   */
  void noteTable(List<String> table, Privileges reader) {
    tableReaders.computeIfAbsent(table, _ -> new ArrayList<>()).add(reader);
    secrets.addAll(reader.secrets());
  }

  Map<List<String>, List<Privileges>> tableReaders() {
    return tableReaders;
  }
}
