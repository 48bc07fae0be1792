package io.mangonel.planner.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The life of a token that a catalogue's client gets. */
class RestCallsTest {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final String PATH = "config?warehouse=w%20h";

  @Test
  void aTokenIsUsedToItsEndWhileItsServerIsDown() throws IOException {
    try (var catalog = new TestCatalog()) {
      catalog.tokenSeconds = 10;
      var calls =
          new RestCalls(
              Attachment.parse(catalog.attach("lake", "")),
              Map.of("client_id", "app", "client_secret", "s&cret"));
      assertThat(calls.get(PATH, false).status()).isEqualTo(200);
      catalog.tokenSeconds = 0;
      await()
          .atMost(WAIT)
          .until(() -> calls.get(PATH, false).status() == 200 && catalog.refusedLogins.get() > 0);
      await()
          .atMost(WAIT)
          .untilAsserted(() ->
              assertThatThrownBy(() -> calls.get(PATH, false))
                  .hasMessageContaining("the token server is down"));
    }
  }
}
