package dev.starling.testkit.restricted;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.support.RestrictedFleet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The outbox of a base with more receivers and members than it looks after in one step. */
@Tag("full")
class FleetOrdersTest extends RestrictedFleet {
  private static final int VEHICLES = 300;
  private static final Duration DAY = Duration.ofDays(1);

  @Test
  void ordersArriveExpireAndAreCheckedAlsoAfterARest() {
    start(A);
    List<String> handled = new ArrayList<>();
    List<String> trucks =
        IntStream.range(0, VEHICLES).mapToObj(i -> "truck" + i + "@fleet").toList();
    for (String truck : trucks) {
      start(
          truck,
          A,
          it ->
              it.pingInterval(ofSeconds(20)).suspectAfter(ofSeconds(60)).downAfter(ofSeconds(180)));
      swarm.node(truck).comms().onMessage(order -> handled.add(truck));
    }
    swarm.advance(ofSeconds(5));
    var outbox = swarm.node(A).outbox();
    for (int round = 1; round <= 2; round++) {
      trucks.forEach(truck -> join(outbox.send(truck, "go", DAY)));
      join(outbox.send("Truck99@fleet", "go", ofSeconds(6)));
      assertTrue(reports(A, "outbox-name"), "the HTTP API warns in its answer");
      swarm.advance(ofSeconds(4));
      assertEquals(round * VEHICLES, handled.size());
      assertTrue(reports(A, "outbox-name"));

      swarm.advance(ofSeconds(5));
      assertEquals(List.of(), outbox.pending(1));
      assertFalse(reports(A, "outbox-name"));
    }
  }
}
