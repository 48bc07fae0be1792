package io.mangonel.cli.logs;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.encoder.EchoEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NumberedFilesTest {
  @Test
  void theThreeNewestOldFilesStayBesideTheLog(@TempDir Path directory) throws IOException {
    Path folder = Files.createDirectory(directory.resolve("100% (a\\b) %i"));
    Path file = folder.resolve("x.log");
    var context = new LoggerContext();
    var appender = new RollingFileAppender<ILoggingEvent>();
    appender.setContext(context);
    appender.setEncoder(new EchoEncoder<>());
    appender.setFile(file.toString());
    ServerLogging.bound(context, appender, file);
    appender.start();
    for (int i = 0; i < 5; i++) {
      appender.rollover();
      var event = new LoggingEvent();
      event.setLevel(Level.INFO);
      event.setMessage("line " + i);
      event.setMDCPropertyMap(Map.of());
      appender.doAppend(event);
    }
    appender.stop();

    assertThat(folder.toFile().list()).hasSize(4);
    assertThat(file).hasContent("[INFO] line 4");
    assertThat(folder.resolve("x.log.1")).hasContent("[INFO] line 3");
    assertThat(folder.resolve("x.log.3")).hasContent("[INFO] line 1");
  }
}
