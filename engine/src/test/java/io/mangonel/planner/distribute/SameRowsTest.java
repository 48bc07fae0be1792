package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class SameRowsTest {
  @Test
  void ignoresTheOrderButNotHowOftenARowOccurs() {
    List<String> one = List.of("a", "1");
    List<String> two = List.of("a", "2");
    var same = SameRows.as(List.of(one, one, two));
    assertThatCode(() -> same.accept(List.of(two, one, one))).doesNotThrowAnyException();
    for (List<List<String>> other :
        List.of(List.of(one, two), List.of(one, two, two), List.of(one, one, one, two))) {
      assertThatThrownBy(() -> same.accept(other)).isInstanceOf(AssertionError.class);
    }
  }
}
