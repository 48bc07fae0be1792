package io.mangonel.wire;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.util.regex.Pattern;

/**
 * Sends the protocol version as a header of each call. A server refuses a newer version and answers
 * in the caller's. Flight clients send no such header.
 */
final class ProtocolVersion implements ClientInterceptor, ServerInterceptor {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("mangonel-protocol", Metadata.ASCII_STRING_MARSHALLER);

  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  private final int version;
  private final ClientInterceptor sender;

  /**
   * @param version {@link WireLimits#PROTOCOL_VERSION}; tests send others
   */
  ProtocolVersion(int version) {
    this.version = version;
    var header = new Metadata();
    header.put(HEADER, Integer.toString(version));
    this.sender = MetadataUtils.newAttachHeadersInterceptor(header);
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return sender.interceptCall(method, options, next);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String sent = headers.get(HEADER);
    if (sent == null || (NUMBER.matcher(sent).matches() && Integer.parseInt(sent) <= version)) {
      return next.startCall(call, headers);
    }
    call.close(
        Status.FAILED_PRECONDITION.withDescription(
            "protocol version %s is newer than %d; upgrade this server".formatted(sent, version)),
        new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
