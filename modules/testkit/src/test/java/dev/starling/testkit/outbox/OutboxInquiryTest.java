package dev.starling.testkit.outbox;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.swarm.Outbox;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A truck's reports expire after they have left, and it does not know what became of them. */
@Tag("full")
class OutboxInquiryTest {
  private static final String TRUCK = "truck@road";
  private static final String EAST = "base@east";
  private static final String WEST = "base@west";
  private static final Duration LIFE = ofMinutes(2);

  private final Star star = new Star(1);
  private final VirtualSwarm swarm = star.swarm;
  private final List<String> ids = new ArrayList<>();

  /** The base that has handled each report. */
  private final List<String> handled = new ArrayList<>();

  OutboxInquiryTest() {
    star.bases(Quorum.ONE, EAST, WEST);
    for (String base : List.of(EAST, WEST)) {
      swarm.node(base).comms().onMessage(report -> handled.add(base));
    }
    star.start(TRUCK, node -> node.leaf(true).dataDirectory(Path.of("data")), EAST, WEST);
    swarm.advance(ofSeconds(10));
  }

  private Outbox outbox() {
    return swarm.node(TRUCK).outbox();
  }

  private void report(String to, int count) {
    for (int i = 0; i < count; i++) {
      var unused = outbox().send(to, Value.of(ids.size()), LIFE).thenAccept(ids::add);
      swarm.advance(ofSeconds(1));
    }
  }

  private void switchOff() {
    swarm.cutPower(TRUCK);
    swarm.advance(LIFE.plusSeconds(1));
  }

  private void leaveRange() {
    swarm.cut(TRUCK, EAST);
    swarm.cut(TRUCK, WEST);
  }

  private Set<State> states() {
    return ids.stream()
        .map(id -> outbox().outcome(id).orElseThrow().state())
        .collect(Collectors.toSet());
  }

  private State last() {
    return outbox().outcome(ids.get(ids.size() - 1)).orElseThrow().state();
  }

  private boolean hasAlarm() {
    return swarm.node(TRUCK).problems().stream().anyMatch(it -> it.code().equals("outbox-expired"));
  }

  private void assertNoFailureFor(long seconds) {
    assertFalse(
        swarm.advanceUntil(
            () -> hasAlarm() || states().contains(State.EXPIRED), ofSeconds(seconds)));
  }

  /** Starts the truck until its program has not read the outbox for long enough to defer again. */
  private void restart() {
    swarm.leave(TRUCK);
    swarm.advance(ofSeconds(30));
    swarm.start(TRUCK);
    swarm.advance(ofSeconds(10));
  }

  @ParameterizedTest
  @ValueSource(strings = {EAST, "base@*"})
  void aHandledReportIsDeliveredAfterShortStartsOutOfRange(String to) {
    for (int round = 0; round < 2; round++) {
      report(to, 10);
      switchOff();
      leaveRange();
      swarm.start(TRUCK);
      assertNoFailureFor(40);
      assertEquals(State.PENDING, last());
      swarm.cutPower(TRUCK);
      swarm.start(TRUCK);
      assertNoFailureFor(40);
      restart();
      swarm.healAll();
      assertNoFailureFor(130);
      assertEquals(Set.of(State.DELIVERED), states());
      restart();
    }
    assertEquals(20, handled.size());
  }

  @Test
  void theOtherBaseOfAPatternDoesNotDecide() {
    report("base@*", 10);
    String chosen = handled.get(9);
    switchOff();
    swarm.cut(TRUCK, chosen);
    swarm.cut(EAST, WEST);
    swarm.start(TRUCK);
    assertNoFailureFor(30);
    assertEquals(State.PENDING, last());
    swarm.healAll();
    assertNoFailureFor(130);
    assertEquals(Set.of(State.DELIVERED), states());
  }

  @ParameterizedTest
  @ValueSource(strings = {EAST, "base@*"})
  void theAlarmWaitsForAMinuteAndTheAskingGoesOn(String to) {
    report(to, 10);
    switchOff();
    leaveRange();
    swarm.start(TRUCK);
    assertNoFailureFor(55);
    swarm.advance(ofSeconds(10));
    assertTrue(hasAlarm());
    assertEquals(State.EXPIRED, last());
    swarm.advance(ofMinutes(10));
    swarm.healAll();
    swarm.advance(ofSeconds(30));
    assertEquals(Set.of(State.DELIVERED), states());
  }

