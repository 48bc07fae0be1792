package io.mangonel.scheduler.query;

import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.planner.text.Parameters;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.state.StateLimits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Refuses a statement that is too large to be stored, before any time goes into planning it. */
final class StatementSize {
  private StatementSize() {}

  static Optional<String> refusal(String sql) {
    int bytes = sql.getBytes(StandardCharsets.UTF_8).length;
    if (bytes <= OwnerLimits.REQUEST_BYTES_MAX) {
      return Optional.empty();
    }
    // A definition becomes no job, and only has to fit into a commit.
    StatementHead head = StatementHead.of(sql);
    boolean job = head instanceof StatementHead.Query || head instanceof StatementHead.Copy;
    int bytesMax = job ? OwnerLimits.REQUEST_BYTES_MAX : StateLimits.COMMIT_BYTES_MAX;
    return bytes <= bytesMax ? Optional.empty() : Optional.of(tooLarge(bytesMax, bytes));
  }

  /** Refuses values that no statement could hold, before they are copied to their places. */
  static Optional<String> refusal(Parameters parameters, List<String> values) {
    long length = parameters.insertedLength(values);
    return length <= StateLimits.COMMIT_BYTES_MAX
        ? Optional.empty()
        : Optional.of(tooLarge(OwnerLimits.REQUEST_BYTES_MAX, length));
  }

  /** Returns a statement with its values, or as it was written if they do not fit it. */
  static String boundIfPossible(StatementRequest statement) {
    Parameters parameters = Parameters.of(statement.sql());
    return parameters.count() == statement.values().size()
            && !parameters.isMixed()
            && refusal(parameters, statement.values()).isEmpty()
        ? parameters.bound(statement.values())
        : statement.sql();
  }

  private static String tooLarge(int bytesMax, long bytes) {
    return "the statement is larger than %d bytes (it has %d): read long lists of values from a file"
        .formatted(bytesMax, bytes);
  }
}
