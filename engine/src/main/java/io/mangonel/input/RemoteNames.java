package io.mangonel.input;

import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ObjectUrl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the objects that a URL or a glob of URLs means. */
public final class RemoteNames {
  /** The name of the copy of a web address that ends in a slash. No address has it in its path. */
  public static final String NAMELESS = "#";

  static final Pattern WILDCARD = Pattern.compile("[*?\\[]");
  private static final Pattern PIECE = Pattern.compile("(?s)\\*\\*/|\\*+|\\\\?.");
  private static final Pattern SET_OR_PIECE = Pattern.compile("(?s)\\[!?.[^]]*]|" + PIECE);

  private RemoteNames() {}

  /**
   * Returns a path without the query that a web address may have, which is no part of a file's
   * name.
   */
  public static String withoutQuery(String path) {
    return isWeb(path) ? path.replaceFirst("(?s)[?#].*", "") : path;
  }

  private static boolean isWeb(String path) {
    return ObjectUrl.isUrl(path) && ObjectUrl.parse(path).isWeb();
  }

  /**
   * Returns the objects in the order of their keys.
   *
   * @param room counts down for each match of a glob, whose list is cut short once it is negative
   * @param atOnce how many requests a glob may make at a time
   */
  public static List<FilePin> list(ObjectStores stores, String url, AtomicInteger room, int atOnce)
      throws IOException {
    List<FilePin> found = new ArrayList<>();
    Matcher wildcard = WILDCARD.matcher(withoutQuery(url));
    if (wildcard.find(url.length() - ObjectUrl.parse(url).key().length())) {
      found.addAll(
          new RemoteGlob(stores, url, wildcard.start(), room)
              .list(RemoteGlob.FLAT_OBJECTS, atOnce));
    }
    // In a bucket, an object whose key ends in a slash only marks a folder.
    if (found.isEmpty() && (isWeb(url) || !url.endsWith("/"))) {
      stores.head(url).map(FilePin.Remote::of).ifPresent(found::add);
    }
    return found;
  }

  /**
   * Translates a glob as DuckDB reads it. What follows a wildcard keeps its first match, because
   * the next wildcard can take what a later one would skip. Backtracking would take exponential
   * time.
   */
  public static Pattern pattern(String glob) {
    // The outer group ends at the next wildcard for folders, the inner one at any next wildcard.
    var regex = new StringBuilder("(?>(?>");
    for (MatchResult piece : pieces(glob)) {
      boolean startsName = piece.start() == 0 || glob.charAt(piece.start() - 1) == '/';
      regex.append(
          switch (piece.group()) {
            case "**/" -> startsName ? "))(?>(?:.*?/)??(?>" : ")(?>[^/]*/";
            case String stars when stars.startsWith("*") ->
                stars.length() == 2 && startsName && piece.end() == glob.length()
                    ? ".*"
                    : ")(?>[^/]*?";
            case "?" -> "[^/]";
            case String set when set.startsWith("[") && set.length() > 2 -> oneOf(set);
            case String plain -> escaped(plain.codePointBefore(plain.length()));
          });
    }
    return Pattern.compile(regex + "\\z))", Pattern.DOTALL);
  }

  /** Behind the last closing bracket, each opening one would be followed to the end in vain. */
  private static List<MatchResult> pieces(String glob) {
    int setsEnd = glob.lastIndexOf(']') + 1;
    var pieces = new ArrayList<MatchResult>();
    for (Matcher part :
        List.of(
            SET_OR_PIECE.matcher(glob).region(0, setsEnd),
            PIECE.matcher(glob).region(setsEnd, glob.length()))) {
      while (part.find()) {
        pieces.add(part.toMatchResult());
      }
    }
    return pieces;
  }

  private static String oneOf(String set) {
    boolean negated = set.charAt(1) == '!';
    int[] members = set.substring(negated ? 2 : 1, set.length() - 1).codePoints().toArray();
    var ranges = new StringBuilder();
    int at = 0;
    while (at < members.length) {
      int last = at + 2 < members.length && members[at + 1] == '-' ? at + 2 : at;
      if (members[at] <= members[last]) {
        ranges.append(escaped(members[at])).append('-').append(escaped(members[last]));
      }
      at = last + 1;
    }
    return "(?!/)[" + (negated ? "^/" : "/") + ranges + "]";
  }

  private static String escaped(int character) {
    return "\\x{" + Integer.toHexString(character) + "}";
  }
}
