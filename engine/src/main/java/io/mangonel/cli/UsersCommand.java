package io.mangonel.cli;

import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.client.StatementSession;
import io.mangonel.cli.client.TextTable;
import io.mangonel.cli.options.ClientOptions;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.cli.options.DirectoryOptions;
import io.mangonel.cli.options.EtcdOptions;
import io.mangonel.cli.options.Passwords;
import io.mangonel.flightsql.AdminActions;
import io.mangonel.identity.ScramVerifier;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.login.TokenKeys;
import io.mangonel.planner.ir.Sql;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.StateStores;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mangonel users}: manages users, through a scheduler or directly in the state store. */
@Command(
    mixinStandardHelpOptions = true,
    name = "users",
    header = "Add, list and remove users, and set passwords.",
    description = {
      "",
      "With --url it asks a scheduler, as an admin or with a node's certificate. Without, it opens"
          + " the state store itself, which is how the first admin is made:",
      "",
      "  mangonel users add ada --admin --state etcd:https://etcd1:2379",
      ""
    },
    synopsisSubcommandLabel = "COMMAND")
final class UsersCommand {
  @Spec private CommandSpec spec = CommandSpec.create();

  /** Made by picocli. */
  UsersCommand() {}

  /** The scheduler or the store that has the users. */
  static final class Where {
    @Mixin private ClientOptions client = new ClientOptions();
    @Mixin private DirectoryOptions directory = new DirectoryOptions();
    @Mixin private EtcdOptions etcd = new EtcdOptions();

    @Option(
        names = "--state",
        paramLabel = "S",
        description =
            "As for the scheduler; unused beside a written --url. Default: rocksdb:state below --dir.")
    private @Nullable String state;

    private String state() {
      return SchedulerCommand.checkedState(
          state == null ? SchedulerCommand.ROCKSDB + directory.root().resolve("state") : state);
    }

    private String suffix() {
      return client.namesScheduler() ? "" : " in " + state();
    }

    /** A change of a new, empty store would look like a success. */
    private void requireStore() {
      String chosen = state();
      if (chosen.startsWith(SchedulerCommand.ROCKSDB)
          && !Files.exists(
              Path.of(chosen.substring(SchedulerCommand.ROCKSDB.length()), "CURRENT"))) {
        throw CommandFailure.failed(
            "there is no store at " + chosen + ": give --url, or the scheduler's --state");
      }
    }

    private void withStore(Consumer<StateBackend> work) {
      if (state().equals("memory")) {
        throw CommandFailure.usage("only its scheduler can reach a store in memory: give --url");
      }
      SchedulerConfig config = SchedulerConfig.local(state(), List.of()).withEtcd(etcd.settings());
      // A failed write also shows in the outcome of its commit.
      try (StateBackend store = StateStores.open(config, _ -> {}).store()) {
        work.accept(store);
      } catch (IOException | StateException e) {
        String message = String.valueOf(e.getMessage());
        throw CommandFailure.failed(
            message.contains("in use")
                ? message
                    + ": ask its scheduler, with --url and the node's --tls-cert,"
                    + " --tls-key and --tls-ca"
                : message);
      }
    }

    /** Makes a change by a statement, or by an edit of the store. */
    private void change(String sql, Function<UserStore, UserStore.Edit> edit) throws IOException {
      if (client.namesScheduler()) {
        run(client, sql);
        return;
      }
      withStore(store -> {
        switch (edit.apply(new UserStore(store))) {
          case UserStore.Edit.Wrong(String message) ->
              throw CommandFailure.failed(message + suffix());
          case UserStore.Edit.Ready(var guards, var operations) -> {
            if (!(store.commit(guards, operations) instanceof StateBackend.CommitOutcome.Done)) {
              throw CommandFailure.failed("the state store did not confirm the change; try again");
            }
          }
        }
      });
    }
  }

  /** The source of a new password. */
  static final class NewPassword {
    @Option(
        names = "--new-password-file",
        paramLabel = "FILE",
        description = "File whose first line is the new password. Default: ask for it.")
    private @Nullable Path file;

    @Option(names = "--no-password", description = "The user logs in only by certificate or OIDC.")
    private boolean none;

    /** Only the verifier leaves this process. */
    private @Nullable ScramVerifier verifier() {
      if (none && file != null) {
        throw CommandFailure.usage("give --no-password or --new-password-file, not both");
      }
      try {
        return none
            ? null
            : ScramVerifier.of(file == null ? ask() : Passwords.read("--new-password-file", file));
      } catch (IllegalArgumentException e) {
        throw CommandFailure.usage(String.valueOf(e.getMessage()));
      }
    }

