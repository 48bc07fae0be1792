package io.mangonel.planner.cost;

/** How the rows of a last sort or of an ordered window reach the tasks that sort them. */
public enum SortWay {
  /** One task sorts all rows. */
  ALONE,

  /** A stage writes the rows. They are sampled, and then shuffled by their ranges. */
  WRITTEN,

  /** The files are scanned for the sample, and again for the shuffle. */
  SHUFFLED,

  /** The files are scanned for the sample. Each task then scans all, and keeps its range. */
  FILTERED
}
