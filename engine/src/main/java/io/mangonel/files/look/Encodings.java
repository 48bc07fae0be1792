package io.mangonel.files.look;

import com.google.common.base.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells the encoding of a text from its bytes. */
final class Encodings {
  static final Charset WESTERN = Charset.forName("windows-1252");
  static final Charset JAPANESE = Charset.forName("windows-31j");

  private static final int PROBE_BYTES = 512;

  /** The language is judged by about this many bytes. */
  private static final int JUDGED_BYTES = 8 << 10;

  private static final Pattern NOT_ASCII = Pattern.compile("[^\\x00-\\x7f]+");
  private static final Pattern KANA = Pattern.compile("[ぁ-ヺ][ぁ-ー一-龥]|[一-龥][ぁ-ヺ]");
  private static final Pattern KANJI = Pattern.compile("[一-龥]{2}");
  private static final Pattern HALF_WIDTH_KANA = Pattern.compile("[｡-ﾟ]");
  private static final Pattern WESTERN_RUN =
      Pattern.compile(
          "[\\h€£¥¢°§©®™±µ²³¼½¾×÷«»„“”‘’–—…•·¿¡ºª´‰]*+[À-ÿŒœŠšŽžŸ]{0,3}[\\h®™«»“”‘’–—…]*");
  private static final Pattern FOREIGN_WORD =
      Pattern.compile(
          "(?<![A-Za-z])[À-ÿ]{2,}(?![A-Za-z])|[¡-ª°-º¼-¿]{2}|[ª°-³¼-¾©®][À-ÿ]|[a-zA-Z][³¹¥£¿¼¾±][a-z]");

  /** Mac Roman, read as CP1252, has capitals and opening quotes inside words, and stray letters. */
  private static final Pattern MISPLACED =
      Pattern.compile("[a-z][À-ÖÙ-ÞŒŠŽŸ‘]|[a-z][à-öø-ÿ][A-Z]|Œæ|(?<!\\p{L})[ëæÊÐÑÒÕ](?!\\p{L})");

  private Encodings() {}

  /** Returns UTF-16 or UTF-32 if a byte-order mark or the pattern of zero bytes shows it. */
  static Optional<Charset> wide(byte[] head) {
    String start = new String(head, 0, Math.min(4, head.length), StandardCharsets.ISO_8859_1);
    if (start.equals("ÿþ\0\0") || start.equals("\0\0þÿ")) {
      return Optional.of(head[0] == 0 ? StandardCharsets.UTF_32BE : StandardCharsets.UTF_32LE);
    }
    if (start.startsWith("ÿþ") || start.startsWith("þÿ")) {
      return Optional.of(
          start.charAt(0) == 'þ' ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE);
    }
    int[] zeros = new int[2];
    int length = Math.min(head.length, PROBE_BYTES);
    for (int i = 0; i < length; i++) {
      zeros[i % 2] += head[i] == 0 ? 1 : 0;
    }
    return Math.abs(zeros[0] - zeros[1]) > length / 4
        ? Optional.of(zeros[0] > zeros[1] ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE)
        : Optional.empty();
  }

  /** Tells the byte order of UTF-16 by its line ends. Without any it is DuckDB's, not Java's. */
  static Charset byteOrder(byte[] head) {
    return new String(head, StandardCharsets.UTF_16BE).lines().count()
            > new String(head, StandardCharsets.UTF_16LE).lines().count()
        ? StandardCharsets.UTF_16BE
        : StandardCharsets.UTF_16LE;
  }

  /**
   * Returns the encoding of whole lines, or empty if they do not show it. Any bytes are valid in
   * some code page, so the decoded text must also look like the languages that use the page.
   */
  static Optional<Charset> narrow(byte[] all) {
    if (Utf8.isWellFormed(all)) {
      return Optional.of(StandardCharsets.UTF_8);
    }
    return codePage(someBeyondAscii(all)).filter(page -> decoded(all, page).isPresent());
  }

  /** Returns lines that are not ASCII, from all over the text. */
  private static byte[] someBeyondAscii(byte[] all) {
    if (all.length <= JUDGED_BYTES) {
      return all;
    }
    List<byte[]> lines = new ArrayList<>();
    int start = 0;
    int bits = 0;
    for (int i = 0; i < all.length; i++) {
      bits |= all[i];
      if (all[i] == '\n' || all[i] == '\r' || i == all.length - 1) {
        if (bits < 0) {
          lines.add(Arrays.copyOfRange(all, start, i + 1));
        }
        start = i + 1;
        bits = 0;
      }
    }
    int step = 1 + lines.stream().mapToInt(line -> line.length).sum() / JUDGED_BYTES;
    var some = new ByteArrayOutputStream();
    for (int i = 0; i < lines.size(); i += step) {
      some.writeBytes(lines.get(i));
    }
    return some.toByteArray();
  }

  private static Optional<Charset> codePage(byte[] lines) {
    String japanese = decoded(lines, JAPANESE).orElse("");
    if (isDamagedUtf8(lines)) {
      return Optional.empty();
    }
    if (KANA.matcher(japanese).find()) {
      return Optional.of(JAPANESE);
    }
    if (decoded(lines, WESTERN).filter(Encodings::looksWestern).isPresent()) {
      return Optional.of(WESTERN);
    }
    // Chinese and Korean bytes decode to half-width kana, and Cyrillic ones to rare kanji.
    return KANJI
                .matcher(japanese)
                .results()
                .anyMatch(word -> (word.group().getBytes(JAPANESE)[0] & 0xff) <= 0x98)
            && !HALF_WIDTH_KANA.matcher(japanese).find()
        ? Optional.of(JAPANESE)
        : Optional.empty();
  }

  /**
   * Returns whether many of the lines beyond ASCII are valid UTF-8, which a code page would garble.
   */
  private static boolean isDamagedUtf8(byte[] bytes) {
    List<String> lines =
        new String(bytes, StandardCharsets.UTF_8).lines().filter(NOT_ASCII.asPredicate()).toList();
    return lines.stream().filter(line -> line.indexOf(0xfffd) < 0).count() * 50 > lines.size();
  }

  private static boolean looksWestern(String text) {
    long odd =
        FOREIGN_WORD.matcher(text).results().count() + MISPLACED.matcher(text).results().count();
    long all = 0;
    for (Matcher run = NOT_ASCII.matcher(text); run.find(); all++) {
      odd += WESTERN_RUN.matcher(run.group()).matches() ? 0 : 1;
    }
    return odd * 50 <= all;
  }

  /** Returns the first word that is not ASCII, by which a user can judge the encoding. */
  static String example(String text) {
    Matcher run = NOT_ASCII.matcher(text);
    if (!run.find()) {
      return "";
    }
    int start = run.start();
    int end = run.end();
    while (start > 0 && Character.isLetter(text.charAt(start - 1))) {
      start--;
    }
    while (end < text.length() && Character.isLetter(text.charAt(end))) {
      end++;
    }
    return text.substring(start, end);
  }

  private static Optional<String> decoded(byte[] bytes, Charset charset) {
    try {
      return Optional.of(charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }
}
