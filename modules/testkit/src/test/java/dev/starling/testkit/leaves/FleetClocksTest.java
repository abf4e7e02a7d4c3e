package dev.starling.testkit.leaves;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.ClockFleet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Wrong clocks on vehicles, on the base, and everywhere. */
@Tag("full")
class FleetClocksTest {
  private final ClockFleet fleet =
      new ClockFleet(1, List.of("base", "b2", "b3"), List.of("t1", "t2"));
  private final VirtualSwarm swarm = fleet.swarm;

  private void meet() {
    fleet.healLinks();
    fleet.start("base", "t1", "t2");
    fleet.pass(200);
  }

  private void store(String from, String to) {
    fleet.cutOff(from);
    fleet.send(from, to, "short", ofMinutes(10));
    fleet.send(from, to, "long", ofDays(5));
  }

  private void assertHandled(String... texts) {
    fleet.healLinks();
    fleet.pass(100);
    assertEquals(List.of(texts), List.copyOf(fleet.handledMillis.keySet()));
  }

  private void assertLaterWins(String earlier, String later) {
    fleet.cutOff("t1");
    fleet.await(fleet.map(earlier).put(later, "earlier"));
    fleet.pass(5);
    fleet.await(fleet.map(later).put(later, "later"));
    fleet.healLinks();
    fleet.pass(100);
    assertEquals(Optional.of("later"), fleet.map("base").get(later));
  }

  private void restartOutOfRange() {
    fleet.cutOff("t1");
    swarm.cutPower("t1");
    fleet.start("t1");
    fleet.pass(30);
  }

  @ParameterizedTest
  @ValueSource(ints = {-30, -20})
  void vehiclesWithOldClocksDoNotShortenAnEntrysLife(int days) {
    swarm.stepClock("t1", ofDays(-30));
    swarm.stepClock("t2", ofDays(days));
    meet();
    fleet.await(fleet.map("base").put("permit", "yes", ofDays(1)));
    fleet.park(ofMinutes(1));
    fleet.start("base");
    fleet.pass(30);
    assertEquals(Optional.of("yes"), fleet.map("base").get("permit"));
  }

  @ParameterizedTest
  @CsvSource({"t1, true", "t1, false", "b2, true", "b2, false"})
  void theTimeThatASavedClockHasMissedCounts(String sender, boolean corrected) {
    fleet.start(sender);
    store(sender, "base");
    fleet.park(ofDays(3));
    swarm.stepClock(sender, ofDays(-3));
    fleet.start(sender, "base", "b3");
    fleet.pass(20);
    swarm.stepClock(sender, ofDays(corrected ? 3 : 0));
    // Beside a single peer, neither clock prevails, and pauses can put the dials far apart.
    fleet.healLinks();
    Stream.of("base", "b3").map(swarm.node(sender)::connect).toList().forEach(fleet::await);
    assertHandled("long");
  }

  @Test
  void missingTimeIsNotChargedToMessagesFromAfterTheStop() {
    meet();
    fleet.park(ofDays(30));
    swarm.stepClock("t1", ofDays(-30));
    fleet.start("t1");
    store("t1", "base");
    restartOutOfRange();
    fleet.start("base");
    assertHandled("short", "long");
    assertTrue(fleet.tellsUnknownAge("t1"));
  }

  @Test
  void anUnknownAgeIsStillToldAfterFurtherRestarts() {
    fleet.setClock("t1", 0);
    fleet.start("t1");
    store("t1", "base");
    fleet.park(ofDays(3));
    fleet.setClock("t1", 0);
    fleet.start("t1");
    fleet.pass(5);
    fleet.setClock("t1", fleet.trueMillis());
    fleet.pass(5);
    fleet.park(ofMinutes(1));
    fleet.setClock("t1", 0);
    fleet.start("t1", "base");
    assertHandled("short", "long");
    assertTrue(fleet.tellsUnknownAge("t1"));
  }

  @Test
  void aKnownErrorThatIsCorrectedBeforeTheStartIsNoTimeOff() {
    swarm.stepClock("t1", ofDays(-30));
    meet();
    store("t1", "base");
    fleet.park(ofDays(3));
    swarm.stepClock("t1", ofDays(30));
    fleet.start("t1", "base");
    fleet.pass(20);
    assertHandled("long");
  }

  @ParameterizedTest
  @CsvSource({"-9, 0", "9, 0", "-9, 9", "9, -9", "0, -3", "0, 9", "-20000, 0"})
  void aWrongBaseChangesNoLifetimeOnARightVehicle(int days, int daysWhileOff) {
    swarm.stepClock("base", ofDays(days));
    meet();
    store("t1", "base");
    fleet.park(ofDays(3));
    swarm.stepClock("base", ofDays(daysWhileOff));
    meet();
    assertHandled("long");
  }

  @ParameterizedTest
  @ValueSource(ints = {-20_000, -9, 9})
  void aWrongBaseAmongRightVehiclesLosesNothing(int days) {
    swarm.stepClock("base", ofDays(days));
    meet();
    assertLaterWins("base", "t1");
    assertLaterWins("t1", "base");
    fleet.await(fleet.map("base").put("permit", "yes", ofDays(1)));
    fleet.pass(20);
    store("t1", "base");
    restartOutOfRange();
    assertEquals(Optional.of("yes"), fleet.map("t1").get("permit"));
    assertHandled("short", "long");
  }

