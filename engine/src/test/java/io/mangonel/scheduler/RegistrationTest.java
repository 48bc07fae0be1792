package io.mangonel.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.message.ToScheduler.Register;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.planner.Planner;
import io.mangonel.wire.Channels;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.scheduler.SchedulerClient;
import io.mangonel.wire.scheduler.SchedulerMessages.Registration;
import io.mangonel.wire.scheduler.SchedulerMessages.RegistrationAnswer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a scheduler does for an executor ahead of any job. */
class RegistrationTest {
  private static final String LOOPBACK = "127.0.0.1";
  private static final String PREFACE = "PRI * HTTP/2.0";
  private static final int WAIT_MAX_MS = 60_000;

  @Test
  void theSchedulerConnectsAheadOfTheFirstQuery() throws IOException {
    try (var scheduler =
            SchedulerServer.start(SchedulerConfig.local("memory", List.of()), _ -> List.of());
        var port = new ServerSocket(0, 1, InetAddress.ofLiteral(LOOPBACK));
        var channels = new Channels()) {
      port.setSoTimeout(WAIT_MAX_MS);

      assertThat(
              new SchedulerClient(channels)
                  .registerExecutor(new HostPort(LOOPBACK, scheduler.port()), at(port)))
          .isInstanceOfSatisfying(
              Reply.Answered.class,
              answer -> assertThat(answer.value()).isInstanceOf(RegistrationAnswer.Accepted.class));

      try (Socket connection = port.accept()) {
        connection.setSoTimeout(WAIT_MAX_MS);
        assertThat(connection.getInputStream().readNBytes(PREFACE.length()))
            .asString(StandardCharsets.US_ASCII)
            .isEqualTo(PREFACE);
      }
    }
  }

  private static Registration at(ServerSocket port) {
    try (Planner planner = Planner.open(List.of())) {
      var info =
          new ExecutorInfo(
              new ExecutorId("e"),
              new Incarnation("e-1"),
              LOOPBACK,
              port.getLocalPort(),
              1,
              planner.engineVersion(),
              false);
      return new Registration(new Register(info, List.of()), 1, 1, true);
    }
  }
}
