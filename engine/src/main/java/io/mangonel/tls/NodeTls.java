package io.mangonel.tls;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS of a scheduler or executor, which follows changes of its files. The files are replaced
 * one after another, so a set counts only when its parts fit together. It is thread-safe.
 */
public final class NodeTls {
  private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
  public static final long CHECK_EVERY_MS = 1_000;

  private final TlsFiles files;
  private final AtomicBoolean checking = new AtomicBoolean();
  private volatile TlsMaterial material;
  private volatile long checkedNs = System.nanoTime();
  private String contents;
  private String lastProblem = "";

  /**
   * Reads the files.
   *
   * @throws IOException with a message for the user
   */
  public NodeTls(TlsFiles files) throws IOException {
    this.files = files;
    this.contents = contents(files);
    this.material = TlsMaterial.read(files);
  }

  /** Returns the material for a new connection. It never waits for the disk. */
  public TlsMaterial current() {
    if (System.nanoTime() - checkedNs > CHECK_EVERY_MS * 1_000_000
        && checking.compareAndSet(false, true)) {
      Thread.ofVirtual().name("tls-reload").start(this::reload);
    }
    return material;
  }

  public boolean isNode(String commonName) {
    return files.nodeNames().contains(commonName);
  }

  private void reload() {
    try {
      String found = contents(files);
      if (!found.equals(contents)) {
        material = TlsMaterial.read(files);
        contents = found;
        LOG.info(
            "reloaded the TLS files; the certificate is valid until {}",
            material.certificate().getNotAfter().toInstant());
      }
      lastProblem = "";
    } catch (IOException e) {
      if (!lastProblem.equals(e.getMessage())) {
        lastProblem = String.valueOf(e.getMessage());
        LOG.warn("the previous TLS files stay in use: {}", lastProblem);
      }
    } finally {
      checkedNs = System.nanoTime();
      checking.set(false);
    }
  }

  private static String contents(TlsFiles files) throws IOException {
    return PemFiles.text(files.certificate())
        + PemFiles.text(files.key())
        + PemFiles.text(files.authorities());
  }
}
