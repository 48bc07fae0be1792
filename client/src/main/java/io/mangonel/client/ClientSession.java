package io.mangonel.client;

import io.mangonel.client.ClientException.Kind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.wire.Channels;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.UnusableHostException;
import io.mangonel.wire.VariableValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStatusCode;
import org.jspecify.annotations.Nullable;

/**
 * Statements of one session, over as many connections as it takes. While no scheduler is in reach
 * it tries again for a bounded time, one after the other: a statement is sent under its key, so it
 * runs once, and rows are read on from where the connection broke. One thread uses it, but for
 * {@link #interrupt}, {@link #abandon} and {@link #cancel}; its failures are {@link
 * ClientException}s.
 */
public final class ClientSession implements AutoCloseable {
  private static final String FORGOTTEN = "the scheduler had forgotten this session";
  private static final String MAY_RUN = "; the statement may still run: see 'mangonel jobs list'";

  private final Setup setup;
  private final ClientLogin login;
  private final String session = UUID.randomUUID().toString();
  private final Consumer<String> notices;
  private final SessionMemory memory = new SessionMemory();

  private volatile @Nullable SchedulerLink link;
  private volatile @Nullable Sent running;
  private int address;
  private boolean contacted;

  /** Gets a permit when a pause has to end. */
  private final Semaphore wakes = new Semaphore(0);

  private final @Nullable Presence presence;

  /** The thread that waits for a connection, or for the scheduler to take a statement. */
  private @Nullable Thread sending;

  /** Guards {@link #sending}, so that no interrupt comes after the wait that it is to end. */
  private final Object sendingLock = new Object();

  private volatile boolean interrupted;

  /** The key of the last statement to be cancelled, which may not have had a job by then. */
  private volatile String unwantedKey = "";

  private volatile boolean abandoned;
  private volatile boolean closed;

  /** How many writes were sent whose answer was not read to its end. */
  private final AtomicLong unendedWrites = new AtomicLong();

  /** What other threads need to know of {@link #memory}. */
  private volatile boolean sessionChanged;

  private volatile boolean restoring;

  /** Whether the statement that runs may have reached a scheduler. */
  private boolean mayHaveArrived;

  /**
   * How it talks.
   *
   * @param addresses schedulers, at least one; the first that answers is asked
   * @param directory what relative paths are relative to, absolute
   * @param settings of all statements
   * @param retryMs how long to try again while no scheduler answers, also at the first call
   */
  public record Setup(
      List<HostPort> addresses,
      String directory,
      SortedMap<String, String> settings,
      long retryMs) {
    public Setup {
      addresses = List.copyOf(addresses);
    }
  }

  /**
   * @param notices takes one line for a person each time that trying again begins
   */
  public ClientSession(Setup setup, Consumer<String> notices) {
    this(setup, ClientLogin.NONE, notices);
  }

  /** Makes a session that logs in. */
  public ClientSession(Setup setup, ClientLogin login, Consumer<String> notices) {
    this.login = login;
    this.setup = withUsableAddresses(setup, notices);
    this.notices = notices;
    this.presence = setup.addresses.size() > 1 ? Presence.watch(() -> link) : null;
  }

  /** An address to which no connection can be made would end all failing over. */
  private static Setup withUsableAddresses(Setup setup, Consumer<String> notices) {
    var usable = new ArrayList<HostPort>();
    var faults = new ArrayList<String>();
    for (HostPort each : setup.addresses) {
      try {
        var _ = Channels.builder(each.host(), each.port());
        usable.add(each);
      } catch (UnusableHostException e) {
        faults.add(e.getMessage() + "; that address is left out");
      }
    }
    if (usable.isEmpty()) {
      return setup;
    }
    faults.forEach(notices);
    return new Setup(usable, setup.directory, setup.settings, setup.retryMs);
  }

  /**
   * The statement that runs.
   *
   * @param info null until the scheduler has answered
   */
  private record Sent(String statement, String key, @Nullable FlightInfo info) {}

  /** Starts a statement. The rows of the one before are not read any more. */
  public QueryResult execute(String statement) {
    interrupted = false;
    abandoned = false;
    closed = false;
    mayHaveArrived = false;
    unendedWrites.addAndGet(StatementHead.writes(statement) ? 1 : 0);
    sessionChanged = memory.isChanged();
    restoring = memory.isLost();
    wakes.drainPermits();
    String key = UUID.randomUUID().toString();
    FlightInfo info = start(statement, key, Sends.NONE);
    // A change of the session needs no job, so it is done whether or not its answer is read.
    memory.ran(statement, info.getSchemaOptional().flatMap(VariableValues::of));
    overruling(statement)
        .ifPresent(
            name -> notices.accept(name + " is given for all statements, and stays as it is"));
    return new QueryResult(this, key, info);
  }

