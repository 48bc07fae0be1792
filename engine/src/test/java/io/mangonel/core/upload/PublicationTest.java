package io.mangonel.core.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.upload.Publication.Fate;
import io.mangonel.core.upload.Publication.Pause;
import io.mangonel.core.upload.Publication.Step;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** An upload is lost only if it stays missing, because another attempt may be completing it. */
class PublicationTest {
  private final Publication publication =
      new Publication(List.of("a", "b"), Publication.Others.KEEP, 75_000);

  private Step inspected(long beganMs, long endedMs, Fate first, Fate second) {
    return publication.inspected(
        new TreeMap<>(Map.of("a", first, "b", second)), true, beganMs, endedMs);
  }

  @Test
  void eachUploadGetsASecondLook() {
    assertThat(inspected(0, 9_000, Fate.GONE, Fate.OPEN)).isInstanceOf(Pause.class);
    assertThat(inspected(11_000, 20_000, Fate.PUBLISHED, Fate.FOREIGN)).isInstanceOf(Pause.class);
    assertThat(inspected(22_000, 22_000, Fate.PUBLISHED, Fate.FOREIGN))
        .isEqualTo(new Publication.Lost("b", Fate.FOREIGN));
  }

  @Test
  void aCompletionThatWasSeenHalfwayGetsAllPatience() {
    assertThat(inspected(0, 0, Fate.HALFWAY, Fate.OPEN)).isInstanceOf(Pause.class);
    assertThat(inspected(74_000, 80_000, Fate.GONE, Fate.OPEN)).isInstanceOf(Pause.class);
    assertThat(inspected(82_000, 82_000, Fate.GONE, Fate.OPEN))
        .isEqualTo(new Publication.Lost("a", Fate.GONE));
  }
}
