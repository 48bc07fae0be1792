package io.mangonel.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextsTest {
  @ParameterizedTest
  @CsvSource({"0, ''", "1, a", "2, a", "3, a𠮷", "4, a𠮷b", "9, a𠮷b"})
  void aCutKeepsCharactersWhole(int charsMax, String start) {
    assertThat(Texts.start("a𠮷b", charsMax)).isEqualTo(start);
  }

  @Test
  void lineBreaksBecomeBlanksAndOtherWhiteSpaceStays() {
    assertThat(Texts.inOneLine("a \r\n\n\tb  c\n \u2028d\n")).isEqualTo("a b  c d ");
  }

  @ParameterizedTest
  @CsvSource({"'', ''", "//, ''", "/a//b, /a//b", "s3://a/b//, s3://a/b"})
  void onlyTheLastSlashesGo(String path, String kept) {
    assertThat(Texts.withoutLastSlashes(path)).isEqualTo(kept);
  }
}