  /** Returns the setting of all statements that hides what this statement sets. */
  private Optional<String> overruling(String statement) {
    if (setup.settings.isEmpty()) {
      return Optional.empty();
    }
    String changed =
        switch (StatementHead.of(statement)) {
          case StatementHead.Use _ -> "schema";
          case StatementHead.Setting set -> (set.variable() ? "variable " : "") + set.name();
          case StatementHead _ -> "";
        };
    UnaryOperator<String> plain = name -> name.equalsIgnoreCase("search_path") ? "schema" : name;
    return setup.settings.keySet().stream()
        .filter(name -> plain.apply(name).equalsIgnoreCase(plain.apply(changed)))
        .findFirst();
  }

  private FlightInfo start(String statement, String key, Sends earlier) {
    running = new Sent(statement, key, null);
    FlightInfo info;
    try {
      info = sendAnywhere(statement, key, earlier);
    } catch (RuntimeException failed) {
      // A later cancel would send it again to find its job, and by then it might succeed.
      left(key);
      throw failed;
    }
    mayHaveArrived = true;
    running = new Sent(statement, key, info);
    if (isUnwanted(key)) {
      cancel();
    }
    return info;
  }

  /** Sends a statement once more, because its job is nowhere. Empty if a later one has started. */
  Optional<FlightInfo> sendAgain(String key) {
    return running(key).map(lost -> start(lost.statement, key, Sends.NONE.another(false)));
  }

  private Optional<Sent> running(String key) {
    return Optional.ofNullable(running).filter(sent -> sent.key.equals(key));
  }

  /** What one scheduler cannot take now, another may: each is asked once. */
  private FlightInfo sendAnywhere(String statement, String key, Sends earlier) {
    var refusals = new ArrayList<String>();
    var before = new AtomicReference<>(earlier);
    while (true) {
      try {
        return exchange("", to -> sendCounting(to, statement, key, before));
      } catch (ClientException e) {
        if (e.kind() != Kind.RETRYABLE || refusals.size() + 1 >= setup.addresses.size()) {
          throw isRead(statement) ? e : withEarlierTries(statement, e, refusals);
        }
        refusals.add(e.getMessage());
        disconnect();
      }
    }
  }

  /** The last scheduler may not know that an earlier try can still make the change. */
  private ClientException withEarlierTries(
      String statement, ClientException last, List<String> refusals) {
    var message = new StringBuilder(last.getMessage());
    Kind kind = last.kind();
    if (kind == Kind.RETRYABLE && mayHaveArrived) {
      message.append(MAY_RUN);
      // A program that sends what is retryable again would write twice.
      kind = StatementHead.writes(statement) ? Kind.ABANDONED : kind;
    }
    refusals.stream()
        .distinct()
        .filter(refusal -> !refusal.equals(last.getMessage()))
        .forEach(refusal -> message.append(" (an earlier try: ").append(refusal).append(')'));
    return new ClientException(kind, message.toString(), last.jobId(), last.getCause());
  }

  private static boolean isRead(String statement) {
    StatementHead head = StatementHead.of(statement);
    return (head instanceof StatementHead.Query
            || head instanceof StatementHead.Explain
            || (head instanceof StatementHead.Setting set && set.variable()))
        && !StatementHead.writes(statement);
  }

  private FlightInfo sendCounting(
      SchedulerLink to, String statement, String key, AtomicReference<Sends> before) {
    try {
      return interruptibly(() -> sendKeepingSession(to, statement, key, before.get()));
    } catch (FlightRuntimeException e) {
      boolean broke = LinkFailures.isOutOfReach(e) && !LinkFailures.isRefused(e);
      mayHaveArrived |= broke;
      before.updateAndGet(sends -> sends.another(broke));
      throw e;
    }
  }

  /** Makes a call that {@link #abandon} can end. */
  private <T> T interruptibly(Supplier<T> call) {
    synchronized (sendingLock) {
      sending = Thread.currentThread();
    }
    try {
      return call.get();
    } finally {
      synchronized (sendingLock) {
        if (sending == null) {
          var _ = Thread.interrupted(); // It is that of abandon(), and not the caller's.
        }
        sending = null;
      }
    }
  }

