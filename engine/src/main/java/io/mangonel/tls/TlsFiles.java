package io.mangonel.tls;

import java.nio.file.Path;
import java.util.List;

/**
 * The PEM files of a process.
 *
 * @param authorities the certificates that must have signed those of nodes and clients
 * @param nodeNames the common names that mark a certificate as a node's
 */
public record TlsFiles(Path certificate, Path key, Path authorities, List<String> nodeNames) {
  public static final String NODE_NAME = "node";

  public TlsFiles {
    nodeNames = List.copyOf(nodeNames);
  }

  /** Returns the files that {@link CertificateMaker} writes into a directory. */
  public static TlsFiles in(Path directory) {
    return new TlsFiles(
        directory.resolve("node.crt"),
        directory.resolve("node.key"),
        directory.resolve("ca.crt"),
        List.of(NODE_NAME));
  }
}
