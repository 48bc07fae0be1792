package io.mangonel.planner.text;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps passwords and secrets out of jobs, logs and histories. It also knows them in mistyped
 * statements.
 */
public final class Confidential {
  private static final Pattern HINT =
      Pattern.compile("(?i)passw|secret|token|key_id|user|role|identified|://");
  private static final Pattern OPTION =
      Pattern.compile("(?i)password|(\\w+_)?(secret|token|key_id|access_key)|identified");

  /** A URL with a password, or with a key in its query. */
  private static final Pattern URL_WITH_SECRET =
      Pattern.compile(
          "(?is)[\\w+.:-]{1,32}://([^/@:]*+:([^/@]*+|(?!\\d+/)[^@]*+)@"
              + "|[^?]*+\\?.*?((secret|token|password)[\\w-]{0,32}|signature|\\bsig)=[\\w+/-])");

  /** An option with its value, in a text that cannot be taken apart. */
  private static final Pattern QUOTED_SECRET =
      Pattern.compile(
          "(?i)(?:password|secret|token|key_id|access_key|identified by)[ \\t=]{0,40}+'([^'\\n]++)'");

  /** A password in a connection string, as ATTACH takes it for other databases. */
  private static final Pattern CONNECTION_SECRET = Pattern.compile("(?i)\\bpassw(or)?d\\s*+=");

  private static final List<String> DEFINED =
      List.of("VIEW", "MACRO", "FUNCTION", "TYPE", "SCHEMA", "POLICY", "MASK");
  private static final List<String> HARMLESS = List.of("COPY", "REVOKE", "DROP", "USE", "RESET");

  /** The kind of a created thing is among this many words, as in CREATE OR REPLACE TEMP VIEW. */
  private static final int HEAD_WORDS = 5;

  private Confidential() {}

  /** Returns whether a text of one or more statements may hold a password or a secret. */
  public static boolean holds(String sql) {
    return start(sql) >= 0 || !withMaskedComments(sql).equals(sql);
  }

  /** Hides the secrets of statements that are commented out. All else keeps its place. */
  public static String withMaskedComments(String sql) {
    if (!(sql.contains("--") || sql.contains("/*")) || !QUOTED_SECRET.matcher(sql).find()) {
      return sql;
    }
    var masked = new StringBuilder(sql);
    int from = 0;
    for (Token token : Tokens.of(sql)) {
      mask(sql, from, token.start(), masked);
      from = token.end();
    }
    mask(sql, from, sql.length(), masked);
    return masked.toString();
  }

  private static void mask(String sql, int from, int to, StringBuilder masked) {
    for (MatchResult secret : QUOTED_SECRET.matcher(sql).region(from, to).results().toList()) {
      for (int at = secret.start(1); at < secret.end(1); at++) {
        // Spaces and the marks of comments stay, so that the statement means the same.
        if (Character.isLetterOrDigit(sql.charAt(at))) {
          masked.setCharAt(at, 'x');
        }
      }
    }
  }

  /** Returns the text up to the first place that may hold one. */
  public static String redacted(String sql) {
    int start = start(sql);
    return start < 0 ? sql : sql.substring(0, start) + "[redacted]";
  }

  /**
   * Returns an error's message without anything that it quotes of the statement's confidential
   * part.
   */
  public static String error(String message, String sql) {
    int start = start(sql);
    if (start < 0) {
      return message;
    }
    String told = message.split("(?<!\\s)\\s++LINE \\d+:| at or near ", 2)[0];
    // One character stands for each, because a later text could match within the longer mark.
    for (Token token : Tokens.of(sql.substring(start))) {
      if (token.kind() == Token.Kind.STRING && token.value().length() > 2) {
        told = told.replace(token.value(), "\0");
      }
    }
    return told.replace("\0", "[redacted]");
  }

