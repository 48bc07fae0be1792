package io.mangonel.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextsTest {
  @ParameterizedTest
  @CsvSource({"0, ''", "1, a", "2, a", "3, a𠮷", "4, a𠮷b", "9, a𠮷b"})
  void aCutKeepsCharactersWhole(int charsMax, String start) {
    assertThat(Texts.start("a𠮷b", charsMax)).isEqualTo(start);
  }
}
