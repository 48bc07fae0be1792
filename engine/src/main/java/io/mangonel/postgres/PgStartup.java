package io.mangonel.postgres;

import io.mangonel.planner.names.Definition;
import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.frame.PgMessage;
import io.mangonel.postgres.frame.PgOutput;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first message of a connection.
 *
 * @param token whether the password is an OIDC token, which SCRAM cannot check
 * @param settings by names in lower case
 */
record PgStartup(String user, String database, boolean token, Map<String, String> settings) {
  private static final int MAJOR = 3;
  private static final Pattern SETTING =
      Pattern.compile("\\G\\s*(?:-c\\s*|--)([^=\\s]+)=((?:[^\\\\\\s]|\\\\.)*+)");

  /** Reads the message, and tells a client that asks for more that the protocol is 3.0. */
  static PgStartup read(int version, PgMessage message, PgOutput output) {
    if (version >>> 16 != MAJOR) {
      throw new PgException(
          SqlState.NOT_SUPPORTED, "unsupported frontend protocol: the server speaks 3.0");
    }
    var settings = new LinkedHashMap<String, String>();
    var extensions = new ArrayList<String>();
    for (String name = message.string(); !name.isEmpty(); name = message.string()) {
      String value = message.string();
      if (name.startsWith("_pq_.")) {
        extensions.add(name);
      } else if (name.equals("options")) {
        readOptions(value, settings);
      } else {
        settings.put(name.toLowerCase(Locale.ROOT), value);
      }
    }
    if (version != MAJOR << 16 || !extensions.isEmpty()) {
      extensions.forEach(output.begin('v').int32(MAJOR << 16).int32(extensions.size())::string);
      output.end();
    }
    String user = settings.remove("user");
    if (user == null || user.isEmpty()) {
      throw new PgException(SqlState.INVALID_AUTHORIZATION, "the startup message names no user");
    }
    return new PgStartup(
        user,
        Objects.requireNonNullElse(settings.remove("database"), ""),
        "token".equals(settings.remove("mangonel_login")),
        settings);
  }

  private static void readOptions(String options, Map<String, String> settings) {
    Matcher setting = SETTING.matcher(options);
    int end = 0;
    while (setting.find()) {
      settings.put(
          setting.group(1).toLowerCase(Locale.ROOT).replace('-', '_'),
          setting.group(2).replaceAll("\\\\(.)", "$1"));
      end = setting.end();
    }
    if (!options.substring(end).isBlank()) {
      throw new PgException(SqlState.SYNTAX_ERROR, "options are written as -c name=value");
    }
  }

  /** Accepts the one database, also by the names that clients use when they are given none. */
  void checkDatabase() {
    if (!List.of(Definition.DATABASE, "", "postgres", user).contains(database)) {
      throw new PgException(
          SqlState.UNDEFINED_DATABASE,
          "database \""
              + database
              + "\" does not exist: connect to \""
              + Definition.DATABASE
              + "\"");
    }
  }
}
