package io.mangonel.scheduler.access;

import io.mangonel.rights.Access;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Plans a statement that a change of rights depends on, and runs nothing.
 *
 * @param planning returns the names of a query's columns, or throws if it is rejected
 */
public record Trial(BiFunction<String, Access, List<String>> planning) {
  List<String> accept(String sql, Access access) {
    return planning.apply(sql, access);
  }
}
