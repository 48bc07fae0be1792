package io.mangonel.scheduler.query;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.text.Confidential;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.sql.AccessParser;
import io.mangonel.rights.sql.AccessStatement;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The text of a statement for the audit log. A statement that was understood loses only its secret
 * values. Any other is cut where a secret may begin.
 */
final class AuditedSql {
  private static final String REDACTED = "[redacted]";

  /** A cut ends with a comment or a dollar quote, so that it cannot hide a part of a statement. */
  private static final String NO_END = "(?!\\*/|\\$[\\w\\P{ASCII}]*+\\$)";

  /** The query is optional, so that a text without any is passed only once. */
  private static final Pattern URL_QUERY =
      Pattern.compile(
          "(?i)((https?)?://(?:" + NO_END + "[^\\s'\"?])*+)(\\?(?:" + NO_END + "[^\\s'\"])++)?");

  /** A URL that is a text of its own may have spaces and quotes. */
  private static final Pattern WHOLE_URL =
      Pattern.compile("(?is)\\A((?:(https?)|\\w{1,32})://[^?]*+)(\\?.+)");

  /** A password may have a further @, or the slashes of a key of AWS. */
  private static final Pattern URL_LOGIN =
      Pattern.compile(
          "://(?:(?:" + NO_END + "[^\\s'\"/@])++@)++|://[\\w.-]++:(?!\\d+/)[\\w+/=]++@");

  private static final Pattern SPACE_OR_QUOTE = Pattern.compile("[\\s'\"]");
  private static final Pattern SECRET_NAME = Pattern.compile("(?i)passw|secret|token");

  private AuditedSql() {}

  /**
   * @param accepted whether the statement was run
   */
  static String of(String written, boolean accepted) {
    String sql = Confidential.withMaskedComments(written);
    Optional<Token> secret = secretSetting(sql);
    if (secret.isPresent()) {
      return accepted
          ? withoutUrlSecrets(withoutValues(sql))
          : sql.substring(0, secret.get().end()) + " " + REDACTED;
    }
    String text =
        switch (StatementHead.of(sql)) {
          case StatementHead.Query _,
              StatementHead.Copy _,
              StatementHead.Explain _,
              StatementHead.CreateView _,
              StatementHead.CreateMacro _,
              StatementHead.Setting _
              when accepted ->
              sql;
          case StatementHead _ -> ofAccess(sql).orElseGet(() -> Confidential.redacted(sql));
        };
    return withoutUrlSecrets(text);
  }

  /** Returns whether an error about this statement may quote a secret. */
  static boolean isConfidential(String sql) {
    return Confidential.holds(sql) || secretSetting(sql).isPresent();
  }

  /** Finds the name of a setting or variable that suggests a secret, also in a mistyped SET. */
  private static Optional<Token> secretSetting(String sql) {
    List<Token> head =
        Tokens.of(sql).stream().dropWhile(token -> token.isSymbol(';')).limit(3).toList();
    if (head.size() < 2 || !(head.getFirst().is("SET") || head.getFirst().is("PRAGMA"))) {
      return Optional.empty();
    }
    return head.stream()
        .takeWhile(Token::isIdentifier)
        .filter(name -> SECRET_NAME.matcher(name.value()).find())
        .findFirst();
  }

  static String ofPath(String path) {
    return withoutUrlSecrets(WHOLE_URL.matcher(path).replaceFirst(AuditedSql::withoutQuery));
  }

  /** Cuts logins and queries out of URLs, because a presigned URL is a credential. */
  static String withoutUrlSecrets(String text) {
    if (!text.contains("://")) {
      return text;
    }
    var quoted = new TextEdits(text);
    for (Token token : Tokens.of(text)) {
      String cut = WHOLE_URL.matcher(token.value()).replaceFirst(AuditedSql::withoutQuery);
      if (!cut.equals(token.value()) && SPACE_OR_QUOTE.matcher(token.value()).find()) {
        quoted.replace(token.start(), token.end(), Sql.literal(cut));
      }
    }
    return URL_LOGIN
        .matcher(URL_QUERY.matcher(quoted.edited()).replaceAll(AuditedSql::withoutQuery))
        .replaceAll("://" + REDACTED + "@");
  }

  /** In a bucket, a question mark without an assignment behind it is a wildcard. */
  private static String withoutQuery(MatchResult url) {
    String query = url.group(3);
    return query != null && (url.group(2) != null || query.contains("=")) ? "$1?" + REDACTED : "$0";
  }

  private static Optional<String> ofAccess(String sql) {
    try {
      return AccessParser.parse(sql, "")
          .map(parsed -> {
            List<Token> tokens = Tokens.of(sql);
            if (parsed instanceof AccessStatement.CreateSecret secret) {
              int options = tokens.stream().filter(Token::opens).findFirst().orElseThrow().end();
              return sql.substring(0, options)
                  + "TYPE "
                  + secret.type()
                  + ", SCOPE "
                  + secret.scopes().stream().map(Sql::literal).toList()
                  + ", "
                  + REDACTED
                  + ")";
            }
            boolean account =
                tokens.stream()
                    .filter(token -> !token.isSymbol(';'))
                    .limit(4)
                    .anyMatch(token -> token.is("USER") || token.is("ROLE"));
            return account && tokens.stream().anyMatch(token -> token.is("PASSWORD"))
                ? withoutValues(sql)
                : sql;
          });
    } catch (DeniedException malformed) {
      return Optional.empty();
    }
  }

  private static String withoutValues(String sql) {
    var text = new StringBuilder();
    int end = 0;
    for (Token token : Tokens.of(sql)) {
      if (token.kind() == Token.Kind.STRING || token.kind() == Token.Kind.NUMBER) {
        text.append(sql, end, token.start()).append(REDACTED);
        end = token.end();
      }
    }
    return text.append(sql, end, sql.length()).toString();
  }
}
