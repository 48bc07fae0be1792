package io.mangonel.cli.logs;

import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.mangonel.cli.terminal.Printable;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Formats a log line once for both stderr and the file. A small query waits for two lines. */
final class TextEncoder extends PatternLayoutEncoder {
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg"
          + "%replace( [%X]){' \\[\\]', ''}%n";

  private record Line(ILoggingEvent event, String text) {}

  private volatile @Nullable Line last;

  TextEncoder() {
    setPattern(PATTERN);
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    Line line = last;
    if (line == null || !line.event.equals(event)) {
      // Logs are read on terminals, and they name users' files.
      line = new Line(event, Printable.lines(getLayout().doLayout(event)));
      last = line;
    }
    return line.text.getBytes(StandardCharsets.UTF_8);
  }
}
