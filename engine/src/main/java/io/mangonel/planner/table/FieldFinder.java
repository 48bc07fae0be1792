package io.mangonel.planner.table;

import io.mangonel.planner.stage.TableField;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds a table's fields among the stored ones of a file or a struct. It indexes each list once,
 * because thousands of fields may be looked up for each file. It is not thread-safe.
 */
final class FieldFinder {
  private final IdentityHashMap<List<StoredField>, Index> indexes = new IdentityHashMap<>();

  /** The positions of stored fields. */
  private record Index(
      Map<Integer, Integer> ids,
      Map<String, Integer> names,
      Map<String, Integer> namesWithoutIds,
      Map<String, Integer> namesInAnyCase) {
    static Index of(List<StoredField> stored) {
      var index =
          new Index(
              new HashMap<>(),
              new HashMap<>(),
              new HashMap<>(),
              new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
      for (int i = 0; i < stored.size(); i++) {
        StoredField field = stored.get(i);
        if (field.id() == null) {
          index.namesWithoutIds.put(field.name(), i);
        } else {
          index.ids.putIfAbsent(field.id(), i);
        }
        index.names.put(field.name(), i);
        index.namesInAnyCase.putIfAbsent(field.name(), i);
      }
      return index;
    }
  }

  /** Returns the position of the first stored field with this field's id, or -1. */
  int byId(TableField field, List<StoredField> stored) {
    return indexes.computeIfAbsent(stored, Index::of).ids.getOrDefault(field.id(), -1);
  }

  /**
   * Returns the position of the last stored field with one of this field's names, or -1. Names
   * count only if one side has no id. A field without an id also takes the first that differs in
   * case alone.
   */
  int byName(TableField field, List<StoredField> stored) {
    Index index = indexes.computeIfAbsent(stored, Index::of);
    Map<String, Integer> names = field.id() < 0 ? index.names : index.namesWithoutIds;
    int exact =
        field.storedNames().stream()
            .mapToInt(name -> names.getOrDefault(name, -1))
            .max()
            .orElse(-1);
    if (exact >= 0 || field.id() >= 0) {
      return exact;
    }
    return field.storedNames().stream()
        .mapToInt(name -> index.namesInAnyCase.getOrDefault(name, -1))
        .filter(position -> position >= 0)
        .min()
        .orElse(-1);
  }
}