  private static int start(String sql) {
    if (!HINT.matcher(sql).find()) {
      return -1;
    }
    Tokens.Scan scan = Tokens.scan(sql);
    int start = startAmong(scan.tokens());
    // Behind a missing quote, strings and words have changed places.
    Matcher raw = QUOTED_SECRET.matcher(sql);
    return scan.open() != Tokens.Open.NOTHING && raw.find() && (start < 0 || raw.start() < start)
        ? raw.start(1) - 1
        : start;
  }

  private static int startAmong(List<Token> tokens) {
    int first = 0;
    for (int end = 0; end <= tokens.size(); end++) {
      // A CREATE or ALTER in the middle follows a forgotten semicolon, or an EXPLAIN.
      if (end == tokens.size() || tokens.get(end).isSymbol(';') || begins(tokens, end)) {
        int start = start(tokens.subList(first, end));
        if (start >= 0) {
          return start;
        }
        first = end < tokens.size() && tokens.get(end).isSymbol(';') ? end + 1 : end;
      }
    }
    return -1;
  }

  private static int start(List<Token> statement) {
    int option = startOfOption(statement);
    for (Token token : statement) {
      if ((option < 0 || token.start() < option) && isSecretText(token, statement.getFirst())) {
        return token.start();
      }
    }
    return option;
  }

  private static boolean isSecretText(Token token, Token first) {
    return URL_WITH_SECRET.matcher(token.value()).lookingAt()
        || (first.is("ATTACH") && CONNECTION_SECRET.matcher(token.value()).find());
  }

  private static int startOfOption(List<Token> statement) {
    if (statement.size() < 2 || isHarmless(statement)) {
      return -1;
    }
    boolean account = isAccount(statement.get(1));
    for (int i = 1; i < statement.size(); i++) {
      Token before = statement.get(i - 1);
      Token token = statement.get(i);
      if (account && before.is("SET") && !token.is("PASSWORD")) {
        return -1;
      }
      boolean option =
          before.kind() != Token.Kind.STRING && OPTION.matcher(before.value()).matches();
      boolean name =
          before.is("SECRET")
              && i + 1 < statement.size()
              && statement.get(i + 1).isSymbol('(')
              && token.kind() == Token.Kind.WORD;
      if (option || (account && token.kind() == Token.Kind.STRING)) {
        return statement.get(name ? i + 1 : i).start();
      }
    }
    return -1;
  }

  private static boolean begins(List<Token> tokens, int at) {
    Token token = tokens.get(at);
    return at + 1 < tokens.size()
        && !(at > 0 && (tokens.get(at - 1).is("AS") || tokens.get(at - 1).isSymbol('.')))
        && ((token.is("CREATE") && tokens.get(at + 1).kind() == Token.Kind.WORD)
            || (token.is("ALTER") && isAccount(tokens.get(at + 1)))
            || (token.is("ATTACH") && tokens.get(at + 1).kind() == Token.Kind.STRING));
  }

  private static boolean isAccount(Token token) {
    return token.is("USER") || token.is("ROLE");
  }

  private static boolean isHarmless(List<Token> statement) {
    Token first = statement.getFirst();
    if (first.is("CREATE")) {
      return statement.stream()
          .limit(HEAD_WORDS)
          .takeWhile(token -> !isAccount(token) && !token.is("SECRET") && !token.isSymbol('('))
          .anyMatch(token -> DEFINED.stream().anyMatch(token::is));
    }
    if (first.is("GRANT")) { // MySQL's GRANT can set a password.
      return statement.stream()
          .dropWhile(token -> !token.is("TO"))
          .noneMatch(token -> token.is("IDENTIFIED") || token.is("PASSWORD"));
    }
    return first.isSymbol('(')
        || (statement.get(1).is("VARIABLE")
            && !(statement.size() > 2 && OPTION.matcher(statement.get(2).value()).matches()))
        || first.is("EXPLAIN")
        || StatementHead.QUERY_KEYWORDS.stream().anyMatch(first::is)
        || HARMLESS.stream().anyMatch(first::is);
  }
}
