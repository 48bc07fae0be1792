package io.mangonel.planner.write;

import io.mangonel.core.Texts;
import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.stage.WriteTarget;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** The checks of a COPY whose target is in an object store. */
final class StoreTarget {
  /** Planning does not wait longer for a store. The tasks do, and publishing looks again. */
  private static final long LOOK_MS = 5_000;

  private StoreTarget() {}

  /** Returns an allowed URL in the form that lists have it, without final slashes. */
  static String path(String written) throws RejectedException {
    ObjectUrl url = ObjectUrl.parse(written);
    if (url.isWeb()) {
      throw new RejectedException("COPY cannot write to a web server: use s3:// or gs://");
    }
    return Texts.withoutLastSlashes(url.text());
  }

  /** Returns the prefix beside a target, if there is one and it is allowed. */
  static Optional<String> parent(String path, ObjectStores stores) {
    return ObjectUrl.parse(path).key().isEmpty()
        ? Optional.empty()
        : Optional.of(path.substring(0, path.lastIndexOf('/')))
            .filter(parent -> stores.allows(parent) && stores.signsAlike(parent, path));
  }

  /** Says why the statement would fail, before it does its work. */
  static Optional<String> obstacle(WriteTarget target, ObjectStores stores) {
    var look = new FutureTask<>(() -> look(target, stores));
    Thread.ofPlatform().daemon().name("copy-target").start(look);
    try {
      return look.get(LOOK_MS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      return failed.getCause() instanceof ObjectStoreException refused
              && refused.kind() != ObjectStoreException.Kind.UNAVAILABLE
          ? Optional.of(refused.getMessage())
          : Optional.empty();
    } catch (TimeoutException slow) {
      return Optional.empty();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } finally {
      look.cancel(true);
    }
  }

  private static Optional<String> look(WriteTarget target, ObjectStores stores) throws IOException {
    var filled = new AtomicBoolean();
    stores.list(
        target.path() + "/",
        true,
        _ -> {
          filled.set(true);
          return false;
        });
    if (target.directory()
        && !target.parent().equals(target.path())
        && stores.head(target.path()).filter(object -> object.bytes() > 0).isPresent()) {
      return Optional.of("'" + target.path() + "' is a file, not a directory");
    }
    return CopyTarget.obstacle(target, filled.get(), filled::get);
  }
}
