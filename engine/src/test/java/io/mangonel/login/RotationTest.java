package io.mangonel.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.client.ClientLogin;
import io.mangonel.client.QueryResult;
import io.mangonel.tls.NodeTls;
import io.mangonel.tls.PemFiles;
import io.mangonel.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The authority, the certificates and the token keys change while queries run. */
class RotationTest {
  private static final String JOIN =
      "SELECT count(*) FROM '*.parquet' a JOIN '*.parquet' b ON a.range = b.range + 1";

  @TempDir Path directory;
  private final AtomicInteger answers = new AtomicInteger();
  private final AtomicBoolean stop = new AtomicBoolean();
  private final List<CompletableFuture<Void>> load = new ArrayList<>();

  @Test
  void noQueryIsLost() throws Exception {
    try (var cluster = new SecureCluster(directory);
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        var old =
            cluster.client(
                0,
                cluster
                    .tls()
                    .withCertificate(
                        cluster.file("client.ada.crt"), cluster.file("client.ada.key")))) {
      cluster.run("root", "COPY (FROM range(5000)) TO 'a.parquet'");
      cluster.run("root", "COPY (FROM range(5000, 10000)) TO 'b.parquet'");
      old.execute("SELECT 1").readAll();
      String token = cluster.token("root", Duration.ZERO);
      load.add(CompletableFuture.runAsync(() -> query(cluster, 0, cluster.as("root"), 1), threads));
      load.add(
          CompletableFuture.runAsync(
              () -> query(cluster, 1, cluster.tls().withToken(() -> token), Integer.MAX_VALUE),
              threads));
      try {
        rotate(cluster);
      } finally {
        stop.set(true);
      }
      load.forEach(CompletableFuture::join);
      assertThat(
              cluster.send("", "/healthz", "").sslSession().orElseThrow().getPeerCertificates()[0])
          .isEqualTo(PemFiles.certificates(cluster.file("node.crt")).getFirst());
      assertThatThrownBy(() -> old.execute("SELECT 1"))
          .as("a connection from the removed authority")
          .hasMessageContaining("log in with");
    }
  }

  private void rotate(SecureCluster cluster) throws Exception {
    Path authorities = cluster.file("ca.crt");
    String first = Files.readString(authorities);
    awaitAnswers();
    change(cluster, () -> cluster.maker.createAuthority(SecureCluster.DAY));

    // Half of a new pair is not used, however long the other half takes.
    List<TlsMaterial> before = materials(cluster);
    Files.writeString(cluster.file("node.key"), Files.readString(cluster.file("client.ada.key")));
    await()
        .during(Duration.ofMillis(2 * NodeTls.CHECK_EVERY_MS))
        .atMost(SecureCluster.WAIT)
        .until(() -> materials(cluster).equals(before));

    change(cluster, () -> cluster.maker.createNode(SecureCluster.HOSTS, SecureCluster.DAY));
    cluster.logins().keys().rotate(false);
    Path second =
        Files.writeString(
            cluster.file("second.crt"), Files.readString(authorities).replace(first, ""));
    change(cluster, () -> Files.move(second, authorities, StandardCopyOption.ATOMIC_MOVE));
  }

  @FunctionalInterface
  private interface FileChange {
    void run() throws IOException;
  }

  private void change(SecureCluster cluster, FileChange change) throws IOException {
    List<TlsMaterial> before = materials(cluster);
    change.run();
    await()
        .atMost(SecureCluster.WAIT)
        .until(() -> Collections.disjoint(before, materials(cluster)));
    awaitAnswers();
  }

  private static List<TlsMaterial> materials(SecureCluster cluster) {
    return cluster.nodes.stream().map(NodeTls::current).toList();
  }

  private void awaitAnswers() {
    int wanted = answers.get() + 4;
    await()
        .atMost(SecureCluster.WAIT)
        .until(() -> answers.get() >= wanted || load.stream().anyMatch(CompletableFuture::isDone));
  }

  /** The clients never retry, so any broken call fails the test. */
  private void query(SecureCluster cluster, int scheduler, ClientLogin login, int perConnection) {
    while (!stop.get()) {
      try (var client = cluster.client(scheduler, login)) {
        client.execute("SET mangonel_join_mode = 'hash'").readAll();
        for (int i = 0; i < perConnection && !stop.get(); i++) {
          try (QueryResult result = client.execute(JOIN)) {
            assertThat(result.readAll().toString()).isEqualTo("[[9999]]");
          }
          answers.incrementAndGet();
        }
      }
    }
  }
}
