package io.mangonel.client;

import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Finds out what answers at an address that should be a scheduler's. The descriptions never quote
 * the server, whose bytes could be anything.
 */
final class ForeignServer {
  static final String HTTP = "an HTTP server";

  /** A server that hangs up on plain text without an alert, as a scheduler with TLS does. */
  static final String SILENT_TLS = "a TLS server";

  private static final MethodDescriptor<Empty, Empty> EXECUTOR_METHOD =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()),
              ProtoUtils.marshaller(Empty.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.CLIENT_STREAMING)
          .setFullMethodName("mangonel.ExecutorService/DescribeShuffle")
          .build();

  /** A record of type 21 (alert) and major version 3: RFC 8446, section 5.1. */
  private static final String TLS_ALERT = "\025\003";

  /**
   * A short frame of type 4 (SETTINGS), which an HTTP/2 server sends first: RFC 9113, section 3.4.
   */
  private static final String HTTP2_SETTINGS = "(?s)\\x00\\x00.\\x04.*";

  private ForeignServer() {}

  /**
   * Describes a gRPC server that lacks Flight. The call has no request, so the server runs nothing:
   * it only shows whether it knows the method.
   */
  static String behind(Channel channel) {
    var ended = new CompletableFuture<Status.Code>();
    ClientCall<Empty, Empty> call =
        channel.newCall(
            EXECUTOR_METHOD,
            CallOptions.DEFAULT.withDeadlineAfter(
                ClientLimits.CONNECT_TIMEOUT_MS, TimeUnit.MILLISECONDS));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.complete(status.getCode());
          }
        },
        new Metadata());
    call.halfClose();
    return switch (ended.join()) {
      case UNIMPLEMENTED, UNAVAILABLE, DEADLINE_EXCEEDED -> "a gRPC server without Flight SQL";
      default -> "a Mangonel executor";
    };
  }

  /**
   * Describes a server with which the HTTP/2 handshake failed. The result is empty if it may still
   * be a scheduler, or a proxy in front of one, that is starting or stopping.
   */
  static Optional<String> at(String host, int port) {
    String answer = answerToHttp(host, port);
    if (answer.isEmpty() && showsCertificate(host, port)) {
      return Optional.of(SILENT_TLS);
    }
    if (answer.isEmpty() || answer.matches(HTTP2_SETTINGS)) {
      return Optional.empty();
    }
    if (answer.contains("\r\nServer: mangonel\r\n")) {
      return Optional.of("Mangonel's web page or metrics on --http-port");
    }
    if (answer.startsWith("HTTP/")) {
      return Optional.of(HTTP);
    }
    if (answer.startsWith("SSH-")) {
      return Optional.of("an SSH server");
    }
    return Optional.of(
        answer.startsWith(TLS_ALERT)
            ? "a server that requires TLS"
            : "a server of another protocol");
  }

  private static boolean showsCertificate(String host, int port) {
    try (var socket = (SSLSocket) SSLSocketFactory.getDefault().createSocket()) {
      socket.connect(new InetSocketAddress(host, port), ClientLimits.PROBE_TIMEOUT_MS);
      socket.setSoTimeout(ClientLimits.PROBE_TIMEOUT_MS);
      socket.startHandshake();
      return true;
    } catch (IOException e) {
      return e.getCause() instanceof CertificateException;
    }
  }

  private static String answerToHttp(String host, int port) {
    StringBuilder answer = new StringBuilder();
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), ClientLimits.PROBE_TIMEOUT_MS);
      socket.setSoTimeout(ClientLimits.PROBE_TIMEOUT_MS);
      socket
          .getOutputStream()
          .write("GET /healthz HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ClientLimits.PROBE_TIMEOUT_MS);
      InputStream in = new BufferedInputStream(socket.getInputStream());
      for (int next = in.read(); next >= 0; next = in.read()) {
        answer.append((char) next);
        if (answer.length() == ClientLimits.PROBE_BYTES_MAX || System.nanoTime() - endNs > 0) {
          break;
        }
      }
      return answer.toString();
    } catch (IOException e) {
      // Many servers reset the connection after their first line, or leave it open.
      return answer.toString();
    }
  }
}
