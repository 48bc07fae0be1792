package io.mangonel.planner.bind;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RetiredObjectsTest {
  @Test
  void aHeldObjectStaysUntilItsLastReleaseAndKeepsNoOther() {
    var retired = new RetiredObjects();
    retired.hold("a");
    retired.hold("a");
    retired.add("a");
    retired.add("b");
    retired.release("a");
    assertThat(retired.takeUnused()).containsExactly("b");
    retired.release("a");
    assertThat(retired.takeUnused()).containsExactly("a");
  }
}
