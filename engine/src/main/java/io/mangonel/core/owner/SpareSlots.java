package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.ExecutorReservation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Reservations that no task wanted, kept for {@link OwnerLimits#SPARE_MS}. The next stage or job
 * takes them, which saves it a round trip, and both sides two calls for each executor.
 */
final class SpareSlots {
  /** Each executor's reservations, oldest first. No queue is empty. */
  private final Map<ExecutorId, Deque<ExecutorReservation>> held = new TreeMap<>();

  /** An executor's slots that run no task of this scheduler. */
  private record Room(ExecutorId executor, int slots, boolean spare) {
    static final Comparator<Room> LARGEST_FIRST =
        Comparator.comparingInt(Room::slots)
            .thenComparing(Room::spare)
            .reversed()
            .thenComparing(Room::executor);
  }

  boolean isEmpty() {
    return held.isEmpty();
  }

  /** Keeps a reservation, and returns false if it is too near its end for that. */
  boolean keep(ExecutorReservation slot, long nowMs) {
    return !isDue(slot, nowMs)
        && held.computeIfAbsent(slot.executor(), _ -> new ArrayDeque<>()).add(slot);
  }

  private static boolean isDue(ExecutorReservation slot, long nowMs) {
    return slot.expiresAtMs() - nowMs <= OwnerLimits.RESERVATION_TTL_MS - OwnerLimits.SPARE_MS;
  }

  /**
   * Takes the reservations for so many tasks. Each task is meant for the executor with the most
   * room, and gets none if that one has no spare, so that spares do not crowd tasks together.
   *
   * @param rooms the room of each executor that takes tasks
   */
  List<ExecutorReservation> take(int tasks, Map<ExecutorId, Integer> rooms) {
    var next = new PriorityQueue<>(Room.LARGEST_FIRST);
    rooms.forEach((id, slots) -> next.add(new Room(id, slots, held.containsKey(id))));
    var taken = new ArrayList<ExecutorReservation>();
    for (int task = 0; task < tasks && !next.isEmpty() && !held.isEmpty(); task++) {
      Room room = next.remove();
      Deque<ExecutorReservation> spares = held.get(room.executor);
      if (spares != null) {
        taken.add(spares.remove());
        if (spares.isEmpty()) {
          held.remove(room.executor);
        }
      }
      if (room.slots > 1) {
        next.add(new Room(room.executor, room.slots - 1, held.containsKey(room.executor)));
      }
    }
    return taken;
  }

  /** Takes the reservations whose time is over. */
  List<ExecutorReservation> takeDue(long nowMs) {
    var due = all().stream().filter(slot -> isDue(slot, nowMs)).toList();
    held.values().forEach(spares -> spares.removeIf(slot -> isDue(slot, nowMs)));
    held.values().removeIf(Deque::isEmpty);
    return due;
  }

  List<ExecutorReservation> takeAll() {
    var all = all();
    held.clear();
    return all;
  }

  private List<ExecutorReservation> all() {
    return held.values().stream().flatMap(Deque::stream).toList();
  }

  void forget(ExecutorId id) {
    held.remove(id);
  }

  void encode(RecordWriter out) {
    out.list(all(), (o, slot) -> o.text(slot.id()).number(slot.expiresAtMs()));
  }
}
