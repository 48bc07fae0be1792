package io.mangonel.planner.postgres;

import io.mangonel.planner.postgres.PgTokens.Part;
import io.mangonel.planner.text.Token.Kind;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the patterns of LIKE. A backslash escapes in PostgreSQL's, and not in DuckDB's. */
record PgPatterns(PgTokens tokens) {
  private static final Map<String, String> KEYWORDS =
      Map.of("~~", "LIKE", "~~*", "ILIKE", "!~~", "NOT LIKE", "!~~*", "NOT ILIKE");

  /** A LIKE or its operator, up to the token {@code last}. */
  record Like(String keyword, int last) {}

  /**
   * Finds a keyword, an operator such as {@code !~~}, or one in {@code OPERATOR(pg_catalog.~~)}.
   */
  Optional<Like> at(int i) {
    if (tokens.word(i).matches("i?like")) {
      return Optional.of(new Like(tokens.word(i), i));
    }
    boolean qualified = tokens.at(i, "operator", "(", "pg_catalog", ".");
    int from = qualified ? i + 4 : i;
    int to = from;
    while (tokens.word(to).matches("[!~*]")) {
      to++;
    }
    if (to == from || tokens.word(i - 1).matches("[!~]") || (qualified && !tokens.at(to, ")"))) {
      return Optional.empty();
    }
    int last = qualified ? to : to - 1;
    return Optional.ofNullable(KEYWORDS.get(tokens.text(new Part(from, to))))
        .map(keyword -> new Like(keyword, last));
  }

  /** Returns the pattern behind a LIKE, if it may have a backslash and has no ESCAPE. */
  Optional<Part> needingEscape(int i) {
    int end = i - 1;
    do {
      end += 2;
      int cases = 0;
      do {
        cases += tokens.at(end, "case") ? 1 : tokens.at(end, "end") ? -1 : 0;
        end = cases > 0 ? end + 1 : tokens.callEnd(end);
      } while (cases > 0 && end < tokens.size());
      while (tokens.at(end, ":", ":")) {
        end = tokens.typeEnd(end + 2);
      }
      if (tokens.at(end, "collate")) {
        end = tokens.operandEnd(end + 1);
      }
    } while (tokens.at(end, "|", "|"));
    var pattern = new Part(i + 1, Math.min(end, tokens.size()));
    boolean complete =
        end == tokens.size()
            || tokens.get(end).kind() == Kind.QUOTED_IDENTIFIER
            || tokens.word(end).matches("[,)\\]}=<>!]|(?!escape)\\w+");
    boolean mayEscape =
        tokens.text(pattern).contains("\\")
            || IntStream.range(i + 1, end).anyMatch(this::mayBringBackslash);
    return complete
            && mayEscape
            && !tokens.at(i + 1, "any")
            && !tokens.at(i + 1, "some")
            && !tokens.at(i - 1, "as")
        ? Optional.of(pattern)
        : Optional.empty();
  }

  private boolean mayBringBackslash(int i) {
    return switch (tokens.name(i)) {
      case "", "as" -> false;
      case "cast", "lower", "upper", "concat" -> !tokens.at(i + 1, "(");
      case "text", "varchar" -> !tokens.at(i - 1, ":") && !tokens.at(i - 1, "as");
      default -> true;
    };
  }
}
