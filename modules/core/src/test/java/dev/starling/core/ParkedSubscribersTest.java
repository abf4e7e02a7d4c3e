package dev.starling.core;

import static dev.starling.core.LargeFleet.truck;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.topic.Publication;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A base keeps the subscriptions of vehicles that have been off until it forgot them. */
@Tag("full")
class ParkedSubscribersTest {
  private final LargeFleet fleet =
      new LargeFleet(LargeFleet.rights("truck*@fleet restricted subscribe:*"));

  @Test
  void theLargestFleetIsKeptAndTheOldestVehiclesMakeRoom() {
    park(0, 1, 0);
    park(1, 10_000, 0);
    assertEquals(10_000, absent().size());

    park(10_000, SwarmSize.LEAVES + 1, 0);
    List<String> absent = absent();
    assertEquals(SwarmSize.LEAVES, absent.size());
    assertFalse(absent.contains(truck(0)));
  }

  @Test
  void vehiclesWithManyTopicsGetFewerPlacesUntilTheyReturn() {
    for (int round = 0; round < 2; round++) {
      park(0, 1_100, 60);
      assertEquals(1_024, absent().size());
      park(0, 1_100, 0);
      assertEquals(1_100, absent().size());
    }
  }

  private void park(int from, int to, int furtherTopics) {
    Map<String, String> topics = new HashMap<>(Map.of("news", ""));
    for (int i = 0; i < furtherTopics; i++) {
      topics.put("x".repeat(60) + i, "");
    }
    fleet.call(from, to, topics);
    for (int i = from; i < to; i++) {
      fleet.base.disconnected(truck(i));
    }
    fleet.base.advance(Duration.ofHours(3));
    assertTrue(fleet.base.health(truck(from)).isEmpty());
  }

  private List<String> absent() {
    Publication news =
        new Publication(
            "news",
            List.of(Value.of(1)),
            Priority.HIGH,
            Publication.NO_TIMEOUT,
            CommsManager.NO_LIFETIME,
            () -> {},
            outcomes -> {},
            error -> {});
    fleet.base.input((core, now) -> core.topics().publish(now, news));
    return news.absent();
  }
}
