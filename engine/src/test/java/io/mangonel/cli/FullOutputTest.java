package io.mangonel.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class FullOutputTest {
  @ParameterizedTest
  @ValueSource(strings = {"config show --config none", "--help"})
  void aCommandWhoseOutputIsLostFails(String arguments) throws Exception {
    Process process =
        new ProcessBuilder(
                MangonelProcess.command(
                    List.of(), "io.mangonel.cli.Main", List.of(arguments.split(" "))))
            .redirectOutput(new File("/dev/full"))
            .start();

    assertThat(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("cannot write the answer");
    assertThat(process.waitFor()).isOne();
  }
}