  @ParameterizedTest
  @ValueSource(ints = {-20_000, -9})
  void aBaseThatIsBehindTakesTheTimeOfItsVehicles(int days) {
    swarm.stepClock("base", ofDays(days));
    meet();
    restartOutOfRange();
    assertLaterWins("t1", "base");
  }

  @Test
  void aVehicleThatStartsAheadRemovesNoEntry() {
    meet();
    fleet.await(fleet.map("base").put("permit", "yes", ofDays(1)));
    fleet.pass(60);
    swarm.stepClock("t1", ofDays(9));
    restartOutOfRange();
    meet();
    assertEquals(Optional.of("yes"), fleet.map("t1").get("permit"));
  }

  private List<String> problems(String node) {
    return swarm.node(node).problems().stream().map(it -> it.code()).toList();
  }

  @Test
  void aBaseThatIsCorrectedGivesUpTheOldTimeOfItsVehicles() {
    swarm.nodes().forEach(node -> swarm.stepClock(node, ofDays(-3)));
    meet();
    swarm.stepClock("base", ofDays(3));
    fleet.await(fleet.map("base").put("permit", "yes", ofDays(1)));
    fleet.park(ofMinutes(1));
    fleet.start("base");
    fleet.pass(30);
    assertEquals(Optional.of("yes"), fleet.map("base").get("permit"));
  }

  @Test
  void vehiclesThatWereAheadAndHaveLeftProlongNoEntry() {
    List.of("t1", "t2").forEach(node -> swarm.stepClock(node, ofDays(9)));
    meet();
    fleet.await(fleet.map("base").put("visit", "yes"));
    List.of("t1", "t2").forEach(swarm::leave);
    fleet.pass(30);
    fleet.await(fleet.map("base").put("permit", "yes", ofDays(1)));
    fleet.park(ofDays(2));
    fleet.start("base");
    fleet.pass(30);
    assertEquals(Optional.empty(), fleet.map("base").get("permit"));
  }

  @Test
  void vehiclesThatAreAheadExpireNothingOnABaseWhoseClockKeptRunning() {
    meet();
    store("base", "b2");
    fleet.park(ofDays(1));
    List.of("t1", "t2").forEach(node -> swarm.stepClock(node, ofDays(9)));
    meet();
    fleet.start("b2");
    assertHandled("long");
  }

  /** The receiver may not write, so the vehicle learns a time only from its answers. */
  @Test
  void aReceiverWhoseClockIsOverruledExpiresNothing() {
    fleet.world.setRights(Rights.parse("base@* all\nb2@* all\n*@* send"));
    swarm.stepClock("b3", ofDays(9));
    fleet.start("b2", "b3");
    meet();
    store("t1", "b3");
    restartOutOfRange();
    swarm.heal("t1", "b3");
    fleet.pass(100);
    assertEquals(List.of("short", "long"), List.copyOf(fleet.handledMillis.keySet()));
  }

  /** A hidden entry would be shown again when the clock is set back, and a removed one is not. */
  @ParameterizedTest
  @CsvSource({"t1, 30, true", "t1, 630, false", "base, 30, true", "base, 630, false"})
  void aVehicleOutOfRangeRemovesExpiredEntries(String writer, int seconds, boolean kept) {
    meet();
    fleet.await(fleet.map(writer).put("permit", "yes", ofMinutes(10)));
    fleet.pass(60);
    fleet.park(ofDays(1));
    fleet.start("t1");
    fleet.pass(seconds);
    swarm.stepClock("t1", ofDays(-2));
    restartOutOfRange();
    assertEquals(kept, fleet.map("t1").get("permit").isPresent());
  }

  @Test
  void anEntryExpiresOnAVehicleThatHasLostItsDate() {
    meet();
    fleet.await(fleet.map("t1").put("permit", "yes", ofMinutes(10)));
    fleet.park(ofMinutes(1));
    fleet.setClock("t1", 0);
    fleet.start("t1");
    fleet.pass(630);
    assertEquals(Optional.empty(), fleet.map("t1").get("permit"));
  }

  /** To the vehicle, an old image and a base that has jumped both look like a stop of 60 days. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anExpiryForASeemingStopIsTold(boolean oldImage) {
    if (oldImage) {
      swarm.stepClock("t1", ofDays(-60));
      fleet.cutOff("t1");
    }
    fleet.start("base", "t1");
    fleet.pass(60);
    store("t1", "base");
    swarm.stepClock("base", ofDays(oldImage ? 0 : 60));
    restartOutOfRange();
    assertHandled();
    assertTrue(problems("t1").contains("outbox-expired"), problems("t1").toString());
  }

  @Test
  void aFleetWithoutADateDeliversItsMessages() {
    swarm.nodes().forEach(node -> fleet.setClock(node, 0));
    meet();
    store("t1", "base");
    fleet.park(ofDays(3));
    swarm.nodes().forEach(node -> fleet.setClock(node, 0));
    meet();
    assertHandled("short", "long");
  }

  @Test
  void aFleetWithoutADateOrdersItsWrites() {
    fleet.setClock("base", ofDays(9).toMillis());
    fleet.setClock("t1", 0);
    fleet.setClock("t2", ofDays(1).toMillis());
    meet();
    assertLaterWins("base", "t1");
    assertLaterWins("t1", "base");
  }
}
