package io.mangonel;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Sets Awaitility up for classes that share a JVM and a busy machine. JUnit loads it as a service.
 */
public final class AwaitDefaults implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    // Otherwise a wait fails with the exception of any thread, also one of another class.
    Awaitility.doNotCatchUncaughtExceptionsByDefault();
  }
}