  /** A scheduler that has forgotten the session is told what it was before anything else. */
  private FlightInfo sendKeepingSession(
      SchedulerLink to, String statement, String key, Sends before) {
    if (!memory.isLost()) {
      try {
        return to.send(statement, key, memory.isChanged(), before);
      } catch (FlightRuntimeException e) {
        if (!LinkFailures.isSessionLost(e)) {
          throw e;
        }
        memory.lost();
      }
    }
    restoring = true;
    restore(to);
    sessionChanged = memory.isChanged();
    restoring = false;
    return to.send(statement, key, memory.isChanged(), before.another(false));
  }

  /**
   * Repeats the changes of a lost session. After a broken connection it goes on where it was. A
   * change that is refused fails the statement, whose answer might be wrong without it.
   */
  private void restore(SchedulerLink to) {
    if (memory.giveUpIfIncomplete()) {
      throw new ClientException(
          Kind.FAILED,
          FORGOTTEN + ", which had too many changes to repeat; set what you need again",
          "",
          null);
    }
    for (var next = memory.toRepeat(); next.isPresent(); next = memory.toRepeat()) {
      try {
        var _ =
            to.send(
                next.get().statement(),
                memory.key(),
                memory.isChanged(),
                Sends.NONE.another(false));
        memory.repeated();
      } catch (FlightRuntimeException e) {
        if (LinkFailures.isSessionLost(e)) {
          memory.lost();
        } else if (e.status().code() == FlightStatusCode.INVALID_ARGUMENT) {
          if (memory.refused()) {
            continue;
          }
          throw new ClientException(
              Kind.FAILED,
              FORGOTTEN
                  + ", and "
                  + next.get().name()
                  + " cannot be set again: "
                  + e.status().description(),
              "",
              e);
        }
        throw e;
      }
    }
    notices.accept(
        FORGOTTEN + "; set again: " + (memory.names().isEmpty() ? "nothing" : memory.names()));
  }

  /** The answer of the statement with this key was read to its end. */
  void ended(String key) {
    if (running(key).filter(sent -> StatementHead.writes(sent.statement)).isPresent()) {
      unendedWrites.decrementAndGet();
    }
    left(key);
  }

  /** Whether the statement with this key was to be cancelled, perhaps while nobody was in reach. */
  boolean isUnwanted(String key) {
    return key.equals(unwantedKey);
  }

  /** Nobody reads the rows of the statement with this key any more. */
  void left(String key) {
    if (running(key).isPresent()) {
      running = null;
    }
  }

  /** Whether {@link #interrupt} was called since the statement began. */
  public boolean isInterrupted() {
    return interrupted;
  }

  /**
   * Asks until there is an answer, for as long as a statement is tried.
   *
   * @param question asked once per connection; has to be harmless when asked twice
   */
  public <T> T ask(Function<SchedulerLink, T> question) {
    abandoned = false;
    closed = false;
    return exchange("", to -> askOrGiveUp(to, question));
  }

  /** A scheduler that lets the deadline of a question pass is left like one that is down. */
  private static <T> T askOrGiveUp(SchedulerLink to, Function<SchedulerLink, T> question) {
    try {
      return question.apply(to);
    } catch (FlightRuntimeException e) {
      if (e.status().code() == FlightStatusCode.TIMED_OUT && !LinkFailures.isAnswered(e)) {
        to.channel().breakOff();
      }
      throw e;
    }
  }

  /** Asks once; empty without an answer. */
  public <T> Optional<T> askOnce(Function<SchedulerLink, T> question) {
    try {
      return Optional.of(question.apply(connect()));
    } catch (FlightRuntimeException e) {
      return Optional.empty();
    }
  }

  /** Asks once, if there is a connection; empty without an answer. From any thread. */
  public <T> Optional<T> askNow(Function<SchedulerLink, T> question) {
    SchedulerLink open = link;
    try {
      return open == null ? Optional.empty() : Optional.of(question.apply(open));
    } catch (FlightRuntimeException e) {
      return Optional.empty();
    }
  }

  <T> T exchange(String jobId, Function<SchedulerLink, T> exchange) {
    var tries = new ExchangeTries(setup, notices, wakes);
    while (true) {
      endIfStopped(null, jobId);
      SchedulerLink asked = connect();
      try {
        if (interruptibly(() -> tries.begin(asked.channel()))) {
          endIfAbandoned(null, jobId);
        }
        T answer = exchange.apply(asked);
        contacted = true;
        return answer;
      } catch (FlightRuntimeException e) {
        endIfAbandoned(e, jobId);
        endIfStopped(e, jobId);
        if (e.status().code() == FlightStatusCode.UNAUTHENTICATED
            && asked.channel().hasOldCertificate()) {
          closeLink();
          continue;
        }
        Miss miss = asked.channel().explain(e).orElse(null);
        if (miss == null) {
          contacted = true;
          throw LinkFailures.exception(e, asked.address(), jobId);
        }
        disconnect();
        if (!tries.awaitNextTry(asked.address(), e, miss, contacted)) {
          throw new ClientException(
              Kind.UNREACHABLE, tries.nobodyAnswers() + openWrite(), jobId, e);
        }
        endIfAbandoned(e, jobId);
      }
    }
  }

