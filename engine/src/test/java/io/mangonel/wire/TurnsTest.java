package io.mangonel.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TurnsTest {
  private final Turns<String, Integer> turns = new Turns<>(1, 3);
  private final List<List<Integer>> calls = new ArrayList<>();

  @Test
  void whatComesDuringACallGoesTogetherInTheNext() {
    turns.send(
        "a",
        List.of(1),
        some -> {
          calls.add(some);
          if (calls.size() == 1) { // As another thread would, meanwhile.
            turns.send("a", List.of(2), calls::add);
            turns.send("a", List.of(3, 4), calls::add);
          }
        });
    assertThat(calls).containsExactly(List.of(1), List.of(2, 3, 4));
    turns.send("a", List.of(5), calls::add);
    assertThat(calls).endsWith(List.of(5));
  }

  @Test
  void oneReceiverDoesNotWaitForAnother() {
    turns.send(
        "a",
        List.of(1),
        some -> {
          turns.send("b", List.of(2), calls::add);
          calls.add(some);
        });
    assertThat(calls).containsExactly(List.of(2), List.of(1));
  }

  @Test
  void whatIsTooMuchToWaitIsDropped() {
    turns.send(
        "a",
        List.of(1),
        some -> {
          calls.add(some);
          if (calls.size() == 1) {
            turns.send("a", List.of(2, 3), calls::add);
            turns.send("a", List.of(4, 5), calls::add);
          }
        });
    assertThat(calls).containsExactly(List.of(1), List.of(2, 3));
  }

  @Test
  void aCallThatFailsLeavesRoomForTheNext() {
    assertThatThrownBy(() ->
            turns.send(
                "a",
                List.of(1),
                _ -> {
                  throw new IllegalStateException("closed");
                }))
        .hasMessage("closed");
    turns.send("a", List.of(2), calls::add);
    assertThat(calls).containsExactly(List.of(2));
  }
}
