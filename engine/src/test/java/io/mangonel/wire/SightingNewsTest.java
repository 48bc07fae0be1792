package io.mangonel.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.Incarnation;
import io.mangonel.wire.scheduler.SightingNews;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class SightingNewsTest {
  private static final Incarnation SCHEDULER = new Incarnation("s-1");

  @Test
  void onlyWhatDiffersFromTheLastWordOfTheSameSourceIsNews() {
    SightingNews news = new SightingNews();
    assertThat(news.level("e1", SCHEDULER, Sighting.REFUSED)).isEqualTo(Level.INFO);
    assertThat(news.level("e1", SCHEDULER, Sighting.REFUSED)).isEqualTo(Level.DEBUG);
    assertThat(news.level("e2", SCHEDULER, Sighting.REFUSED)).isEqualTo(Level.INFO);
    assertThat(news.level("e1", new Incarnation("s-2"), Sighting.REFUSED)).isEqualTo(Level.INFO);
    assertThat(news.level("e1", SCHEDULER, Sighting.ALIVE)).isEqualTo(Level.INFO);
    assertThat(news.level("e1", SCHEDULER, Sighting.REFUSED)).isEqualTo(Level.INFO);
  }

  @Test
  void theOldestWordsAreForgotten() {
    SightingNews news = new SightingNews();
    for (int i = 0; i <= WireLimits.SIGHTINGS_REMEMBERED_MAX; i++) {
      assertThat(news.level("e" + i, SCHEDULER, Sighting.REFUSED)).isEqualTo(Level.INFO);
    }
    assertThat(news.level("e1", SCHEDULER, Sighting.REFUSED)).isEqualTo(Level.DEBUG);
    assertThat(news.level("e0", SCHEDULER, Sighting.REFUSED)).isEqualTo(Level.INFO);
  }
}
