package io.mangonel.planner.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.primitives.Ints;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Token.Kind;
import io.mangonel.planner.text.Tokens;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The tokens of a statement, with its brackets matched. An index outside the statement matches
 * nothing.
 */
public final class PgTokens {
  private static final Token NOTHING = new Token(Kind.SYMBOL, 0, 0, " ");
  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{1,2})|(u\\p{XDigit}{4}(?:\\\\u\\p{XDigit}{4})*+"
              + "|U000\\p{XDigit}{5})|(.))",
          Pattern.DOTALL);
  private static final Set<String> KEYWORDS =
      words(
          "select from where and or not on when then else in by as having distinct like ilike"
              + " between join values is case union all limit offset using");

  private final String sql;
  private final List<Token> tokens;
  private final String[] words;
  private final int[] partner;
  private final int[] parent;

  /** The tokens from one index up to another, which is not included. */
  public record Part(int from, int to) {}

  public PgTokens(String sql) {
    this.sql = sql;
    this.tokens = Tokens.of(sql);
    this.words = new String[tokens.size()];
    this.partner = new int[tokens.size()];
    this.parent = new int[tokens.size()];
    int open = -1;
    for (int i = 0; i < words.length; i++) {
      Token token = tokens.get(i);
      words[i] =
          token.kind() == Kind.WORD || token.kind() == Kind.SYMBOL
              ? token.value().toLowerCase(Locale.ROOT)
              : "";
      partner[i] = i;
      parent[i] = open;
      if (token.opens()) {
        open = i;
      } else if (token.closes() && open >= 0) {
        partner[open] = i;
        open = parent[open];
      }
    }
  }

  /** Splits a list of words at its spaces. */
  public static Set<String> words(String list) {
    return Set.of(list.split(" ", -1));
  }

  public String sql() {
    return sql;
  }

  public int size() {
    return words.length;
  }

  public Token get(int i) {
    return i >= 0 && i < size() ? tokens.get(i) : NOTHING;
  }

  /** Returns a keyword or symbol in lower case, and an empty text for other tokens. */
  public String word(int i) {
    return i >= 0 && i < size() ? words[i] : "";
  }

  /** Returns an identifier as PostgreSQL folds it, and an empty text for other tokens. */
  public String name(int i) {
    return switch (get(i).kind()) {
      case WORD -> word(i);
      case QUOTED_IDENTIFIER -> get(i).value();
      case STRING, NUMBER, SYMBOL -> "";
    };
  }

  /** Whether these keywords and symbols start at the index. */
  public boolean at(int i, String... sequence) {
    for (int n = 0; n < sequence.length; n++) {
      if (!word(i + n).equals(sequence[n])) {
        return false;
      }
    }
    return true;
  }

  /** Returns the index behind a token, or behind the brackets that it opens. */
  public int next(int i) {
    return (i < size() ? partner[i] : i) + 1;
  }

  /** Returns the first index of a sequence outside brackets, or the end of the part. */
  public int find(Part part, String... sequence) {
    int i = part.from;
    while (i < part.to && !at(i, sequence)) {
      i = next(i);
    }
    return Math.min(i, part.to);
  }

  /** Returns what stands in the brackets that open at the index. */
  public Part inside(int open) {
    return new Part(open + 1, next(open) - 1);
  }

  /** Cuts a part at its commas. */
  public List<Part> items(Part part) {
    var items = new ArrayList<Part>();
    for (int i = part.from; i < part.to; i = items.getLast().to + 1) {
      items.add(new Part(i, find(new Part(i, part.to), ",")));
    }
    return items;
  }

  public String text(Part part) {
    return part.from >= part.to
        ? ""
        : sql.substring(get(part.from).start(), get(part.to - 1).end());
  }

  /** Returns the value of a string token. */
  public String string(int i) {
    Token token = get(i);
    if (token.kind() != Kind.STRING || !Character.isLetter(sql.charAt(token.start()))) {
      return token.value();
    }
    String bytes =
        ESCAPE
            .matcher(bytes(token.value()))
            .replaceAll(match -> Matcher.quoteReplacement(unescaped(match)));
    return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), UTF_8);
  }

  /** Returns a text's bytes in UTF-8, one in each character. */
  private static String bytes(String text) {
    return new String(text.getBytes(UTF_8), StandardCharsets.ISO_8859_1);
  }

  private static String unescaped(MatchResult match) {
    if (match.group(3) != null) {
      return bytes(
          Stream.of(match.group(3).split("\\\\", -1))
              .map(code -> Character.toString(Integer.parseInt(code.substring(1), 16)))
              .collect(joining()));
    }
    for (int group = 1; group <= 2; group++) {
      if (match.group(group) != null) {
        return Character.toString(Integer.parseInt(match.group(group), group == 1 ? 8 : 16));
      }
    }
    int control = "bfnrt".indexOf(match.group(4));
    return control < 0 ? match.group(4) : "\b\f\n\r\t".substring(control, control + 1);
  }

  /** Returns the value of a part that is one string, perhaps in parentheses or cast to text. */
  Optional<String> constant(Part part) {
    int from = part.from;
    int to = part.to;
    while (to - from > 1) {
      boolean text = at(to - 1, "text") || at(to - 1, "varchar");
      if (text && at(to - 3, ":", ":")) {
        to -= 3;
      } else if (text && at(to - 2, "as")) {
        to -= 2;
      } else if (at(from, "cast")) {
        from++;
      } else if (at(from, "(") && next(from) == to) {
        from++;
        to--;
      } else {
        return Optional.empty();
      }
    }
    return get(from).kind() == Kind.STRING ? Optional.of(string(from)) : Optional.empty();
  }

  /**
   * Returns the end of the name, call, constant or brackets at the index, or the index if there is
   * none.
   */
  int operandEnd(int i) {
    if (at(i, "$")) {
      return i + 2;
    }
    if (KEYWORDS.contains(word(i)) || (get(i).kind() == Kind.SYMBOL && !at(i, "("))) {
      return i;
    }
    int end = next(i);
    while (at(end, ".") || at(end, "[") || (at(end, "(") && !name(end - 1).isEmpty())) {
      end = at(end, ".") ? end + 2 : next(end);
    }
    return Math.min(end, size());
  }

  /** Returns the type to which a parameter is cast where it first appears. */
  public Optional<PgType> castOfParameter(int number) {
    String digits = String.valueOf(number);
    return IntStream.range(0, size())
        .filter(i -> at(i, "$") && get(i + 1).value().equals(digits))
        .boxed()
        .findFirst()
        .filter(i -> at(i + 2, ":", ":"))
        .flatMap(i -> PgType.named(text(new Part(i + 4, typeEnd(i + 4)))));
  }

  /**
   * Returns what stands around each parameter where it first appears, by its number: the word or
   * symbol on either side, the function whose argument it is, and the type of its cast.
   */
  public Map<Integer, List<String>> placesOfParameters() {
    Map<Integer, List<String>> places = new HashMap<>();
    for (int i = 0; i < size(); i++) {
      Integer number = at(i, "$") ? Ints.tryParse(get(i + 1).value()) : null;
      if (number != null) {
        String function = at(i - 1, "(") || at(i - 1, ",") ? word(enclosing(i) - 1) : "";
        String type = at(i + 2, ":", ":") ? text(new Part(i + 4, typeEnd(i + 4))) : "";
        places.putIfAbsent(number, List.of(function, word(i - 1), word(i + 2), type));
      }
    }
    return places;
  }

  /** Whether something is cast to a numeric without a scale, which a constant then decides. */
  public boolean castsToAnyScale() {
    return IntStream.range(0, size())
        .anyMatch(i ->
            (at(i, "numeric") || at(i, "decimal"))
                && (at(i - 1, ":") || at(i - 1, "as") || at(i - 1, "."))
                && !at(i + 1, "("));
  }

  /** Whether a parameter starts at the index that is the second argument of round or trunc. */
  public boolean isScaleParameter(int i) {
    return at(i - 1, ",", "$")
        && get(i + 1).start() == get(i).end()
        && get(i + 1).value().matches("[1-9][0-9]{0,4}")
        && word(enclosing(i) - 1).matches("round|trunc");
  }

  /** Returns the end of an operand with the FILTER and OVER of a call. */
  int callEnd(int i) {
    int end = operandEnd(i);
    while (at(end - 1, ")") && (at(end, "filter", "(") || at(end, "over"))) {
      end = Math.min(next(end + 1), size());
    }
    return end;
  }

  /** Returns the end of the type name that starts at the index. */
  int typeEnd(int i) {
    int end = i + (at(i + 1, ".") ? 3 : 1);
    while (true) {
      if (at(end, "(") || at(end, "[") || at(end, "precision") || at(end, "varying")) {
        end = next(end);
      } else if (word(end).startsWith("with") && at(end + 1, "time", "zone")) {
        end += 3;
      } else {
        return Math.min(end, size());
      }
    }
  }

  /** Returns false for a name that stands where only a column can. */
  boolean mayBeType(int i) {
    return at(i - 1, ":")
        || at(i - 1, "as")
        || at(i - 2, "pg_catalog", ".")
        || at(i + 1, "(")
        || get(i + 1).kind() == Kind.STRING;
  }

  /** Returns where the qualified name starts whose last part is at the index. */
  int nameStart(int last) {
    int start = last;
    while (at(start - 1, ".")) {
      start -= 2;
    }
    return Math.max(0, start);
  }

  /** Returns the index of the bracket around a token, or -1. */
  int enclosing(int i) {
    return parent[i];
  }

  /** Whether the token starts an item of a clause, which is {@code select} or {@code from}. */
  boolean startsItem(int i, String clause) {
    int before = i - 1;
    if (at(before, ",") || at(before, "distinct")) {
      while (before > parent[i]
          && !(parent[before] == parent[i]
              && (at(before, "from") || at(before, "select") || at(before, "by")))) {
        before--;
      }
    }
    return at(before, clause)
        || (clause.equals("from") && (at(before, "join") || at(before, "lateral")));
  }

  /** Returns whether {@code = ANY (} or {@code <> ALL (} begins at this token. */
  public boolean isMembership(int i) {
    return (at(i, "=", "any", "(") && !Set.of("<", ">", "!").contains(word(i - 1)))
        || at(i, "<", ">", "all", "(")
        || at(i, "!", "=", "all", "(");
  }
}
