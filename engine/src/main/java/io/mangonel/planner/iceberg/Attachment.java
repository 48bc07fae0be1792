package io.mangonel.planner.iceberg;

import io.mangonel.core.Texts;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/**
 * What {@code ATTACH 'warehouse' AS lake (TYPE iceberg, ENDPOINT '...')} says. It holds no
 * credentials.
 *
 * @param secret the secret that everybody uses; empty if each user has their own
 * @param authorization {@code oauth2}, {@code sigv4} or {@code none}
 * @param vended whether the catalogue is asked for the credentials of its files
 */
public record Attachment(
    String name,
    String warehouse,
    String endpoint,
    String tokenServer,
    String secret,
    String authorization,
    boolean vended,
    boolean ifNotExists) {
  private static final String FORM =
      "write ATTACH 'warehouse' AS name (TYPE iceberg, ENDPOINT 'https://...', READ_ONLY)";

  private static final List<String> OPTIONS =
      List.of(
          "TYPE",
          "ENDPOINT",
          "READ_ONLY",
          "SECRET",
          "AUTHORIZATION_TYPE",
          "OAUTH2_SERVER_URI",
          "ACCESS_DELEGATION_MODE",
          "SUPPORT_NESTED_NAMESPACES");

  /** Reads a statement, and throws a {@link TableException} if it is wrong. */
  public static Attachment parse(String sql) {
    var tokens = new ArrayDeque<>(Tokens.of(sql));
    tokens.removeIf(token -> token.isSymbol(';'));
    take(tokens, token -> token.is("ATTACH"));
    skip(tokens, "DATABASE");
    boolean ifNotExists = skip(tokens, "IF") && skip(tokens, "NOT") && skip(tokens, "EXISTS");
    skip(tokens, "DATABASE");
    String warehouse = take(tokens, token -> token.kind() == Token.Kind.STRING);
    String name = skip(tokens, "AS") ? take(tokens, Token::isName) : warehouse;
    Map<String, String> options = new HashMap<>();
    for (String mark = take(tokens, token -> token.isSymbol('('));
        !mark.equals(")");
        mark = take(tokens, token -> token.isSymbol(',') || token.isSymbol(')'))) {
      String option =
          take(tokens, token -> token.kind() == Token.Kind.WORD).toUpperCase(Locale.ROOT);
      if (!OPTIONS.contains(option)) {
        throw new TableException(
            "ATTACH does not take %s; its options are %s. Credentials belong in CREATE SECRET"
                .formatted(option, String.join(", ", OPTIONS)));
      }
      String value =
          !tokens.isEmpty() && tokens.getFirst().isName() ? tokens.removeFirst().value() : "";
      if (options.put(option, value) != null) {
        throw new TableException("the option " + option + " is given twice");
      }
      if (option.equals("SECRET") && value.isEmpty()) {
        throw new TableException("SECRET needs the name of a secret");
      }
    }
    String endpoint = Texts.withoutLastSlashes(options.getOrDefault("ENDPOINT", ""));
    String tokenServer = options.getOrDefault("OAUTH2_SERVER_URI", endpoint + "/v1/oauth/tokens");
    if (!tokens.isEmpty()
        || !options.getOrDefault("TYPE", "").equalsIgnoreCase("iceberg")
        || !ObjectUrl.isEndpoint(endpoint)
        || !ObjectUrl.isEndpoint(tokenServer)) {
      throw wrong();
    }
    return new Attachment(
        name,
        warehouse,
        endpoint,
        tokenServer,
        options.getOrDefault("SECRET", ""),
        oneOf(options, "AUTHORIZATION_TYPE", "oauth2", "sigv4", "none"),
        !oneOf(options, "ACCESS_DELEGATION_MODE", "vended_credentials", "none").equals("none"),
        ifNotExists);
  }

  private static String oneOf(Map<String, String> options, String option, String... values) {
    String value = options.getOrDefault(option, values[0]).toLowerCase(Locale.ROOT);
    if (!List.of(values).contains(value)) {
      throw new TableException(option + " is one of " + String.join(", ", values));
    }
    return value;
  }

  private static boolean skip(Deque<Token> tokens, String keyword) {
    return !tokens.isEmpty() && tokens.getFirst().is(keyword) && tokens.poll() != null;
  }

  private static String take(Deque<Token> tokens, Predicate<Token> expected) {
    if (tokens.isEmpty() || !expected.test(tokens.getFirst())) {
      throw wrong();
    }
    return tokens.removeFirst().value();
  }

  private static TableException wrong() {
    return new TableException("ATTACH is possible only for Iceberg REST catalogues: " + FORM);
  }

  /** Returns the statement in the form in which it is stored. */
  public String sql() {
    return "ATTACH %s AS %s (TYPE iceberg, ENDPOINT %s, OAUTH2_SERVER_URI %s, AUTHORIZATION_TYPE %s%s%s)"
        .formatted(
            Sql.literal(warehouse),
            Sql.identifier(name),
            Sql.literal(endpoint),
            Sql.literal(tokenServer),
            authorization,
            secret.isEmpty() ? "" : ", SECRET " + Sql.identifier(secret),
            vended ? "" : ", ACCESS_DELEGATION_MODE none");
  }

  public Definition definition() {
    return new Definition(DefinitionKind.SCHEMA, name, name, sql(), false);
  }
}
