package io.mangonel.postgres.session;

import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.PgTokens;
import io.mangonel.planner.postgres.PgTokens.Part;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.TextEdits.Range;
import io.mangonel.planner.text.Token.Kind;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.postgres.session.PgCommand.Assign;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/** Recognizes the statements that a connection answers itself. */
final class PgCommandParser {
  private static final PgCommand FORWARDED = new PgCommand.Forwarded();
  private static final Set<String> SCROLLING =
      PgTokens.words("prior first last absolute relative backward - scroll");

  private final PgTokens tokens;
  private int at = 1;

  private PgCommandParser(PgTokens tokens) {
    this.tokens = tokens;
  }

  static PgCommand parse(PgTokens tokens) {
    var parser = new PgCommandParser(tokens);
    PgCommand command = tokens.size() == 0 ? new PgCommand.Empty() : parser.command();
    if (!command.equals(FORWARDED) && parser.at < tokens.size()) {
      throw parser.unexpected();
    }
    return command;
  }

  private PgCommand command() {
    return switch (tokens.word(0)) {
      case "begin" -> new PgCommand.Begin("BEGIN", modes(true));
      case "start" -> new PgCommand.Begin("START TRANSACTION", modes(true));
      case "commit", "end" -> end(true);
      case "rollback", "abort" -> end(false);
      case "savepoint" -> new PgCommand.Savepoint(name());
      case "release" -> new PgCommand.Release(skip("savepoint").name());
      case "set" -> set();
      case "reset" ->
          !isDotted() && accept("variable")
              ? FORWARDED
              : accept("all") ? new PgCommand.ResetAll() : new Assign(setting(), null, false);
      case "use" ->
          StatementHead.of(tokens.sql()) instanceof StatementHead.Use(String schema)
              ? whole(new Assign(PgSettings.SCHEMA, schema, false))
              : FORWARDED;
      case "show" -> {
        String name = tokens.name(at).isEmpty() ? "" : setting();
        yield at == tokens.size() ? new PgCommand.Show(name) : FORWARDED;
      }
      case "discard" ->
          accept("plans") || accept("sequences")
              ? new PgCommand.Ignored()
              : new PgCommand.Discard(oneOf("all", "temp", "temporary").equals("all"));
      case "deallocate" -> new PgCommand.Deallocate(skip("prepare").accept("all") ? null : name());
      case "unlisten" -> whole(new PgCommand.Ignored());
      case "declare" -> declare();
      case "fetch", "move" -> fetch();
      case "close" -> new PgCommand.CloseCursor(accept("all") ? null : name());
      case "copy" -> copy();
      default -> FORWARDED;
    };
  }

  private List<Assign> modes(boolean local) {
    skip("work", "transaction");
    String prefix = local ? "transaction_" : "default_transaction_";
    var modes = new ArrayList<Assign>();
    while (at < tokens.size()) {
      if (accept("isolation", "level")) {
        String level =
            accept("repeatable", "read")
                ? "repeatable read"
                : accept("read")
                    ? "read " + oneOf("committed", "uncommitted")
                    : oneOf("serializable");
        modes.add(new Assign(prefix + "isolation", level, local));
      } else if (accept("read")) {
        modes.add(
            new Assign(
                prefix + "read_only", oneOf("only", "write").equals("only") ? "on" : "off", local));
      } else {
        skip("not").oneOf("deferrable", ",");
      }
    }
    return modes;
  }

  private PgCommand end(boolean commit) {
    skip("work", "transaction");
    return !commit && accept("to")
        ? new PgCommand.RollbackTo(skip("savepoint").name())
        : new PgCommand.End(commit, !accept("and", "no", "chain") && accept("and", "chain"));
  }

  private PgCommand set() {
    if (!isDotted() && (accept("variable") || accept("global"))) {
      return FORWARDED;
    }
    if (accept("session", "characteristics", "as")) {
      return new PgCommand.SetModes(modes(false));
    }
    boolean local = !isDotted() && accept("local");
    if (!isDotted() && (tokens.at(at, "transaction") || accept("session", "transaction"))) {
      return new PgCommand.SetModes(modes(true));
    }
    String name = setting();
    skip("to", "=");
    if (accept("default") || (name.equals("timezone") && accept("local"))) {
      return new Assign(name, null, local);
    }
    if (name.equals("timezone") && accept("interval")) {
      String east = tokens.string(at++);
      skip("hour", "to", "minute");
      return new Assign(
          name, (east.startsWith("-") ? "GMT+" : "GMT-") + east.replaceFirst("^[-+]", ""), local);
    }
    var values = new StringJoiner(", ");
    do {
      var item = new Part(at, tokens.find(new Part(at, tokens.size()), ","));
      if (tokens.text(item).matches("[-+]?[\\d.]+")) {
        values.add(tokens.text(item));
        at = item.to();
      } else {
        values.add(tokens.get(at).kind() == Kind.STRING ? tokens.string(at++) : name());
      }
    } while (accept(","));
    return new Assign(name, values.toString(), local);
  }

