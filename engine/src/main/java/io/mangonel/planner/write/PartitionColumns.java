package io.mangonel.planner.write;

import com.google.common.base.Ascii;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;

/** Finds the columns of {@code PARTITION_BY} among those of a statement. */
public final class PartitionColumns {
  private PartitionColumns() {}

  /** Returns their positions, or none unless the option is a plain list of names. */
  public static List<Integer> of(StageOutput root) {
    if (!(root instanceof StageOutput.Write write)) {
      return List.of();
    }
    List<String> names = write.columns().stream().map(Ascii::toLowerCase).toList();
    List<Integer> positions =
        Tokens.of(write.partitionBy()).stream()
            .filter(token -> !token.isSymbol(','))
            .map(token -> position(token, names))
            .toList();
    return positions.contains(-1) ? List.of() : positions;
  }

  private static int position(Token token, List<String> names) {
    return token.isName() ? names.indexOf(Ascii.toLowerCase(token.value())) : -1;
  }
}
