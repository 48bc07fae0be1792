package io.mangonel.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.TestBucket;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tree that is listed by its directories gives the same objects as one that is listed whole. */
class RemoteGlobTest {
  private static final int NEVER = Integer.MAX_VALUE;

  private static TestBucket bucket;
  private static ObjectStores stores;

  @BeforeAll
  static void fill() throws Exception {
    bucket = new TestBucket();
    stores = new ObjectStores(bucket.settings());
    for (String region : List.of("eu", "eu-west", "e u+%ü", "us", "[u]*", ".mangonel-job")) {
      for (String rest :
          List.of("d1/a.csv", "d1/b.txt", "d1/x/a.csv", "d10/a.csv", ".a", "a.csv")) {
        bucket.put("t/" + region + "/" + rest, "");
      }
    }
    bucket.put("t/e.csv", "");
  }

  @AfterAll
  static void close() {
    stores.close();
    bucket.close();
  }

  private static List<FilePin> list(String glob, int flatObjects, AtomicInteger room)
      throws IOException {
    String url = bucket.url("t/" + glob);
    Matcher wildcard = RemoteNames.WILDCARD.matcher(url);
    assertThat(wildcard.find()).isTrue();
    return new RemoteGlob(stores, url, wildcard.start(), room).list(flatObjects, 4);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "*/d1/*.csv",
        "*/d1*/a.csv",
        "e*/d1/a.csv",
        "??/**",
        "[e-u]*/**/a.csv",
        "*/.*",
        "*/*",
        "*/d1/**",
        "**/a.csv",
        "[[]*/*/*",
        "[e/]u/*"
      })
  void bothWaysAgree(String glob) throws IOException {
    List<FilePin> whole = list(glob, NEVER, new AtomicInteger(100));
    var room = new AtomicInteger(100);

    assertThat(list(glob, 3, room)).isEqualTo(whole).isNotEmpty();
    assertThat(room).hasValue(100 - whole.size());
  }

  @Test
  void eachDirectoryIsListedOnlyWhereTheGlobLeads() throws IOException {
    assertThat(list("*/d10/*", 3, new AtomicInteger(100))).hasSize(5);

    assertThat(bucket.relay().requests())
        .map(request -> URLDecoder.decode(request.target(), StandardCharsets.UTF_8))
        .filteredOn(target -> target.contains("/d10/"))
        .hasSize(5);
  }

  @Test
  void aListWithoutRoomEndsAtItsFirstMatch() throws IOException {
    assertThat(list("*/**", NEVER, new AtomicInteger(-1))).hasSize(1);
  }

  @Test
  void hiddenObjectsStayHidden() throws IOException {
    bucket.put("t/eu/.mangonel-job/a.csv", "");

    assertThat(list("*/.mangonel-*/**", 3, new AtomicInteger(100))).isEmpty();
  }

  @Test
  void aListThatIsCutShortHasMoreThanItsRoom() throws IOException {
    assertThat(list("*/**", 3, new AtomicInteger(7)).size()).isBetween(8, 12);
  }
}
