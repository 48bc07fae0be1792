package io.mangonel.tls;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** One consistent reading of a process's {@link TlsFiles}, with the TLS contexts made from it. */
public final class TlsMaterial {
  private static final int VERIFIED_MAX = 10_000;

  private final List<X509Certificate> chain;
  private final X509TrustManager trust;
  private final SSLContext jdk;
  private final SslContext grpcServer;
  private final SslContext grpcClient;
  private final Cache<X509Certificate, String> verified =
      CacheBuilder.newBuilder().maximumSize(VERIFIED_MAX).build();

  private TlsMaterial(
      List<X509Certificate> chain,
      PrivateKey key,
      List<X509Certificate> authorities,
      List<String> nodeNames)
      throws GeneralSecurityException, IOException {
    this.chain = List.copyOf(chain);
    KeyStore anchors = KeyStore.getInstance("PKCS12");
    anchors.load(null, null);
    for (X509Certificate authority : authorities) {
      anchors.setCertificateEntry("ca" + anchors.size(), authority);
    }
    var factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(anchors);
    trust = (X509TrustManager) factory.getTrustManagers()[0];
    var keys = new AdvancedTlsX509KeyManager();
    keys.updateIdentityCredentials(chain.toArray(X509Certificate[]::new), key);
    jdk = SSLContext.getInstance("TLS");
    jdk.init(new KeyManager[] {keys}, factory.getTrustManagers(), null);
    grpcServer =
        GrpcSslContexts.configure(SslContextBuilder.forServer(key, chain))
            .trustManager(factory)
            .clientAuth(ClientAuth.OPTIONAL)
            .build();
    grpcClient =
        GrpcSslContexts.forClient()
            .keyManager(key, chain)
            .trustManager(trustInNodes(authorities, nodeNames))
            .build();
  }

  /**
   * Nodes know each other by the common name, not by the host name: they learn each other's
   * addresses at run time, and the authority may have signed other servers, too.
   */
  private static X509TrustManager trustInNodes(
      List<X509Certificate> authorities, List<String> nodeNames)
      throws GeneralSecurityException, IOException {
    var manager =
        AdvancedTlsX509TrustManager.newBuilder()
            .setVerification(AdvancedTlsX509TrustManager.Verification.CERTIFICATE_ONLY_VERIFICATION)
            .setSslSocketAndEnginePeerVerifier(new NodeVerifier(nodeNames))
            .build();
    manager.updateTrustCredentials(authorities.toArray(X509Certificate[]::new));
    return manager;
  }

  private record NodeVerifier(List<String> names)
      implements AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier {
    @Override
    public void verifyPeerCertificate(X509Certificate[] shown, String type, Socket socket)
        throws CertificateException {
      verify(shown[0]);
    }

    @Override
    public void verifyPeerCertificate(X509Certificate[] shown, String type, SSLEngine engine)
        throws CertificateException {
      verify(shown[0]);
    }

    private void verify(X509Certificate shown) throws CertificateException {
      if (!names.contains(PemFiles.commonName(shown))) {
        throw new CertificateException("the server's certificate is not a node's");
      }
    }
  }

  /**
   * Reads the files, and checks that other nodes will accept them.
   *
   * @throws IOException with a message for the user
   */
  public static TlsMaterial read(TlsFiles files) throws IOException {
    List<X509Certificate> chain = PemFiles.certificates(files.certificate());
    PrivateKey key = PemFiles.key(files.key());
    X509Certificate own = chain.getFirst();
    if (!PemFiles.isPair(own, key)) {
      throw new IOException(files.key() + " is not the key of " + files.certificate());
    }
    String name = PemFiles.commonName(own);
    if (!files.nodeNames().contains(name)) {
      throw new IOException(
          ("%s has the common name \"%s\", which is not a node's: make a certificate with"
                  + " `mangonel cert create-node`, or add the name to --tls-node-names")
              .formatted(files.certificate(), name));
    }
    try {
      own.checkValidity();
      var material =
          new TlsMaterial(
              chain, key, PemFiles.certificates(files.authorities()), files.nodeNames());
      material.trust.checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
      material.trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
      return material;
    } catch (CertificateExpiredException | CertificateNotYetValidException e) {
      throw new IOException(
          "%s is valid only from %s to %s: renew it, or set this machine's clock"
              .formatted(
                  files.certificate(),
                  own.getNotBefore().toInstant(),
                  own.getNotAfter().toInstant()),
          e);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "%s must be signed by an authority in %s, for both servers and clients: %s"
              .formatted(
                  files.certificate(),
                  files.authorities(),
                  Throwables.getRootCause(e).getMessage()),
          e);
    }
  }

  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /** Returns the context for the JDK's sockets and engines. */
  public SSLContext jdk() {
    return jdk;
  }

  public SslContext grpcServer() {
    return grpcServer;
  }

  public SslContext grpcClient() {
    return grpcClient;
  }

  /**
   * Returns the common name in the peer's certificate, if it has shown one that is still valid. A
   * connection can outlive both the certificate and its authority.
   */
  public Optional<String> peerName(SSLSession session) {
    return nameIn(shownBy(session));
  }

  /** Returns the peer's certificates, or none. */
  public static List<X509Certificate> shownBy(SSLSession session) {
    try {
      return Arrays.stream(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException _) {
      return List.of();
    }
  }

  /** Works like {@link #peerName}, for the certificates that a peer has shown. */
  public Optional<String> nameIn(List<X509Certificate> certificates) {
    if (certificates.isEmpty()) {
      return Optional.empty();
    }
    X509Certificate[] shown = certificates.toArray(X509Certificate[]::new);
    try {
      shown[0].checkValidity();
      String name = verified.getIfPresent(shown[0]);
      if (name == null) {
        trust.checkClientTrusted(shown, "UNKNOWN");
        name = PemFiles.commonName(shown[0]);
        verified.put(shown[0], name);
      }
      return Optional.of(name);
    } catch (CertificateException _) {
      return Optional.empty();
    }
  }
}
