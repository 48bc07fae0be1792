package io.mangonel.executor.task;

import java.util.Set;

/** A request for a decoded table. */
sealed interface DecodingOrder permits DecodingDemand.Order, TextDemand.Order {
  /** The table replaces one with the same key. */
  DecodedKey key();

  /** Returns the columns that tasks have read. */
  Set<String> read();

  /** Returns the room in the cache without which no table is begun. */
  long expectedBytes();
}