  @ParameterizedTest
  @ValueSource(strings = {EAST, "base@*"})
  void aLostReportRaisesTheAlarmAndIsNotHandledLate(String to) {
    report(to, 10);
    leaveRange();
    report(to, 1);
    switchOff();
    swarm.healAll();
    swarm.start(TRUCK);
    assertTrue(swarm.advanceUntil(this::hasAlarm, ofSeconds(to.equals(EAST) ? 10 : 65)));
    swarm.advance(ofSeconds(1));
    assertEquals(State.EXPIRED, last());
    ids.remove(10);
    assertEquals(Set.of(State.DELIVERED), states());
    swarm.advance(ofMinutes(3));
    assertEquals(10, handled.size());
    assertFalse(hasAlarm());
  }

  @Test
  void aBaseOfAPatternThatReturnsAfterTheAlarmIsStillAsked() {
    report("base@*", 10);
    switchOff();
    swarm.cut(TRUCK, handled.get(9));
    swarm.cut(EAST, WEST);
    swarm.start(TRUCK);
    swarm.advance(ofMinutes(3));
    assertEquals(State.EXPIRED, last());
    swarm.healAll();
    swarm.advance(ofMinutes(1));
    assertEquals(Set.of(State.DELIVERED), states());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shortRunsDoNotKeepALostReportPendingForGood(boolean meetsBases) {
    report("base@*", 10);
    leaveRange();
    report("base@*", 1);
    switchOff();
    if (meetsBases) {
      swarm.healAll();
    } else {
      List.of(EAST, WEST).forEach(swarm::kill);
      worldOf(swarm).skip(ofDays(8));
    }
    swarm.start(TRUCK);
    swarm.advance(ofSeconds(10));
    assertEquals(State.PENDING, last());
    restart();
    assertEquals(State.EXPIRED, last());
  }

  @Test
  void manyQuestionsDoNotHoldUpAFreshReport() {
    swarm.link(TRUCK).roundTrip(Duration.ofMillis(600));
    report("base@*", 1);
    leaveRange();
    for (int i = 0; i < 1_000; i++) {
      var unused = outbox().send("base@*", Value.of(i), LIFE);
    }
    swarm.advance(ofSeconds(1));
    switchOff();
    swarm.healAll();
    swarm.start(TRUCK);
    swarm.advance(ofSeconds(10));
    report("base@*", 1);
    swarm.advance(ofSeconds(2));
    assertEquals(2, handled.size());
  }

  @Test
  void aReportThatIsAskedAboutCanBeCanceled() {
    report(EAST, 10);
    switchOff();
    leaveRange();
    swarm.start(TRUCK);
    swarm.advance(ofSeconds(5));
    var canceled = outbox().cancel(ids.get(9)).toCompletableFuture().join().orElseThrow();
    assertEquals(State.CANCELED, canceled.state());
    assertTrue(canceled.mayHaveArrived());
  }

  @Test
  void aLostVerdictEndsTheMessageOnTimeAndDelaysOnlyTheAlarm() {
    report(EAST, 1);
    swarm.cut(TRUCK, WEST);
    swarm.cutOneWay(EAST, TRUCK);
    report(EAST, 1);
    assertEquals(2, handled.size());
    swarm.advance(LIFE.plusSeconds(1));
    assertEquals(State.EXPIRED, last());
    swarm.healAll();
    assertFalse(swarm.advanceUntil(this::hasAlarm, ofMinutes(2)));
    assertEquals(State.DELIVERED, last());
  }

  @Test
  void aReportThatNeverLeftRaisesTheAlarmAtOnce() {
    var unused = outbox().send("absent@yard", Value.of(0), ofDays(1));
    unused = outbox().send("absent@yard", Value.of(1), ofSeconds(1));
    assertTrue(swarm.advanceUntil(this::hasAlarm, ofSeconds(3)));
  }
}
