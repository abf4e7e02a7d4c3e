package dev.starling.core;

import static dev.starling.core.LargeFleet.rights;
import static dev.starling.core.LargeFleet.truck;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.topic.Publication;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class FleetPlacesTest {
  private static final String B = "b@127.0.0.1";
  private static final String C = "c@127.0.0.1";
  private static final Duration A_WHILE = Duration.ofSeconds(8);

  private final LargeFleet fleet = new LargeFleet(rights("truck*@fleet restricted subscribe:news"));
  private final CoreBench base = fleet.base;

  @Test
  void theLargestFleetLeavesRoomForBases() {
    fleet.call(0, 10);
    fleet.joinBase(B, "comms", "leaves", "fleets");
    fleet.list(B, 100, 100 + SwarmSize.LEAVES);
    base.advanceWithAnswers(A_WHILE, B);
    assertEquals(16_384, base.core.monitor().places().live(true));

    for (int round = 0; round < 2; round++) {
      base.forgetCalls();
      fleet.call(10, 11);
      assertEquals(
          List.of(
              new SessionMessage.Refused(
                  "it is full: it lists 16384 leaves; divide the fleet into several swarms")),
          base.sentTo(truck(10)));
      assertTrue(fleet.reports("no-room"));

      fleet.joinBase(round + C, "comms");
      assertEquals(NodeStatus.HEALTHY, base.member(round + C).status());
      base.disconnected(round + C);
      base.dialFailed(round + C, DialFailure.REFUSED);

      base.disconnected(truck(0));
      fleet.call(0, 1);
      assertTrue(base.member(truck(0)).connected(), "a member keeps its place");
    }
  }

  @Test
  void aLineThatReturnsDuringAnEditLeavesNoVehicleWithoutItsFeed() {
    for (int round = 0; round < 2; round++) {
      var returned = rights("truck*@fleet restricted read:waypoints/" + round);
      fleet.call(0, 300);
      base.advance(A_WHILE);
      base.forgetCalls();
      base.input((core, now) -> core.sessions().handleRights(rights("")));
      base.advance(Duration.ofMillis(3));
      base.input((core, now) -> core.sessions().handleRights(returned));
      base.advance(A_WHILE);
      for (int i = 0; i < 300; i++) {
        assertTrue(
            base.disconnects.contains(truck(i))
                || base.sentTo(truck(i)).stream().anyMatch(FeedMessage.Offer.class::isInstance),
            truck(i));
        base.disconnected(truck(i));
      }
    }
  }

  @Test
  void refusedLeavesHoldFewConnections() {
    base.core.sessions().limitLeaves(connected -> "no room");
    fleet.call(0, 300);
    assertEquals(300 - 256, base.disconnects.size());
  }

  @Test
  void aPublicationReachesTenThousandSubscribers() {
    fleet.call(0, 10_000);
    base.advance(Duration.ofSeconds(2));
    for (Priority priority : List.of(Priority.NORMAL, Priority.CRITICAL)) {
      base.forgetCalls();
      Publication news =
          new Publication(
              "news",
              List.of(Value.of("x".repeat(1_000))),
              priority,
              Publication.NO_TIMEOUT,
              A_WHILE.toNanos(),
              () -> {},
              outcomes -> {},
              failure -> {});
      base.input((core, now) -> core.topics().publish(now, news));
      base.advance(Duration.ofSeconds(1));
      assertEquals(
          10_000,
          base.sent.stream()
              .filter(each -> each.message() instanceof CommsMessage.Topical)
              .map(CoreBench.Sent::to)
              .distinct()
              .count());
    }
  }

  @Test
  void aNodeWithoutRightsSeesAllOfALargeFleet() {
    Depot depot = new Depot();
    Depot.Base first = depot.start("a");
    for (int i = 0; i < 5_000; i++) {
      depot.addVehicle(first);
    }
    depot.run(10);

    for (int round = 0; round < 2; round++) {
      Depot.Base service = depot.start("b", Rights.ALL);
      depot.run(2);
      assertEquals(5_000, service.core.monitor().places().live(true));
      assertEquals(5_001, service.core.labels().snapshot().others().size());
      service.kill();
      depot.run(5);
    }
  }
}
