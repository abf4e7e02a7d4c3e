package dev.starling.testkit.outbox;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.OutboxFleet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Receivers that confirm nothing, and those that only look like that. */
@Tag("slow")
class OutboxStallsTest {
  private static final String BASE = OutboxFleet.BASE;
  private static final String TRUCK = OutboxFleet.TRUCK;

  private final OutboxFleet fleet = new OutboxFleet();
  private final VirtualSwarm swarm = fleet.swarm;

  private List<String> stalls() {
    return swarm.node(BASE).problems().stream()
        .filter(it -> it.code().equals("outbox-stalled"))
        .map(Problem::text)
        .toList();
  }

  /** The truck is on for a minute without confirming anything, and then off for one. */
  private void boot() {
    swarm.start(TRUCK);
    fleet.pass(60);
    swarm.cutPower(TRUCK);
    fleet.pass(60);
  }

  private void assertQuietFor(int seconds) {
    assertFalse(
        swarm.advanceUntil(() -> !stalls().isEmpty(), ofSeconds(seconds)), stalls()::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {TRUCK, "truck@*"})
  void shortContactsAddUpAndTheProblemNamesTheOrder(String to) {
    swarm.start(BASE);
    for (int round = 0; round < 2; round++) {
      String install = fleet.result(fleet.outbox().send(to, Value.of("install"), ofDays(1)));
      fleet.result(fleet.outbox().send(to, Value.of("unload"), ofDays(1)));
      for (int boots = 1; boots <= 6; boots++) {
        boot();
        assertTrue(boots > 3 || stalls().isEmpty());
      }
      assertEquals(1, stalls().size());
      assertTrue(stalls().get(0).contains("starling outbox cancel " + install), stalls()::toString);
      fleet.result(fleet.outbox().cancel(install));
      fleet.pass(2);
      assertQuietFor(30);
      fleet.handled.clear();
      fleet.listen(TRUCK);
      assertEquals(List.of("unload"), fleet.drain());
      swarm.cutPower(TRUCK);
      fleet.pass(60);
    }
  }

  @Test
  void aStallIsHiddenWhileTheTruckIsParkedAndReturnsWithIt() {
    swarm.start(BASE, TRUCK);
    fleet.send("go");
    fleet.await(() -> !stalls().isEmpty());
    for (int round = 0; round < 2; round++) {
      swarm.cutPower(TRUCK);
      fleet.pass(11 * 60);
      assertEquals(List.of(), stalls());
      swarm.start(TRUCK);
      fleet.pass(30);
      assertEquals(1, stalls().size());
    }
  }

  /** The base misses it only after 12 minutes. Ten more would fire an alert. */
  @Test
  void theSilenceOfATruckThatPingsRarelyIsNoContact() {
    swarm.configure(
        TRUCK,
        it ->
            it.leaf(true)
                .pingInterval(ofMinutes(4))
                .suspectAfter(ofMinutes(12))
                .downAfter(ofMinutes(30)));
    swarm.start(BASE);
    for (int round = 0; round < 2; round++) {
      fleet.listen(TRUCK);
      fleet.send("load");
      fleet.drain();
      swarm.cutPower(TRUCK);
      fleet.send("unload");
      fleet.pass(13 * 60);
      assertQuietFor(15 * 60);
    }
  }

  @Test
  void aLargeOrderOnANarrowLinkIsNoStall() {
    swarm.link(BASE, TRUCK).rate(4_800);
    swarm.start(BASE);
    fleet.listen(TRUCK);
    byte[] image = new byte[200_000];
    new Random(1).nextBytes(image);
    fleet.result(fleet.outbox().send(TRUCK, Value.from(image), ofDays(1)));
    assertQuietFor(320);
    assertEquals(0, fleet.handled.size());
    assertQuietFor(400);
    assertEquals(1, fleet.handled.size());
  }
}
