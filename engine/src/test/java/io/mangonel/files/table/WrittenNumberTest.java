package io.mangonel.files.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class WrittenNumberTest {
  @Test
  void theQuickWayReadsAUnitAsThePatternDoes() {
    String alphabet = "01199..,, --$€£¥%(e";
    var random = new Random(1);
    int withUnit = 0;
    for (int i = 0; i < 200_000; i++) {
      String text =
          random
              .ints(1 + random.nextInt(6), 0, alphabet.length())
              .mapToObj(at -> alphabet.substring(at, at + 1))
              .collect(Collectors.joining());
      WrittenNumber quick = WrittenNumber.usual(text);
      if (quick != null && !quick.unit().isEmpty()) {
        withUnit++;
        assertThat(quick).as(text).isEqualTo(WrittenNumber.decorated(text));
      }
    }
    assertThat(withUnit).isGreaterThan(1_000);
  }
}
