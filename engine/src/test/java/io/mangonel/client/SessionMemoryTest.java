package io.mangonel.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SessionMemoryTest {
  private final SessionMemory memory = new SessionMemory();

  private List<String> repeated() {
    memory.lost();
    List<String> statements = new ArrayList<>();
    while (memory.isLost()) {
      statements.add(memory.toRepeat().orElseThrow().statement());
      memory.repeated();
    }
    return statements;
  }

  @Test
  void aLoopLeavesOnlyItsLastRound() {
    for (int i = 0; i < 20_000; i++) {
      memory.ran("SET VARIABLE n = next()", Optional.of(Integer.toString(i)));
      memory.ran("CREATE OR REPLACE TEMP VIEW v AS SELECT " + i, Optional.empty());
    }
    assertThat(memory.giveUpIfIncomplete()).isFalse();
    assertThat(repeated())
        .containsExactly(
            "SET VARIABLE \"n\" = 19999", "CREATE OR REPLACE TEMP VIEW v AS SELECT 19999");
  }

  @Test
  void expressionsWhoseValuesAreNotToldKeepWhatTheyMayRead() {
    List<String> statements =
        List.of("SET VARIABLE a = 1", "SET VARIABLE b = getvariable('a')", "SET VARIABLE a = 2");
    statements.forEach(statement -> memory.ran(statement, Optional.empty()));
    assertThat(repeated()).isEqualTo(statements);
  }

  @Test
  void aTableMacroGoesWithDropMacroOnceNoOtherHasItsName() {
    memory.ran("CREATE TEMP MACRO m() AS TABLE SELECT 1", Optional.empty());
    memory.ran("CREATE TEMP MACRO m() AS 1", Optional.empty());
    memory.ran("DROP MACRO m", Optional.empty());
    assertThat(repeated())
        .endsWith("CREATE TEMP MACRO m() AS 1", "DROP MACRO IF EXISTS temp.\"m\"");
    memory.ran("DROP MACRO temp.main.m", Optional.empty());
    assertThat(repeated()).last().isEqualTo("DROP MACRO TABLE IF EXISTS temp.\"m\"");
  }

  @Test
  void aSessionWithTooManyChangesIsNotSetUpInPart() {
    for (int i = 0; i <= 10_000; i++) {
      memory.ran("SET VARIABLE n = getvariable('n') + 1", Optional.empty());
    }
    memory.lost();
    assertThat(memory.giveUpIfIncomplete()).isTrue();
    assertThat(memory.toRepeat()).isEmpty();
  }
}
