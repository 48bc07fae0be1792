package io.mangonel.objectstore;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/**
 * Sends the signed request for a page of a list again, and parses the answer only if it has
 * changed. Every statement asks the store, so a list is never out of date. The SDK would take
 * longer for that than a store nearby does.
 */
final class RepeatedLists implements SdkHttpClient {
  /** S3 accepts a signature for 15 minutes. */
  private static final Duration KEPT = Duration.ofMinutes(1);

  private static final long BYTES_MAX = 8 << 20;
  private static final int ENTRY_BYTES = 4 << 10;

  /** The page that the SDK asks for on this thread. */
  private static final ScopedValue<Asking> CURRENT = ScopedValue.newInstance();

  /** One page of one list, and who asks for it. */
  record Question(ObjectUrl prefix, ListObjectsV2Request page, Optional<ScopedKeys> keys) {}

  private static final class Answer {
    final SdkHttpResponse head;
    final byte[] body;

    Answer(HttpExecuteResponse response) throws IOException {
      head = response.httpResponse();
      try (InputStream in = response.responseBody().orElseGet(AbortableInputStream::createEmpty)) {
        body = in.readAllBytes();
      }
    }
  }

  private record Known(SdkHttpRequest signed, Answer answer, ListObjectsV2Response page) {}

  private static final class Asking {
    /** An answer that has arrived already, which the SDK only has to parse. */
    @Nullable Answer fetched;

    @Nullable SdkHttpRequest signed;
    @Nullable Answer answer;
  }

  private final SdkHttpClient transport;
  private final Cache<Question, Known> known =
      CacheBuilder.newBuilder()
          .maximumWeight(BYTES_MAX)
          .<Question, Known>weigher((_, one) -> ENTRY_BYTES + one.answer.body.length)
          .expireAfterWrite(KEPT)
          .build();

  RepeatedLists(SdkHttpClient transport) {
    this.transport = transport;
  }

  /**
   * Makes one try.
   *
   * @param bySdk gets the page through this client. It also runs after any refusal, which the SDK
   *     can correct or explain
   */
  ListObjectsV2Response page(Question question, Retries.Attempt<ListObjectsV2Response> bySdk)
      throws IOException {
    var asking = new Asking();
    Known last = known.getIfPresent(question);
    if (last != null) {
      var again = HttpExecuteRequest.builder().request(last.signed).build();
      var answer = new Answer(transport.prepareRequest(again).call());
      if (answer.head.isSuccessful()) {
        if (Arrays.equals(answer.body, last.answer.body)) {
          return last.page;
        }
        asking.fetched = answer;
      }
      known.invalidate(question);
    }
    ListObjectsV2Response page = ScopedValue.where(CURRENT, asking).call(bySdk::run);
    if (asking.signed != null && asking.answer != null) {
      known.put(question, new Known(asking.signed, asking.answer, page));
    }
    return page;
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    ExecutableHttpRequest exchange = transport.prepareRequest(request);
    if (!CURRENT.isBound()
        || !request.httpRequest().rawQueryParameters().containsKey("list-type")) {
      return exchange;
    }
    Asking asking = CURRENT.get();
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        Answer answer = asking.fetched == null ? new Answer(exchange.call()) : asking.fetched;
        asking.fetched = null;
        asking.signed = request.httpRequest();
        asking.answer = answer;
        return HttpExecuteResponse.builder()
            .response(answer.head)
            .responseBody(AbortableInputStream.create(new ByteArrayInputStream(answer.body)))
            .build();
      }

      @Override
      public void abort() {
        exchange.abort();
      }
    };
  }

  /** The transport belongs to its creator. */
  @Override
  public void close() {
    known.invalidateAll();
  }
}