  private String setting() {
    if (!isDotted()) {
      skip("session");
    }
    if (isDotted()) {
      var name = new StringJoiner(".");
      do {
        name.add(name());
      } while (accept("."));
      return name.toString();
    }
    if (accept("time", "zone")) {
      return "timezone";
    }
    if (accept("transaction", "isolation", "level")) {
      return "transaction_isolation";
    }
    return accept("authorization")
        ? "session_authorization"
        : accept("names") ? "client_encoding" : name();
  }

  /** In a name like {@code session.user_id} no word is a keyword. */
  private boolean isDotted() {
    return tokens.at(at + 1, ".");
  }

  private PgCommand declare() {
    String name = name();
    boolean binary = accept("binary");
    skip("insensitive", "asensitive", "no", "scroll").oneOf("cursor");
    boolean hold = !accept("without", "hold") && accept("with", "hold");
    oneOf("for");
    return whole(
        new PgCommand.Declare(
            name,
            binary,
            hold,
            TextEdits.keeping(
                tokens.sql(), new Range(tokens.get(at - 1).end(), tokens.sql().length()))));
  }

  private PgCommand fetch() {
    skip("forward", "next");
    long count =
        accept("all")
            ? Long.MAX_VALUE
            : tokens.get(at).value().matches("[0-9]{1,18}")
                ? Long.parseLong(tokens.get(at++).value())
                : 1;
    if (SCROLLING.contains(tokens.word(at)) && at < tokens.size() - 1) {
      throw PgResult.onlyForward();
    }
    return new PgCommand.Fetch(skip("from", "in").name(), count, tokens.at(0, "move"));
  }

  private PgCommand copy() {
    int to = tokens.find(new Part(1, tokens.size()), "to", "stdout");
    if (to == tokens.size() || to == 1) {
      return FORWARDED;
    }
    int open = tokens.find(new Part(1, to), "(");
    if (open < to && tokens.next(open) != Math.max(to, open + 2)) {
      at = tokens.next(open);
      throw unexpected();
    }
    var query = new TextEdits(tokens.sql());
    if (open == 1) {
      query.replace(0, tokens.get(1).end(), "");
    } else {
      query.replace(
          0,
          tokens.get(1).start(),
          "SELECT " + (open < to ? tokens.text(tokens.inside(open)) : "*") + " FROM ");
    }
    query.replace(tokens.get(open == 1 ? to - 1 : open).start(), tokens.sql().length(), "");
    at = to + 2;
    return new PgCommand.CopyOut(query, new PgCopy(copyOptions()));
  }

  /** Reads the options in parentheses, or those of the older syntax without. */
  private Map<String, List<String>> copyOptions() {
    var options = new HashMap<String, List<String>>();
    boolean listed = skip("with").accept("(");
    while (listed ? !accept(")") : at < tokens.size()) {
      String option = accept("force", "quote") ? "force_quote" : name();
      var values = new ArrayList<String>();
      if (option.equals("force_quote")) {
        boolean several = accept("(") || !listed;
        do {
          values.add(accept("*") ? "*" : name());
        } while (several && accept(","));
        if (several && listed) {
          oneOf(")");
        }
      } else if (option.equals("csv") || option.equals("binary")) {
        values.add(option);
        option = "format";
      } else {
        Kind kind = skip("as").tokens.get(at).kind();
        values.add(
            kind == Kind.STRING || (listed && kind != Kind.SYMBOL) ? tokens.string(at++) : "true");
      }
      options.put(option, values);
      skip(",");
    }
    return options;
  }

  private PgCommand whole(PgCommand command) {
    at = tokens.size();
    return command;
  }

  private boolean accept(String... sequence) {
    boolean found = tokens.at(at, sequence);
    at += found ? sequence.length : 0;
    return found;
  }

  private PgCommandParser skip(String... optional) {
    for (String word : optional) {
      accept(word);
    }
    return this;
  }

  private String oneOf(String... words) {
    if (!List.of(words).contains(tokens.word(at))) {
      throw unexpected();
    }
    return tokens.word(at++);
  }

  private String name() {
    if (tokens.name(at).isEmpty()) {
      throw unexpected();
    }
    PgLimits.check(tokens.name(at).length(), PgLimits.NAME_CHARACTERS_MAX, "characters in a name");
    return tokens.name(at++);
  }

  private PgException unexpected() {
    return at < tokens.size()
        ? new PgException(
            SqlState.SYNTAX_ERROR,
            "syntax error at or near \"" + tokens.get(at).value() + "\"",
            tokens.get(at).start())
        : new PgException(
            SqlState.SYNTAX_ERROR, "syntax error at end of input", tokens.sql().length());
  }
}
