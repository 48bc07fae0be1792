package io.mangonel.wire;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** The headers that carry information for which Flight SQL has no field. */
public final class ClientHeaders {
  /** The session whose settings apply and which {@code SET} changes: any text the client chose. */
  public static final String SESSION = "mangonel-session";

  /** The absolute path against which relative paths are resolved. */
  public static final String DIRECTORY = "mangonel-directory";

  /** A statement sent again under the same key is the same job. */
  public static final String IDEMPOTENCY_KEY = "mangonel-idempotency-key";

  /**
   * The number of schedulers that went away before their first answer to this statement. A
   * statement that may have crashed them is planned in a separate process first.
   */
  public static final String BROKEN_SENDS = "mangonel-broken-sends";

  /**
   * Says, with any value, that the client made the idempotency key itself, for this statement, and
   * has sent it nowhere before. A small read is then answered before the key is stored.
   */
  public static final String FIRST_SEND = "mangonel-first-send";

  /**
   * Says, with any value, that the client reads {@link AttachedRows}. The call then waits a moment
   * for a small read.
   */
  public static final String ATTACH_ROWS = "mangonel-attach-rows";

  /** Settings of this call alone, {@link #encode(SortedMap) encoded}. */
  public static final String SETTINGS = "mangonel-settings";

  /**
   * Says, with any value, that the client has changed its session before. A scheduler that does not
   * know the session then refuses the call with {@link #SESSION_LOST}, instead of running it
   * without what was set.
   */
  public static final String SESSION_CHANGED = "mangonel-session-changed";

  /**
   * This trailer of a refused call says that nothing was done and that the session must be set up
   * again.
   */
  public static final String SESSION_LOST = "mangonel-session-lost";

  /**
   * This trailer says that a read-only job was accepted but never stored. Its statement may be sent
   * again under the same key.
   */
  public static final String NEVER_STORED = "mangonel-never-stored";

  /**
   * This trailer marks an error that a scheduler sent. Without it the connection broke, and the
   * call's outcome is unknown.
   */
  public static final String ANSWERED = "mangonel-answered";

  /** The name, in {@link #SETTINGS}, of the time limit of a statement in milliseconds. */
  public static final String TIMEOUT_SETTING = "mangonel_statement_timeout_ms";

  private ClientHeaders() {}

  /** A header's value may hold ASCII only. */
  public static String encode(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  /** {@code name=value&...}, each part encoded. */
  public static String encode(SortedMap<String, String> settings) {
    return settings.entrySet().stream()
        .map(setting -> encode(setting.getKey()) + "=" + encode(setting.getValue()))
        .collect(Collectors.joining("&"));
  }
}
