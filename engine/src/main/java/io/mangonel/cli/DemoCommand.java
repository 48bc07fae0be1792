package io.mangonel.cli;

import io.mangonel.cli.demo.Demo;
import io.mangonel.cli.demo.LocalEtcd;
import io.mangonel.cli.demo.LocalMinio;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.cli.options.DirectoryOptions;
import io.mangonel.cli.options.PortOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mangonel demo}. */
@Command(
    addMethodSubcommands = false,
    mixinStandardHelpOptions = true,
    name = "demo",
    header = "Start a small cluster, run three TPC-H queries on it, and keep serving.",
    description = {
      "",
      "It makes TPC-H data (scale factor 0.1, once), starts a scheduler and two executors as"
          + " processes of their own, and shows what each of them did. Ctrl-C ends all of it.",
      ""
    })
final class DemoCommand implements Callable<Integer> {
  @Mixin private DirectoryOptions directory = new DirectoryOptions();
  @Mixin private PortOptions ports = new PortOptions();

  @Option(names = "--exit", description = "End after the queries.")
  private boolean exit;

  @Option(
      names = "--kill",
      description =
          "Instead of the three queries, run a long one, kill -9 its scheduler in the middle, start"
              + " it again, and show that nothing ran twice.")
  private boolean kill;

  @Option(
      names = "--ha",
      description =
          "Instead of the three queries, start etcd and three schedulers, run a long query, kill -9"
              + " the scheduler that owns it, and show who took it over and that nothing ran twice."
              + " Needs etcd on the PATH.")
  private boolean highlyAvailable;

  @Option(
      names = "--lights-off",
      description =
          "Instead of the three queries, run a long one with an exchange in MinIO, kill -9 all"
              + " servers, erase the executors' disks, and show that no finished task runs twice."
              + " Needs minio on the PATH.")
  private boolean lightsOff;

  @Option(
      names = "--secure",
      description =
          "Instead of the three queries, start with TLS, and show logins, grants and the audit log.")
  private boolean secure;

  @Option(names = "--clean", description = "Remove the demo's data, state and logs, and end.")
  private boolean clean;

  /** Made by picocli. */
  DemoCommand() {}

  @Override
  public Integer call() throws IOException {
    PrintStream out = System.out;
    if (kill && highlyAvailable) {
      throw CommandFailure.usage(
          "--kill shows one scheduler that is started again, --ha three of which one dies: choose"
              + " one of them");
    }
    if (lightsOff && (kill || highlyAvailable)) {
      throw CommandFailure.usage(
          "--lights-off, --kill and --ha are different demos: choose one of them");
    }
    if (secure && (kill || lightsOff || highlyAvailable)) {
      throw CommandFailure.usage(
          "--secure is a demo of its own: leave out --kill, --ha and --lights-off");
    }
    if (clean && (secure || kill || lightsOff || highlyAvailable || exit)) {
      throw CommandFailure.usage("--clean runs nothing: leave out the other flags");
    }
    Optional<Path> etcd = highlyAvailable ? LocalEtcd.executable() : Optional.empty();
    if (highlyAvailable && etcd.isEmpty()) {
      throw CommandFailure.usage(
          "--ha needs etcd on the PATH; get it with 'apt-get install etcd-server', or from"
              + " https://github.com/etcd-io/etcd/releases");
    }
    Optional<Path> minio = lightsOff ? LocalMinio.executable() : Optional.empty();
    if (lightsOff && minio.isEmpty()) {
      throw CommandFailure.usage(
          "--lights-off needs minio on the PATH; get it with 'conda install conda-forge::minio-server'");
    }
    try (Demo demo = Demo.in(directory.root(), out, ports)) {
      if (clean) {
        demo.clean();
        return 0;
      }
      Thread hook = new Thread(demo::close, "shutdown");
      Runtime.getRuntime().addShutdownHook(hook);
      HostAndPort address = kill ? demo.runKilled() : run(demo, etcd, minio);
      if (!exit) {
        String url = address + demo.loginOptions();
        out.println();
        out.println("It keeps serving. In another terminal, try:");
        out.println("  ./mangonel sql --url " + url + " -c \"SELECT count(*) FROM lineitem\"");
        out.println("  ./mangonel jobs list --url " + url);
        out.println("  ./mangonel executors list --url " + url);
        out.println("Ctrl-C ends it.");
        Optional<CommandFailure> failure = demo.awaitEnd();
        if (failure.isPresent()) {
          throw failure.get();
        }
      }
      return 0;
    }
  }

  private HostAndPort run(Demo demo, Optional<Path> etcd, Optional<Path> minio) throws IOException {
    if (secure) {
      return demo.runSecure();
    }
    if (minio.isPresent()) {
      return demo.runLightsOff(minio.get());
    }
    return etcd.isPresent() ? demo.runHighlyAvailable(etcd.get()) : demo.run();
  }
}
