package io.mangonel.planner.table;

import io.mangonel.planner.stage.TableRead.KeyFile;
import io.mangonel.planner.stage.TableRead.KeyScope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Matches delete files with data files without comparing each pair, since a table that takes
 * upserts may have thousands of both. A delete file applies to the older files of its partition, or
 * of all partitions.
 */
final class DeleteScopes {
  private DeleteScopes() {}

  /** Returns the delete files that apply to any of the data files. */
  static List<KeyFile> applying(List<KeyFile> deletes, List<KeyScope> data) {
    Map<Integer, Long> oldest = new HashMap<>();
    for (KeyScope scope : data) {
      oldest.merge(scope.partition(), scope.sequence(), Math::min);
      oldest.merge(KeyScope.EVERYWHERE, scope.sequence(), Math::min);
    }
    return deletes.stream()
        .filter(file ->
            file.scope().sequence() > oldest.getOrDefault(file.scope().partition(), Long.MAX_VALUE))
        .toList();
  }

  /** Returns the test whether any of the delete files applies to a data file. */
  static Predicate<KeyScope> affectedBy(List<KeyFile> deletes) {
    Map<Integer, Long> newest = new HashMap<>();
    deletes.forEach(
        file -> newest.merge(file.scope().partition(), file.scope().sequence(), Math::max));
    return data ->
        data.sequence() < newest.getOrDefault(data.partition(), Long.MIN_VALUE)
            || data.sequence() < newest.getOrDefault(KeyScope.EVERYWHERE, Long.MIN_VALUE);
  }
}
