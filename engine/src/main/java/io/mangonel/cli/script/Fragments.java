package io.mangonel.cli.script;

import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The fragments of a script, each as soon as its last line has been read. A statement ends at a
 * semicolon outside of quotes and comments, or with the script.
 *
 * <p>DuckDB's own splitting would need the whole text, and refuse all of it for one mistake at its
 * end.
 *
 * <p>A line ends with LF, CR LF or CR. The statement gets CR LF as LF, so that a script means the
 * same when it is saved on Windows. A lone CR stays, because it may be part of a string.
 */
public final class Fragments {
  private final BufferedReader in;
  private final StringBuilder open = new StringBuilder();
  private final Deque<Fragment> ready = new ArrayDeque<>();
  private boolean ended;
  private int linesRead;

  /** The end of the last line. After a CR it is not yet known whether an LF follows. */
  private char lineEnd = '\n';

  /** A place between the tokens of {@link #open}, ahead of which no statement ends. */
  private int scanned;

  /** What must come before the string or comment at {@link #scanned} can end, if one is open. */
  private String awaited = "";

  /** Number of the line on which {@link #open} begins. */
  private int openLine = 1;

  public Fragments(Reader in) {
    this.in = in instanceof BufferedReader buffered ? buffered : new BufferedReader(in);
  }

  /** Empty at the end. */
  public Optional<Fragment> next() throws IOException {
    while (ready.isEmpty() && !ended) {
      String line = readLine();
      if (line == null) {
        ended = true;
        takeStatements(true);
      } else {
        linesRead++;
        take(linesRead == 1 && line.startsWith("\uFEFF") ? line.substring(1) : line);
      }
    }
    return Optional.ofNullable(ready.poll());
  }

  /** Returns null at the end. It reads nothing behind the line, which may not be typed yet. */
  private @Nullable String readLine() throws IOException {
    int next = in.read();
    if (next == '\n' && lineEnd == '\r') {
      if (!open.isEmpty()) {
        open.setCharAt(open.length() - 1, '\n');
      }
      next = in.read();
    }
    var line = new StringBuilder();
    for (; next >= 0 && !isLineEnd(next); next = in.read()) {
      line.append((char) next);
    }
    lineEnd = next < 0 ? '\n' : (char) next;
    return next < 0 && line.isEmpty() ? null : line.toString();
  }

  private static boolean isLineEnd(int character) {
    return character == '\n' || character == '\r';
  }

  private void take(String line) {
    if (isCommand(line) && isBlank(open)) {
      clear();
      ready.add(new Fragment.Command(line.strip(), linesRead));
      return;
    }
    if (open.isEmpty()) {
      openLine = linesRead;
    }
    open.append(line).append(lineEnd);
    if (mayClose(line)) {
      awaited = "";
    }
    // Nothing else can end one.
    if (awaited.isEmpty() && line.indexOf(';') >= 0 && endsStatement()) {
      takeStatements(false);
    }
  }

  /** A doubled quote closes nothing, unless a backslash may take its first half. */
  private boolean mayClose(String line) {
    boolean quoted = awaited.equals("'") || awaited.equals("\"");
    return (quoted && !line.contains("\\" + awaited) ? line.replace(awaited + awaited, "") : line)
        .contains(awaited);
  }

  private void clear() {
    open.setLength(0);
    scanned = 0;
    awaited = "";
  }

  /**
   * Looks only at what is new, because each line of a long statement may have a semicolon in a
   * string.
   */
  private boolean endsStatement() {
    Tokens.Scan scan = Tokens.scan(open.substring(scanned));
    List<Token> tokens = scan.tokens();
    awaited =
        switch (scan.open()) {
          case NOTHING -> "";
          case STRING -> "'";
          case QUOTED_IDENTIFIER -> "\"";
          case DOLLAR_QUOTE -> fenceAt(scanned + tokens.getLast().start());
          case COMMENT -> "*/";
        };
    scanned = awaited.isEmpty() ? open.length() : scanned + tokens.getLast().start();
    return tokens.stream().anyMatch(token -> token.isSymbol(';'));
  }

  private String fenceAt(int start) {
    return open.substring(start, open.indexOf("$", start + 1) + 1);
  }

  private void takeStatements(boolean all) {
    String text = open.toString();
    int taken = 0;
    for (Range range : ranges(text)) {
      if (range.ended || all) {
        String sql = text.substring(range.start, range.end).strip();
        int end = range.end + (range.ended ? 1 : 0);
        int line = openLine + lines(text, taken, range.content);
        boolean command = isCommand(sql) && lines(sql, 0, sql.length()) == 0;
        ready.add(command ? new Fragment.Command(sql, line) : new Fragment.Statement(sql, line));
        openLine += lines(text, taken, end);
        taken = end;
      }
    }
    clear();
    if (!all) {
      rest(text.substring(taken));
    }
  }

  private static int lines(String text, int start, int end) {
    return (int) text.substring(start, end).chars().filter(Fragments::isLineEnd).count();
  }

  /** What follows the last semicolon of a line, which may be a command. */
  private void rest(String text) {
    String line = text.stripTrailing();
    if (isCommand(line) && lines(line, 0, line.length()) == 0) {
      ready.add(new Fragment.Command(line.strip(), linesRead));
    } else {
      open.append(text.isBlank() ? "" : text);
    }
  }

  /** Whether a line that begins a fragment is a command. */
  public static boolean isCommand(String line) {
    return line.stripLeading().startsWith("\\");
  }

  /** The statements of a script without commands; what holds nothing but comments is left out. */
  public static List<String> statements(String script) {
    return ranges(script).stream()
        .map(range -> script.substring(range.start, range.end).strip())
        .toList();
  }

  /** Whether the text has nothing to run in it. */
  static boolean isBlank(CharSequence text) {
    Tokens.Scan scan = Tokens.scan(text.toString());
    return scan.open() == Tokens.Open.NOTHING
        && scan.tokens().stream().allMatch(token -> token.isSymbol(';'));
  }

  /**
   * @param content index of the first token
   * @param end index after the last character
   * @param ended whether that is a semicolon's place
   */
  private record Range(int start, int content, int end, boolean ended) {}

  private static List<Range> ranges(String script) {
    List<Range> ranges = new ArrayList<>();
    int start = 0;
    int content = -1;
    for (Token token : Tokens.of(script)) {
      if (!token.isSymbol(';')) {
        content = content < 0 ? token.start() : content;
        continue;
      }
      if (content >= 0) {
        ranges.add(new Range(start, content, token.start(), true));
      }
      start = token.end();
      content = -1;
    }
    if (content >= 0) {
      ranges.add(new Range(start, content, script.length(), false));
    }
    return ranges;
  }
}