  private void endIfAbandoned(@Nullable FlightRuntimeException e, String jobId) {
    if (abandoned) {
      disconnect();
      throw new ClientException(Kind.ABANDONED, "not waiting any longer" + MAY_RUN, jobId, e);
    }
  }

  /** Either ends a call as a broken connection does, after which it would be made again. */
  private void endIfStopped(@Nullable FlightRuntimeException e, String jobId) {
    if (closed || Thread.currentThread().isInterrupted()) {
      String reason = closed ? "the client is closed" : "the thread is interrupted";
      throw new ClientException(Kind.ABANDONED, reason + (mayHaveArrived ? MAY_RUN : ""), jobId, e);
    }
  }

  private String openWrite() {
    Sent sent = running;
    return sent != null && mayHaveArrived && StatementHead.writes(sent.statement)
        ? " (the write may go on when one is back: see 'mangonel jobs list' before you repeat it)"
        : "";
  }

  private SchedulerLink connect() {
    SchedulerLink open = link;
    if (open == null) {
      open = newLink(setup.addresses.get(address));
      link = open;
      if (closed) {
        closeLink();
      }
    }
    return open;
  }

  private SchedulerLink newLink(HostPort to) {
    return SchedulerLink.forStatements(to, session, setup.directory, setup.settings, login);
  }

  /** The next exchange goes to the next address. */
  private void disconnect() {
    address = (address + 1) % setup.addresses.size();
    closeLink();
  }

  private void closeLink() {
    SchedulerLink open = link;
    link = null;
    if (open != null) {
      open.close();
    }
  }

  /**
   * Stops reading the answer, if it is being read, and asks for the end of the statement; from any
   * thread, and only for a short time.
   */
  public void interrupt() {
    interrupted = true;
    if (link == null) {
      abandon();
    } else {
      cancel();
    }
  }

  /** Stops waiting for whatever is waited for, whatever comes of the statement; from any thread. */
  public void abandon() {
    abandoned = true;
    wakes.release();
    SchedulerLink open = link;
    if (open != null) {
      open.abandon();
    }
    synchronized (sendingLock) {
      if (sending != null) {
        sending.interrupt();
        sending = null;
      }
    }
  }

  /**
   * Asks for the end of the statement that runs, of any scheduler that answers; from any thread,
   * and only for a short time.
   */
  public void cancel() {
    Optional.ofNullable(running).ifPresent(this::cancel);
  }

  /** Cancels the statement with this key, and never a later one. */
  void cancel(String key) {
    running(key).ifPresent(this::cancel);
  }

  private void cancel(Sent sent) {
    unwantedKey = sent.key;
    if (!cancelledAnywhere(sent) && isUnansweredRead(sent)) {
      // No job of it is known yet, so the end of its call is all that can stop it.
      abandon();
    }
  }

  /**
   * A change is not given up like that, because its caller must learn whether it was done. A
   * variable is, because its query may have no end.
   */
  private boolean isUnansweredRead(Sent sent) {
    return sent.equals(running) && sent.info == null && isRead(sent.statement);
  }

  private boolean cancelledAnywhere(Sent sent) {
    SchedulerLink open = link;
    if (open != null && cancelled(open, sent)) {
      return true;
    }
    for (HostPort other : setup.addresses) {
      if (open == null || !other.equals(open.address())) {
        try (SchedulerLink brief = newLink(other)) {
          if (cancelled(brief, sent)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private boolean cancelled(SchedulerLink at, Sent sent) {
    FlightInfo info = sent.info;
    if (info == null && !restoring) {
      // Perhaps it runs already, and only the answer is on its way: its key names it.
      info = at.sendBriefly(sent.statement, sent.key, sessionChanged).orElse(null);
    }
    return info != null && at.cancel(info);
  }

  /** Ends the connection and all waiting for it. A later statement makes a new one. */
  @Override
  public void close() {
    closed = true;
    wakes.release();
    if (presence != null) {
      presence.close();
    }
    SchedulerLink open = link;
    // A write that is planned again needs the session's definitions.
    if (open != null && memory.isChanged() && unendedWrites.get() == 0) {
      open.closeSession();
    }
    closeLink();
  }
}
