package io.mangonel.core;

/** Cuts texts that are too long to show or to keep. */
public final class Texts {
  private Texts() {}

  /** Returns at most so many chars of a text, and never half of a character above U+FFFF. */
  public static String start(String text, int charsMax) {
    if (text.length() <= charsMax) {
      return text;
    }
    boolean splits = charsMax > 0 && Character.isLowSurrogate(text.charAt(charsMax));
    return text.substring(0, splits ? charsMax - 1 : charsMax);
  }
}
