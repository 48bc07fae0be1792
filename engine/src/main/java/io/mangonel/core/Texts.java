package io.mangonel.core;

import java.util.regex.Pattern;

/** Shortens texts of any length, in linear time. */
public final class Texts {
  /** Without the look back, each blank of a long run would start a search to the run's end. */
  private static final Pattern LINE_BREAK = Pattern.compile("(?:(?<!\\s)\\s+)?\\R\\s*");

  private Texts() {}

  /** Returns a path or a URL without the slashes at its end. */
  public static String withoutLastSlashes(String path) {
    int end = path.length();
    while (end > 0 && path.charAt(end - 1) == '/') {
      end--;
    }
    return path.substring(0, end);
  }

  /** Replaces each line break, with the white space around it, by one blank. */
  public static String inOneLine(String text) {
    return LINE_BREAK.matcher(text).replaceAll(" ");
  }

  /** Returns at most so many chars of a text, and never half of a character above U+FFFF. */
  public static String start(String text, int charsMax) {
    if (text.length() <= charsMax) {
      return text;
    }
    boolean splits = charsMax > 0 && Character.isLowSurrogate(text.charAt(charsMax));
    return text.substring(0, splits ? charsMax - 1 : charsMax);
  }
}
