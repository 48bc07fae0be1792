package io.mangonel.scheduler.job;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.mangonel.core.record.JobRequest;
import io.mangonel.objectstore.ScopedKeys;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.iceberg.RestCatalogs;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.rights.Access;
import io.mangonel.rights.DeniedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Gets the credentials that catalogues vend for a job's tables, in the name of the job's user. A
 * slow catalogue is asked in the background, because the launches of other jobs wait behind this
 * one.
 */
final class VendedKeys {
  /**
   * Launches share an answer this long after its first use. Credentials last minutes at the least.
   */
  private static final Duration SHARED = Duration.ofMinutes(1);

  private static final Duration LAUNCH_WAIT = Duration.ofMillis(500);

  /**
   * An answer that took this long may have outlasted its attempt's reservation (rule T9). It serves
   * the next attempt too, which would otherwise be late in the same way.
   */
  private static final Duration LATE = Duration.ofSeconds(1);

  /** A catalogue is waited for as long as an object store. */
  private static final Duration PATIENCE =
      Duration.ofMillis(StoreSettings.Patience.DEFAULTS.retryMs());

  /** A repeated task does not get the credentials with which it has failed. */
  private record Key(Subject subject, int attempt) {}

  /** A request outlasts the attempt that made it, which is given up after a few seconds. */
  private record Subject(JobRequest job, TableRead.Vending table) {}

  private record Request(Future<List<ScopedKeys>> answer, long sinceNs) {}

  private final RestCatalogs catalogs = new RestCatalogs();
  private final Cache<Key, List<ScopedKeys>> recent =
      CacheBuilder.newBuilder().expireAfterWrite(SHARED).build();
  private final Cache<Subject, Request> pending =
      CacheBuilder.newBuilder().expireAfterAccess(PATIENCE).build();

  /**
   * @throws IOException while the catalogue has not answered
   * @throws DeniedException if the job has to end
   */
  List<ScopedKeys> of(
      JobRequest job, List<TableRead.Vending> tables, int attempt, Supplier<Access> access)
      throws IOException {
    List<ScopedKeys> keys = new ArrayList<>();
    Map<Key, Request> asked = new HashMap<>();
    for (TableRead.Vending table : tables) {
      var key = new Key(new Subject(job, table), attempt);
      Optional.ofNullable(recent.getIfPresent(key))
          .ifPresentOrElse(keys::addAll, () -> asked.put(key, ask(key.subject, access.get())));
    }
    Map<Key, List<ScopedKeys>> answers = new HashMap<>();
    for (var request : asked.entrySet()) {
      answers.put(request.getKey(), await(request.getValue()));
    }
    recent.putAll(answers);
    answers.forEach((key, answer) -> {
      if (System.nanoTime() - requireNonNull(asked.get(key)).sinceNs > LATE.toNanos()) {
        recent.put(new Key(key.subject, attempt + 1), answer);
      }
    });
    answers.keySet().forEach(key -> pending.invalidate(key.subject));
    answers.values().forEach(keys::addAll);
    return keys;
  }

  private Request ask(Subject subject, Access user) {
    return pending
        .asMap()
        .computeIfAbsent(
            subject,
            _ -> {
              var answer = new FutureTask<>(() -> renew(subject.table, user));
              Thread.startVirtualThread(answer);
              return new Request(answer, System.nanoTime());
            });
  }

  private static List<ScopedKeys> await(Request request) throws IOException {
    try {
      return request.answer.get(
          request.sinceNs + LAUNCH_WAIT.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException refused) {
      throw new DeniedException(String.valueOf(Throwables.getRootCause(refused).getMessage()));
    } catch (TimeoutException slow) {
      throw new IOException("the catalogue has not answered yet", slow);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the scheduler stops");
    }
  }

  /** Each try has its own pauses. */
  private List<ScopedKeys> renew(TableRead.Vending table, Access user) throws IOException {
    long startNs = System.nanoTime();
    while (true) {
      try {
        return catalogs.renew(table, user);
      } catch (IOException silent) {
        if (System.nanoTime() - startNs > PATIENCE.toNanos()) {
          throw silent;
        }
      }
    }
  }
}
