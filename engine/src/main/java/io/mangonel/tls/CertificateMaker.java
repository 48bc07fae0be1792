package io.mangonel.tls;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/** Makes an authority and the certificates that it signs. Keys are ECDSA P-256, in PKCS #8. */
public final class CertificateMaker {
  /** A certificate starts this much earlier, for machines whose clock is behind. */
  private static final Duration BACKDATED = Duration.ofHours(1);

  private static final Pattern HOST =
      Pattern.compile("(\\*\\.)?[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?");
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Path directory;
  private final Path authorityKey;

  /**
   * @param directory holds {@code ca.crt}, and receives the new files
   */
  public CertificateMaker(Path directory, Path authorityKey) {
    this.directory = directory;
    this.authorityKey = authorityKey;
  }

  /**
   * Writes the authority's key and {@code ca.crt}. Earlier authorities stay in that file, after the
   * new one.
   */
  public void createAuthority(Duration lifetime) throws IOException {
    Path file = directory.resolve("ca.crt");
    String earlier = Files.exists(file) ? PemFiles.text(file) : "";
    try {
      KeyPair pair = newKeys();
      X500Name name = name("Mangonel CA " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
      X509v3CertificateBuilder builder =
          builder(name, name, pair, lifetime)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
              .addExtension(
                  Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      String trusted = signed(builder, pair.getPrivate()) + earlier;
      // The key may lie on another disk, and its failure must leave no authority without a key.
      Files.delete(temporaryBeside(authorityKey));
      write(file, trusted, "rw-r--r--");
      writeKey(authorityKey, pair);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot make the authority: " + e.getMessage(), e);
    }
  }

  /** Writes {@code node.crt} and {@code node.key}, valid for these host names and IP addresses. */
  public void createNode(List<String> hosts, Duration lifetime) throws IOException {
    List<GeneralName> names = new ArrayList<>();
    for (String host : hosts) {
      boolean address = IPAddress.isValid(host);
      if (!address && !HOST.matcher(host).matches()) {
        throw new IOException(
            "'" + host + "' is not a host name or IP address; give it without a scheme or port");
      }
      names.add(new GeneralName(address ? GeneralName.iPAddress : GeneralName.dNSName, host));
    }
    create(
        "node",
        TlsFiles.NODE_NAME,
        names,
        lifetime,
        KeyPurposeId.id_kp_serverAuth,
        KeyPurposeId.id_kp_clientAuth);
  }

  /** Writes {@code client.USER.crt} and {@code client.USER.key}. */
  public void createClient(String user, Duration lifetime) throws IOException {
    create("client." + user, user, List.of(), lifetime, KeyPurposeId.id_kp_clientAuth);
  }

  private void create(
      String file,
      String commonName,
      List<GeneralName> hosts,
      Duration lifetime,
      KeyPurposeId... purposes)
      throws IOException {
    PrivateKey signer = PemFiles.key(authorityKey);
    Path authorities = directory.resolve("ca.crt");
    X509Certificate authority =
        PemFiles.certificates(authorities).stream()
            .filter(each -> PemFiles.isPair(each, signer))
            .findFirst()
            .orElseThrow(() -> new IOException(authorityKey + " is not the key of " + authorities));
    try {
      KeyPair pair = newKeys();
      X500Name issuer = X500Name.getInstance(authority.getSubjectX500Principal().getEncoded());
      X509v3CertificateBuilder builder =
          builder(issuer, name(commonName), pair, lifetime)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
              .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
              .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
              .addExtension(
                  Extension.authorityKeyIdentifier,
                  false,
                  new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(authority));
      if (!hosts.isEmpty()) {
        builder.addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(hosts.toArray(GeneralName[]::new)));
      }
      String certificate = signed(builder, signer);
      writeKey(directory.resolve(file + ".key"), pair);
      write(directory.resolve(file + ".crt"), certificate, "rw-r--r--");
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot make the certificate: " + e.getMessage(), e);
    }
  }

  private static X509v3CertificateBuilder builder(
      X500Name issuer, X500Name subject, KeyPair pair, Duration lifetime)
      throws GeneralSecurityException, IOException {
    Instant now = Instant.now();
    return new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(127, RANDOM),
            Date.from(now.minus(BACKDATED)),
            Date.from(now.plus(lifetime)),
            subject,
            pair.getPublic())
        .addExtension(
            Extension.subjectKeyIdentifier,
            false,
            new JcaX509ExtensionUtils().createSubjectKeyIdentifier(pair.getPublic()));
  }

  private static X500Name name(String commonName) {
    return new X500NameBuilder()
        .addRDN(BCStyle.O, "Mangonel")
        .addRDN(BCStyle.CN, new DERUTF8String(commonName))
        .build();
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  private static String signed(X509v3CertificateBuilder builder, PrivateKey key)
      throws OperatorCreationException, IOException {
    return pem(
        "CERTIFICATE",
        builder
            .build(new JcaContentSignerBuilder(PemFiles.signatureAlgorithm(key)).build(key))
            .getEncoded());
  }

  private static String pem(String type, byte[] content) throws IOException {
    var text = new StringWriter();
    try (var writer = new PemWriter(text)) {
      writer.writeObject(new PemObject(type, content));
    }
    return text.toString();
  }

  private static void writeKey(Path file, KeyPair pair) throws IOException {
    write(file, pem("PRIVATE KEY", pair.getPrivate().getEncoded()), "rw-------");
  }

  /** Replaces a file in one step, because a server may be reading it. */
  private static void write(Path file, String text, String permissions) throws IOException {
    Path temporary = temporaryBeside(file);
    try {
      Files.writeString(temporary, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString(permissions));
      if (Files.exists(file)) {
        keepAccess(file, temporary);
      }
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Only its owner can read it. */
  private static Path temporaryBeside(Path file) throws IOException {
    return Files.createTempFile(
        Files.createDirectories(file.toAbsolutePath().resolveSibling("")), ".new", "");
  }

  /** A server must still be able to read a key that root has renewed. */
  private static void keepAccess(Path old, Path renewed) throws IOException {
    PosixFileAttributes before = Files.readAttributes(old, PosixFileAttributes.class);
    var view = Files.getFileAttributeView(renewed, PosixFileAttributeView.class);
    try {
      view.setGroup(before.group());
      if (before.permissions().contains(PosixFilePermission.GROUP_READ)) {
        var permissions = EnumSet.copyOf(view.readAttributes().permissions());
        permissions.add(PosixFilePermission.GROUP_READ);
        view.setPermissions(permissions);
      }
      view.setOwner(before.owner());
    } catch (FileSystemException notAllowed) {
      // Only root can give a file away, so it belongs to the user who has renewed it.
    }
  }
}
