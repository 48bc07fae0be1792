package io.mangonel.planner.iceberg;

import io.mangonel.objectstore.ScopedKeys;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.table.TableException;
import io.mangonel.rights.Access;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Keeps the configuration and the token of each catalogue and identity. It is thread-safe. */
public final class RestCatalogs {
  private static final int IDENTITIES_MAX = 1_000;

  /** A warehouse that is made anew may get another prefix. */
  private static final long CONFIGURATION_NS = TimeUnit.MINUTES.toNanos(5);

  private record Key(String attach, Map<String, String> secret) {}

  private record Known(RestCatalog catalog, RestCalls calls, long sinceNs) {}

  private final LruCache<Key, Known> known = new LruCache<>(IDENTITIES_MAX);

  /** Returns a catalogue under its shared identity if it has one, else under the user's. */
  public RestCatalog of(Attachment attachment, Access access) throws IOException {
    var key = new Key(attachment.sql(), secret(attachment, access));
    Known found = known.get(key).orElse(null);
    if (found == null || System.nanoTime() - found.sinceNs >= CONFIGURATION_NS) {
      RestCalls calls = found == null ? new RestCalls(attachment, key.secret) : found.calls;
      found = new Known(new RestCatalog(attachment, calls), calls, System.nanoTime());
      known.put(key, found);
    }
    return found.catalog;
  }

  private static Map<String, String> secret(Attachment attachment, Access access) {
    if (attachment.authorization().equals("none")) {
      return Map.of();
    }
    return attachment.secret().isEmpty()
        ? access.secret("iceberg", attachment.endpoint()).orElse(Map.of())
        : access
            .sharedSecret(attachment.secret())
            .orElseThrow(() ->
                new TableException(
                    "the catalogue %s needs the secret %s, which does not exist"
                        .formatted(attachment.name(), attachment.secret())));
  }

  /** Asks the catalogue again for the credentials that it vended when a plan was made. */
  public List<ScopedKeys> renew(TableRead.Vending vending, Access access) throws IOException {
    var attachment = Attachment.parse(vending.attach());
    List<String> name = vending.name();
    return of(attachment, access)
        .load(name.subList(0, name.size() - 1), name.getLast(), true)
        .map(table -> table.keysFor(vending.scopes()))
        .filter(keys -> !keys.isEmpty())
        .orElseThrow(() ->
            new TableException(
                "the catalogue %s no longer gives credentials for %s"
                    .formatted(attachment.name(), String.join(".", name))));
  }
}
