package io.mangonel.planner.text;

/** What a transaction statement asks for, whichever synonym it uses. */
public enum TransactionStep {
  BEGIN,
  BEGIN_READ_ONLY,
  COMMIT,
  ROLLBACK
}
