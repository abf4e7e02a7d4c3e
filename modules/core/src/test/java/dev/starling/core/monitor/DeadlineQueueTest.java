package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.PeerKind;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.port.Now;
import dev.starling.core.slice.Slices;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the queue with a scan of all members, also on clocks that overflow. */
class DeadlineQueueTest {
  private final List<MonitoredNode> members = new ArrayList<>();
  private final Map<MonitoredNode, Long> dueNanos = new HashMap<>();
  private final DeadlineQueue schedule = new DeadlineQueue(dueNanos::get, Slices.DEFAULT);
  private int born;

  @ParameterizedTest
  @ValueSource(longs = {0, Long.MAX_VALUE - 500, Long.MIN_VALUE + 3})
  void equalsAScanOfAllMembers(long originNanos) {
    SplittableRandom random = new SplittableRandom(5);
    long nowNanos = originNanos;
    for (int step = 0; step < 10_000; step++) {
      nowNanos += random.nextInt(3);
      switch (random.nextInt(8)) {
        case 0 -> add(nowNanos);
        case 1 -> remove(random);
        default -> move(random, nowNanos + random.nextInt(-5, 100));
      }
      if (random.nextBoolean()) {
        assertSameAsAll();
      }
      if (random.nextInt(4) == 0) {
        List<MonitoredNode> due = schedule.due(nowNanos);
        assertEquals(allDue(nowNanos), Set.copyOf(due));
        // They were touched, so the queue reads their deadlines again.
        for (MonitoredNode member : due) {
          dueNanos.put(member, nowNanos + 1 + random.nextInt(100));
        }
        assertEquals(List.of(), schedule.due(nowNanos));
      }
    }
  }

  private void add(long nowNanos) {
    String node = "n" + born++ % 50;
    members.stream().filter(m -> m.node.equals(node)).toList().forEach(this::forget);
    MonitoredNode member =
        new MonitoredNode(
            node,
            born,
            PeerKind.STARLING,
            new Deadlines(HealthConfig.DEFAULT),
            new Now(nowNanos, 0));
    members.add(member);
    dueNanos.put(member, nowNanos);
    schedule.touch(member);
  }

  private void remove(SplittableRandom random) {
    if (!members.isEmpty()) {
      forget(members.get(random.nextInt(members.size())));
    }
  }

  private void forget(MonitoredNode member) {
    members.remove(member);
    schedule.remove(member);
  }

  private void move(SplittableRandom random, long nanos) {
    if (!members.isEmpty()) {
      MonitoredNode member = members.get(random.nextInt(members.size()));
      dueNanos.put(member, nanos);
      schedule.touch(member);
    }
  }

  private Set<MonitoredNode> allDue(long nowNanos) {
    return members.stream()
        .filter(member -> dueNanos.get(member) - nowNanos <= 0)
        .collect(Collectors.toSet());
  }

  private void assertSameAsAll() {
    Long first = null;
    for (MonitoredNode member : members) {
      long due = dueNanos.get(member);
      first = first == null || due - first < 0 ? (Long) due : first;
    }
    assertEquals(first, schedule.firstNanos());
  }
}
