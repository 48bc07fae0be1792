package io.mangonel.cli.doctor;

import io.mangonel.cli.options.LoginOptions;
import io.mangonel.tls.PemFiles;
import io.mangonel.tls.TlsFiles;
import io.mangonel.tls.TlsMaterial;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Checks the TLS files of a node or a client. */
public final class CertificateChecks {
  private static final Duration SOON = Duration.ofDays(30);

  private CertificateChecks() {}

  /** Checks those of the files that are given. */
  public static List<Finding> run(LoginOptions files, List<String> nodeNames) {
    List<Finding> findings = new ArrayList<>();
    Path authority = files.authority();
    Path certificate = files.certificate();
    Path key = files.key();
    try {
      if (authority != null) {
        PemFiles.certificates(authority).forEach(each -> findings.add(validity("authority", each)));
      }
      if ((certificate == null) != (key == null)) {
        findings.add(
            Finding.fail("TLS files", "only one of --tls-cert and --tls-key is set", "set both"));
      }
      if (certificate != null && key != null) {
        X509Certificate own = PemFiles.certificates(certificate).getFirst();
        findings.add(validity("certificate", own));
        findings.add(key(key, own));
        if (authority != null
            && (nodeNames.contains(PemFiles.commonName(own)) || !hosts(own).isEmpty())) {
          TlsMaterial.read(new TlsFiles(certificate, key, authority, nodeNames));
          findings.add(names(own));
        }
      }
    } catch (IOException | CertificateException e) {
      findings.add(
          Finding.fail("TLS files", String.valueOf(e.getMessage()), "see `mangonel cert --help`"));
    }
    return findings;
  }

  private static Finding validity(String kind, X509Certificate certificate) {
    String subject = kind + " " + PemFiles.commonName(certificate);
    Instant now = Instant.now();
    Instant start = certificate.getNotBefore().toInstant();
    Instant end = certificate.getNotAfter().toInstant();
    String renew = "renew it, for example with `mangonel cert` and --overwrite";
    if (now.isBefore(start)) {
      return Finding.fail(subject, "not valid before " + start, "set this machine's clock");
    }
    if (now.isAfter(end)) {
      return Finding.fail(subject, "expired at " + end, renew);
    }
    return now.plus(SOON).isAfter(end)
        ? Finding.warn(subject, "expires at " + end, renew)
        : Finding.ok(subject, "valid until " + end);
  }

  private static Finding key(Path key, X509Certificate certificate) throws IOException {
    if (!PemFiles.isPair(certificate, PemFiles.key(key))) {
      return Finding.fail("key", key + " is not the certificate's", "copy both files again");
    }
    return Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ)
        ? Finding.warn("key", "everybody may read " + key, "run chmod 600 on it")
        : Finding.ok("key", "fits the certificate");
  }

  private static Finding names(X509Certificate certificate) throws CertificateException {
    List<String> hosts = hosts(certificate);
    return Set.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1").containsAll(hosts)
        ? Finding.warn(
            "host names",
            "clients on other machines will refuse the certificate",
            "name this host in `mangonel cert create-node`")
        : Finding.ok("host names", String.join(", ", hosts));
  }

  /** Returns the alternative names of the types dNSName (2) and iPAddress (7). */
  private static List<String> hosts(X509Certificate certificate) throws CertificateException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return names == null
        ? List.of()
        : names.stream()
            .filter(name -> name.getFirst() instanceof Integer type && (type == 2 || type == 7))
            .map(name -> String.valueOf(name.get(1)))
            .toList();
  }

  /** Returns whether a port of this machine shows a certificate that the authority has signed. */
  public static boolean isNodeAt(String host, int port, @Nullable Path authority) {
    if (authority == null) {
      return false;
    }
    try {
      var context =
          (JdkSslContext)
              SslContextBuilder.forClient()
                  .sslProvider(SslProvider.JDK)
                  .trustManager(PemFiles.certificates(authority))
                  .build();
      try (var socket = (SSLSocket) context.context().getSocketFactory().createSocket(host, port)) {
        socket.setSoTimeout(PlaceChecks.CONNECT_MAX_MS);
        socket.startHandshake();
        return true;
      }
    } catch (IOException _) {
      return false;
    }
  }
}
