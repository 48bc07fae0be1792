package io.mangonel.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.mangonel.wire.Channels;
import io.mangonel.wire.UnusableHostException;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * How a client secures its connections, and who it is. Credentials always turn TLS on, so they
 * never travel in plain text. The files are read again for each connection. It is immutable.
 */
public final class ClientLogin {
  /** Plain text without credentials, for a scheduler that has no login. */
  public static final ClientLogin NONE = new ClientLogin(null, null, null, null);

  /** TLS that trusts the authorities in Java's trust store. */
  public static final ClientLogin TLS = new ClientLogin(null, null, null, null);

  private final @Nullable Path authority;
  private final @Nullable Path certificate;
  private final @Nullable Path key;
  private final @Nullable Supplier<String> authorization;

  private ClientLogin(
      @Nullable Path authority,
      @Nullable Path certificate,
      @Nullable Path key,
      @Nullable Supplier<String> authorization) {
    this.authority = authority;
    this.certificate = certificate;
    this.key = key;
    this.authorization = authorization;
  }

  /** Returns TLS that trusts only the authorities in a PEM file. */
  public static ClientLogin trusting(Path authority) {
    return new ClientLogin(authority, null, null, null);
  }

  public ClientLogin withPassword(String user, String password) {
    String header =
        "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    return new ClientLogin(authority, certificate, key, () -> header);
  }

  /**
   * @param token is asked before each call and from any thread, so it can return a renewed token
   */
  public ClientLogin withToken(Supplier<String> token) {
    return new ClientLogin(authority, certificate, key, () -> "Bearer " + token.get());
  }

  /**
   * @param keyFile an unencrypted PKCS #8 key; both files are PEM
   */
  public ClientLogin withCertificate(Path certificateFile, Path keyFile) {
    return new ClientLogin(authority, certificateFile, keyFile, authorization);
  }

  public boolean usesTls() {
    return !equals(NONE);
  }

  /** Returns when the client's certificate was written; empty without one. */
  Optional<FileTime> certificateTime() {
    try {
      return certificate == null
          ? Optional.empty()
          : Optional.of(Files.getLastModifiedTime(certificate));
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  NettyChannelBuilder channelTo(String host, int port) {
    NettyChannelBuilder builder;
    try {
      builder = Channels.builder(host, port).userAgent("mangonel-client");
    } catch (UnusableHostException e) {
      throw new ClientException(ClientException.Kind.FAILED, String.valueOf(e.getMessage()), "", e);
    }
    if (!usesTls()) {
      return builder.usePlaintext();
    }
    try {
      SslContextBuilder tls = GrpcSslContexts.forClient();
      if (authority != null) {
        tls.trustManager(authority.toFile());
      }
      if (certificate != null && key != null) {
        tls.keyManager(certificate.toFile(), key.toFile());
      }
      builder.sslContext(tls.build());
    } catch (SSLException | IllegalArgumentException e) {
      throw new ClientException(
          ClientException.Kind.FAILED, "cannot set up TLS: " + e.getMessage(), "", e);
    }
    return authorization == null ? builder : builder.intercept(new Authorizing(authorization));
  }

  private record Authorizing(Supplier<String> header) implements ClientInterceptor {
    private static final Metadata.Key<String> NAME =
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      var headers = new Metadata();
      // gRPC logs a header that has other characters, and this one is secret.
      headers.put(NAME, header.get().strip().replaceAll("[^ -~]", "?"));
      return MetadataUtils.newAttachHeadersInterceptor(headers)
          .interceptCall(method, options, next);
    }
  }
}
