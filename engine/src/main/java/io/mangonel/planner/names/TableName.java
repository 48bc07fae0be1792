package io.mangonel.planner.names;

import io.mangonel.planner.text.TextEdits.Range;
import io.mangonel.planner.text.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A table that a statement names with three parts or more, as it does those of an attached
 * catalogue.
 *
 * @param alias whether it has an alias, or stands where it can have none
 * @param at where its clause {@code AT (...)} is, or null
 */
public record TableName(List<String> parts, Range range, boolean alias, @Nullable Range at) {
  /** Reads the name that begins with token {@code first}. */
  static Optional<TableName> read(List<Token> tokens, int first, boolean alias) {
    List<String> parts = new ArrayList<>(List.of(tokens.get(first).value()));
    int last = first;
    while (last + 2 < tokens.size()
        && tokens.get(last + 1).isSymbol('.')
        && tokens.get(last + 2).isName()) {
      last += 2;
      parts.add(tokens.get(last).value());
    }
    return parts.size() < 3 || parts.getFirst().equalsIgnoreCase(Definition.DATABASE)
        ? Optional.empty()
        : Optional.of(
            new TableName(
                parts,
                new Range(tokens.get(first).start(), tokens.get(last).end()),
                alias,
                at(tokens, last + 1, alias)));
  }

  /** The clause follows the alias and its columns. */
  private static @Nullable Range at(List<Token> tokens, int after, boolean alias) {
    int next = after;
    if (alias && next < tokens.size() && tokens.get(next).isName() && !tokens.get(next).is("AT")) {
      next = behindBrackets(tokens, next + (tokens.get(next).is("AS") ? 2 : 1));
    }
    return next + 1 < tokens.size()
            && tokens.get(next).is("AT")
            && tokens.get(next + 1).isSymbol('(')
        ? new Range(
            tokens.get(next).start(), tokens.get(behindBrackets(tokens, next + 1) - 1).end())
        : null;
  }

  private static int behindBrackets(List<Token> tokens, int first) {
    int next = first;
    for (int depth = 0;
        next < tokens.size() && (depth > 0 || (next == first && tokens.get(next).opens()));
        next++) {
      depth += tokens.get(next).opens() ? 1 : tokens.get(next).closes() ? -1 : 0;
    }
    return next;
  }

  /** Returns the catalogue, the namespace with dots between its levels, and the table. */
  public static List<String> inThreeParts(List<String> parts) {
    return List.of(
        parts.getFirst(), String.join(".", parts.subList(1, parts.size() - 1)), parts.getLast());
  }

  /** Returns whether another relation in the statement may have this table's last name. */
  public boolean hasNamesake(ParsedStatement statement, List<Token> tokens) {
    String name = parts.getLast();
    for (int i = 1; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      boolean qualifies = i + 1 < tokens.size() && tokens.get(i + 1).isSymbol('.');
      if (token.value().equalsIgnoreCase(name)
          && !qualifies
          && statement.names().stream()
              .noneMatch(other -> other.range.end() == token.end() && other.parts.equals(parts))) {
        return true;
      }
    }
    return statement.files().stream().anyMatch(file -> file.defaultAlias().equalsIgnoreCase(name));
  }

  /** Returns what stands in front of this table's name in references to its columns. */
  public List<Range> qualifiers(List<Token> tokens) {
    List<Range> found = new ArrayList<>();
    for (int first = 1; first < tokens.size(); first++) {
      for (int from = 0; from < parts.size() - 1; from++) {
        int last = first + 2 * (parts.size() - 1 - from);
        boolean same = last + 2 < tokens.size() && !tokens.get(first - 1).isSymbol('.');
        for (int at = first; same && at <= last; at += 2) {
          same =
              tokens.get(at).value().equalsIgnoreCase(parts.get(from + (at - first) / 2))
                  && tokens.get(at + 1).isSymbol('.');
        }
        if (same) {
          found.add(new Range(tokens.get(first).start(), tokens.get(last).start()));
        }
      }
    }
    return found;
  }
}
