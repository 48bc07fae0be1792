package io.mangonel.planner.postgres;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.rights.Grantee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * What the columns of a view depend on.
 *
 * @param fingerprint a hash of the definitions that it may use, and of their owners' rights
 * @param owners those owners
 * @param personal whether its columns may depend on the user or the session
 * @param paths the local files that these definitions name, and the directories of their globs
 * @param remote whether they also name a URL
 */
record ViewBasis(
    Definition view,
    String fingerprint,
    Set<Grantee> owners,
    boolean personal,
    List<Path> paths,
    boolean remote) {
  /** Returns the name by which a query reads the view. */
  String name() {
    return (view.temporary() ? "" : Sql.identifier(view.schema()) + ".")
        + Sql.identifier(view.name());
  }

  /** Returns a hash of the present sizes and modification times of the paths. */
  long stamp() {
    Hasher stamp = Hashing.murmur3_128().newHasher();
    for (Path path : paths) {
      try {
        var file = Files.readAttributes(path, BasicFileAttributes.class);
        stamp.putLong(file.size()).putLong(file.lastModifiedTime().to(TimeUnit.NANOSECONDS));
      } catch (IOException _) {
        stamp.putLong(-1);
      }
    }
    return stamp.hash().asLong();
  }

  /** Whether a named input can change without changing the stamp. */
  boolean changesUnseen() {
    return remote || paths.stream().anyMatch(Files::isDirectory);
  }
}