    private static String ask() {
      String otherwise = "give --new-password-file or --no-password";
      String password = Passwords.ask("New password: ", otherwise);
      if (!password.equals(Passwords.ask("Repeat it: ", otherwise))) {
        throw CommandFailure.failed("the two passwords differ");
      }
      return password;
    }
  }

  @Command(mixinStandardHelpOptions = true, name = "add", header = "Add a user.")
  void add(
      @Mixin Where where,
      @Mixin NewPassword password,
      @Option(names = "--admin", description = "The user may do everything.") boolean admin,
      @Parameters(paramLabel = "NAME", description = "The user's name.") String name)
      throws IOException {
    checkName(name);
    ScramVerifier verifier = password.verifier();
    where.change(
        "CREATE USER " + Sql.identifier(name) + (admin ? " SUPERUSER" : "") + clause(verifier),
        users -> users.create(StoredUser.of(name, admin, verifier)));
    print("added the " + (admin ? "admin " : "user ") + name + where.suffix());
  }

  @Command(
      mixinStandardHelpOptions = true,
      name = "password",
      header = "Set a user's password, which ends their logins.")
  void password(
      @Mixin Where where,
      @Mixin NewPassword password,
      @Parameters(paramLabel = "NAME", description = "The user's name.") String name)
      throws IOException {
    checkName(name);
    ScramVerifier verifier = password.verifier();
    where.change(
        "ALTER USER " + Sql.identifier(name) + clause(verifier),
        users -> users.alter(name, user -> user.withVerifier(verifier)));
    print("changed the password of " + name + where.suffix());
  }

  @Command(
      mixinStandardHelpOptions = true,
      name = "remove",
      header = "Remove a user with their grants. This always asks a scheduler.")
  void remove(
      @Mixin ClientOptions client,
      @Parameters(paramLabel = "NAME", description = "The user's name.") String name)
      throws IOException {
    checkName(name);
    run(client, "DROP USER " + Sql.identifier(name));
    print("removed the user " + name);
  }

  @Command(mixinStandardHelpOptions = true, name = "list", header = "List the users.")
  void list(@Mixin Where where) throws IOException {
    var table = new TextTable("NAME", "ADMIN");
    if (where.client.namesScheduler()) {
      run(where.client, "SHOW USERS").forEach(row -> table.row(row.get(0), row.get(1)));
    } else {
      where.withStore(store ->
          new UserStore(store)
              .list()
              .forEach(user -> table.row(user.name(), String.valueOf(user.admin()))));
    }
    print(table.toString());
  }

  @Command(
      mixinStandardHelpOptions = true,
      name = "rotate-keys",
      header = "Replace the keys that sign tokens.")
  void rotateKeys(
      @Mixin Where where,
      @Option(names = "--revoke", description = "Make all existing tokens invalid at once.")
          boolean revoke) {
    if (where.client.namesScheduler()) {
      SchedulerConnection.ask(where.client, AdminActions.KEYS_ROTATE, revoke ? "revoke" : "");
    } else {
      where.requireStore();
      where.withStore(store -> {
        var keys = new TokenKeys(store);
        if (keys.isEmpty() && new UserStore(store).list().isEmpty()) {
          throw CommandFailure.failed(
              "there are neither users nor keys"
                  + where.suffix()
                  + ": give the scheduler's --state and --etcd-prefix");
        }
        keys.rotate(revoke);
      });
    }
    print(
        "rotated the keys"
            + where.suffix()
            + "; existing tokens "
            + (revoke ? "are invalid" : "stay valid"));
  }

  static void checkName(String name) {
    Optional<String> problem = UserStore.nameProblem(name);
    if (problem.isPresent()) {
      throw CommandFailure.usage(problem.get());
    }
  }

  private static String clause(@Nullable ScramVerifier verifier) {
    return " PASSWORD " + (verifier == null ? "NULL" : Sql.literal(verifier.text()));
  }

  private static List<List<String>> run(ClientOptions client, String sql) throws IOException {
    try (var session =
        new StatementSession(
            client.addresses(),
            client.login(),
            new TreeMap<>(),
            client.retryMs(),
            notice -> System.err.println("mangonel: " + notice))) {
      List<List<String>> rows = new ArrayList<>();
      session.read(
          session.execute(sql),
          batch ->
              IntStream.range(0, batch.getRowCount())
                  .forEach(row ->
                      rows.add(
                          batch.getFieldVectors().stream()
                              .map(column -> String.valueOf(column.getObject(row)))
                              .toList())));
      return rows;
    }
  }

  private void print(String text) {
    spec.commandLine().getOut().println(text);
  }
}
