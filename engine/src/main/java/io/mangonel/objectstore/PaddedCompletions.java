package io.mangonel.objectstore;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.Header;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;

/**
 * Makes MinIO finish the completion of an upload whose client has gone, which rule T17 relies on.
 *
 * <p>MinIO deletes the records of an upload's parts and then renames the upload. If it notices in
 * between that the connection has ended, it stops, and the rows are lost. Go's HTTP server watches
 * a connection only once the request's body has been read to its end, and MinIO reads no further
 * than the XML's last element. White space behind that element, which XML allows, stays unread.
 */
final class PaddedCompletions implements ExecutionInterceptor {
  /** Go's XML decoder reads up to 4 KiB ahead. */
  private static final int PADDING_BYTES = 8 << 10;

  @Override
  public Optional<RequestBody> modifyHttpContent(
      Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
    return context.request() instanceof CompleteMultipartUploadRequest
        ? context.requestBody().map(PaddedCompletions::padded)
        : context.requestBody();
  }

  @Override
  public SdkHttpRequest modifyHttpRequest(
      Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
    SdkHttpRequest request = context.httpRequest();
    if (!(context.request() instanceof CompleteMultipartUploadRequest)) {
      return request;
    }
    long bytes = Long.parseLong(request.firstMatchingHeader(Header.CONTENT_LENGTH).orElseThrow());
    return request.toBuilder()
        .putHeader(Header.CONTENT_LENGTH, Long.toString(bytes + PADDING_BYTES))
        .build();
  }

  private static RequestBody padded(RequestBody body) {
    try (InputStream in = body.contentStreamProvider().newStream()) {
      byte[] xml = in.readAllBytes();
      byte[] padded = Arrays.copyOf(xml, xml.length + PADDING_BYTES);
      Arrays.fill(padded, xml.length, padded.length, (byte) ' ');
      return RequestBody.fromBytes(padded);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
