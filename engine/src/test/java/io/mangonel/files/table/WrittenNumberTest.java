package io.mangonel.files.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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

  @Test
  void theQuickWayConvertsACellAsTheGeneralOneDoes() {
    List<String> pieces =
        List.of("0", "1", "25", "000", "789", "789", ".", ",", "-", "$", "e", " ");
    var random = new Random(1);
    int withGroups = 0;
    for (int i = 0; i < 500_000; i++) {
      String text =
          random
              .ints(1 + random.nextInt(7), 0, pieces.size())
              .mapToObj(pieces::get)
              .collect(Collectors.joining());
      var form =
          new CellForm.Numbers(
              random.nextBoolean() ? '.' : ',',
              List.of("", "$", "%").get(random.nextInt(3)),
              random.nextBoolean(),
              random.nextBoolean(),
              random.nextBoolean(),
              false);
      String quick = form.usual(text);
      if (quick != null) {
        withGroups += text.contains(".") && text.contains(",") ? 1 : 0;
        assertThat(quick).as("%s in %s", text, form).isEqualTo(form.parsed(text));
      }
    }
    assertThat(withGroups).isGreaterThan(10);
  }
}
