package io.mangonel.planner.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.TableRead.KeyFile;
import io.mangonel.planner.stage.TableRead.KeyScope;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DeleteScopesTest {
  private final Random random = new Random(1);

  /** This is the rule of Iceberg's specification for equality deletes. */
  private static boolean applies(KeyFile file, KeyScope data) {
    KeyScope delete = file.scope();
    return delete.sequence() > data.sequence()
        && (delete.partition() == KeyScope.EVERYWHERE || delete.partition() == data.partition());
  }

  private Stream<KeyScope> scopes(int leastPartition) {
    return Stream.generate(() -> new KeyScope(random.nextInt(5), random.nextInt(leastPartition, 3)))
        .limit(random.nextInt(5));
  }

  @Test
  void theMatchesAreThoseOfAllPairs() {
    for (int round = 0; round < 2_000; round++) {
      List<KeyScope> data = scopes(KeyScope.EVERYWHERE).toList();
      List<KeyFile> deletes =
          scopes(KeyScope.NAMED)
              .map(scope -> new KeyFile(new FilePin.Committed("/d", 1, 1), scope))
              .toList();

      assertThat(DeleteScopes.applying(deletes, data))
          .isEqualTo(
              deletes.stream()
                  .filter(file -> data.stream().anyMatch(scope -> applies(file, scope)))
                  .toList());
      for (KeyScope scope : data) {
        assertThat(DeleteScopes.affectedBy(deletes).test(scope))
            .isEqualTo(deletes.stream().anyMatch(file -> applies(file, scope)));
      }
    }
  }
}
