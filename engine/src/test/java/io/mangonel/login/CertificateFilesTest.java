package io.mangonel.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.tls.CertificateMaker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What renewing does to the files that are there. */
class CertificateFilesTest {
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path directory;
  private CertificateMaker maker;

  @BeforeEach
  void makeAuthority() throws IOException {
    maker = new CertificateMaker(directory, directory.resolve("ca.key"));
    maker.createAuthority(DAY);
  }

  @Test
  void aRenewedKeyStaysReadableForItsGroupButNotForOthers() throws IOException {
    Path key = directory.resolve("node.key");
    maker.createNode(List.of("localhost"), DAY);
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));

    maker.createNode(List.of("localhost"), DAY);

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
        .isEqualTo("rw-r-----");
  }

  @Test
  void anAuthorityWhoseKeyCannotBeWrittenIsNotTrusted() throws IOException {
    Path trusted = directory.resolve("ca.crt");
    String before = Files.readString(trusted);

    assertThatThrownBy(
            () -> new CertificateMaker(directory, trusted.resolve("ca.key")).createAuthority(DAY))
        .isInstanceOf(IOException.class);

    assertThat(trusted).hasContent(before);
  }
}
