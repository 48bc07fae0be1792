package io.mangonel.postgres.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/**
 * A client's message, which is read from front to back. Reading beyond its end is a protocol error.
 */
public final class PgMessage {
  private final char type;
  private final long arrivedNs = System.nanoTime();
  private final ByteBuffer body;

  PgMessage(char type, byte[] body) {
    this.type = type;
    this.body = ByteBuffer.wrap(body);
  }

  public char type() {
    return type;
  }

  public long arrivedNs() {
    return arrivedNs;
  }

  public int remaining() {
    return body.remaining();
  }

  public char character() {
    return (char) having(1).get();
  }

  public int uint16() {
    return Short.toUnsignedInt(having(2).getShort());
  }

  public int int32() {
    return having(4).getInt();
  }

  public ByteBuffer bytes(int count) {
    ByteBuffer bytes = having(count).slice(body.position(), count);
    body.position(body.position() + count);
    return bytes;
  }

  /** Reads a text and the zero that ends it. */
  public String string() {
    int length = 0;
    while (having(length + 1).get(body.position() + length) != 0) {
      length++;
    }
    return text(bytes(length + 1).limit(length));
  }

  public void end() {
    if (body.hasRemaining()) {
      throw malformed();
    }
  }

  /** Decodes UTF-8 strictly. */
  public static String text(ByteBuffer bytes) {
    try {
      String text = UTF_8.newDecoder().decode(bytes).toString();
      if (text.indexOf(0) >= 0) {
        throw new CharacterCodingException();
      }
      return text;
    } catch (CharacterCodingException e) {
      throw new PgException(
          SqlState.INVALID_ENCODING, "invalid byte sequence for encoding \"UTF8\"");
    }
  }

  private ByteBuffer having(int count) {
    if (count < 0 || count > body.remaining()) {
      throw malformed();
    }
    return body;
  }

  public static PgException malformed() {
    return new PgException(SqlState.PROTOCOL_VIOLATION, "invalid message format");
  }
}
