package io.mangonel.objectstore;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.mangonel.objectstore.RangeStream.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;

/**
 * Sends the request that read one range of an object again for its other ranges. The SDK takes
 * longer to make a request than the network to deliver a column chunk. S3 accepts a signature for
 * 15 minutes, and does not require it to cover the Range header.
 */
final class SignedReads implements SdkHttpClient {
  private static final Duration KEPT = Duration.ofMinutes(1);
  private static final int OBJECTS_MAX = 1_024;

  /** The read that the SDK makes on this thread. */
  private static final ScopedValue<Read> CURRENT = ScopedValue.newInstance();

  /** One version of an object, and who reads it. */
  record Reader(StoredObject object, Optional<ScopedKeys> keys) {}

  private record Read(String range, AtomicReference<SdkHttpRequest> sent) {}

  private final HttpTransport transport;
  private final Cache<Reader, SdkHttpRequest> signed =
      CacheBuilder.newBuilder().maximumSize(OBJECTS_MAX).expireAfterWrite(KEPT).build();

  SignedReads(HttpTransport transport) {
    this.transport = transport;
  }

  /**
   * @param bySdk gets the object without a range through this client. It also runs after any
   *     refusal, which the SDK can correct or explain
   */
  Response get(Reader reader, String range, Retries.Attempt<Response> bySdk) throws IOException {
    SdkHttpRequest known = signed.getIfPresent(reader);
    if (known != null) {
      ExecutableHttpRequest request = prepare(known, range);
      HttpExecuteResponse answer = request.call();
      if (answer.httpResponse().isSuccessful() && answer.responseBody().isPresent()) {
        return new Response(answer.httpResponse(), answer.responseBody().get(), request);
      }
      request.abort();
      signed.invalidate(reader);
    }
    var read = new Read(range, new AtomicReference<>());
    Response response = ScopedValue.where(CURRENT, read).call(bySdk::run);
    signed.put(reader, Objects.requireNonNull(read.sent.get()));
    return response;
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    // A directory bucket has the SDK ask for a session first.
    if (!CURRENT.isBound() || request.httpRequest().rawQueryParameters().containsKey("session")) {
      return transport.prepareRequest(request);
    }
    CURRENT.get().sent.set(request.httpRequest());
    return prepare(request.httpRequest(), CURRENT.get().range);
  }

  private ExecutableHttpRequest prepare(SdkHttpRequest request, String range) {
    return transport.prepareRequest(
        HttpExecuteRequest.builder()
            .request(request.toBuilder().putHeader("Range", range).build())
            .build());
  }

  /** The transport belongs to its creator. */
  @Override
  public void close() {
    signed.invalidateAll();
  }
}
