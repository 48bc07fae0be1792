package io.mangonel.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ParallelCallsTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3, 5, 8})
  void allCallsAreMadeWithTheThreadsThatTheSystemGives(int given) throws IOException {
    var left = new AtomicInteger(given);
    ThreadFactory scarce =
        work -> {
          if (left.getAndDecrement() <= 0) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          return new Thread(work);
        };

    assertThat(ParallelCalls.map(List.of(1, 2, 3, 4, 5), 8, scarce, item -> -item))
        .containsExactly(-1, -2, -3, -4, -5);
  }
}
