package io.mangonel.planner.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LruCacheTest {
  @ParameterizedTest
  @CsvSource({"16, 2001, 2000", "65536, 100, 64", "5000000, 2, 1"})
  void longStatementsLeaveRoomForFewer(int characters, int statements, int kept) {
    List<String> texts =
        IntStream.range(0, statements)
            .mapToObj(number -> "%04d".formatted(number) + " ".repeat(characters - 4))
            .toList();
    LruCache<String, Integer> cache = LruCache.byText();

    texts.forEach(text -> cache.put(text, 1));
    cache.put(texts.getLast(), 2);

    assertThat(IntStream.range(0, statements).filter(i -> cache.get(texts.get(i)).isPresent()))
        .containsExactlyElementsOf(IntStream.range(statements - kept, statements).boxed().toList());
  }
}
