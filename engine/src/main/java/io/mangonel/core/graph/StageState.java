package io.mangonel.core.graph;

/** The state of a stage, which follows from the states of the tasks. */
public enum StageState {
  /** A stage it reads is not complete. */
  UNRESOLVED,
  RESOLVED,
  RUNNING,
  SUCCESSFUL,
  FAILED;

  static StageState of(Stage stage, boolean resolved, boolean jobFailed) {
    if (stage.complete()) {
      return SUCCESSFUL;
    }
    if (jobFailed) {
      return FAILED;
    }
    if (!resolved) {
      return UNRESOLVED;
    }
    return stage.started() ? RUNNING : RESOLVED;
  }
}
