package dev.starling.testkit.locks;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Role;
import dev.starling.core.message.LockMessage;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.testkit.support.ThreeVoters;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Renewals and releases to which the commander answers late, or not at all. */
@Tag("full")
class LateAnswersTest extends ThreeVoters {
  private void setRoundTrip(int millis) {
    swarm.link("c").roundTrip(ofMillis(millis));
  }

  private void loseLockMessages(String from, String to, boolean loses) {
    worldOf(swarm)
        .requireProcess(from)
        .lose((node, message) -> loses && node.equals(to) && message instanceof LockMessage);
  }

  private Lease take(NamedLock lock) {
    return await(lock.acquireAsync(WAIT));
  }

  private boolean release(Lease lease) {
    var unused = lease.closeAsync();
    return await(lease.handedOver());
  }

  private List<String> nodes(boolean commanding) {
    return swarm.nodes().stream()
        .filter(node -> commanding == (swarm.node(node).topology().role() == Role.COMMANDER))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {5_500, 8_000})
  void locksOutlastARoundTripBeyondTheRepetition(int millis) {
    setRoundTrip(10);
    Lease other = take(swarm.node("c").lock("other"));
    for (int round = 1; round <= 2; round++) {
      Lease lease = take(lock("c"));
      for (int step = 5_500; step <= millis; step += 500) {
        setRoundTrip(step);
        swarm.advance(ofSeconds(40));
      }
      assertTrue(lease.isCurrent() && other.isCurrent());
      write(map("c").guardedBy(lease), round);
      assertTrue(release(lease));
      assertEquals(round, read("a"));
      setRoundTrip(10);
      swarm.advance(ofSeconds(30));
    }
  }

  @Test
  void aLateAnswerCountsFromItsOwnRequest() {
    setRoundTrip(10);
    Lease lease = take(lock("c"));
    setRoundTrip(5_500);
    swarm.advance(ofSeconds(20));
    for (int i = 0; i < 200; i++) {
      swarm.advance(ofMillis(100));
      long left = lease.remaining().toMillis();
      assertTrue(left > 0 && left <= 15_000 * 10 / 11 - 5_500, left + " ms");
    }
    isolate("c");
    take(lock("b"));
    assertFalse(lease.isCurrent());
  }

  @Test
  void locksAreTakenExtendedAndListedAtSuchARoundTrip() {
    setRoundTrip(5_500);
    swarm.advance(ofSeconds(30));
    Lease lease = take(lock("c"));
    for (int i = 0; i < 3; i++) {
      assertTrue(lease.extend(Duration.ZERO, ofSeconds(15)));
    }
    assertTrue(lease.extend(Duration.ZERO, WAIT));
    assertEquals(1, await(swarm.node("c").locks()).size());
    assertTrue(lock("c").tryAcquire().isEmpty());
  }

  @Test
  void aLateAnswerDoesNotUndoAShorterMaximum() {
    setRoundTrip(10);
    Lease lease = take(lock("c").atMost(WAIT));
    setRoundTrip(5_500);
    swarm.advance(ofSeconds(20));
    var unused = lease.extendAsync(Duration.ZERO, Duration.ofHours(1));
    swarm.advance(ofSeconds(1));
    assertTrue(lease.extend(Duration.ZERO, ofSeconds(10)));
    assertTrue(lease.remaining().toMillis() <= 4_500);
  }

  /** In the last row, the write comes when the renewal is overdue. */
  @ParameterizedTest
  @CsvSource({"2000, 0, 100", "5000, 0, 100", "6500, 2400, 2800"})
  void aTimelyReleaseSucceedsAlthoughTheElectionOutlastsItsLease(
      int atMost, int beforeCrash, int afterCrash) {
    for (int round = 1; round <= 2; round++) {
      String leader = nodes(true).get(0);
      List<String> others = nodes(false);
      Lease lease = take(lock(others.get(0)).atMost(ofMillis(atMost)));
      swarm.advance(ofMillis(beforeCrash));
      swarm.cutPower(leader);
      swarm.advance(ofMillis(afterCrash));
      write(map(others.get(0)).guardedBy(lease), 10 * round);
      assertTrue(release(lease));
      assertFalse(hasProblem(others.get(0), "writes-not-handed-over"));
      add(others.get(1), 1);
      assertEquals(10 * round + 1, read(others.get(1)));
      swarm.start(leader);
      swarm.advance(WAIT);
    }
  }

  @Test
  void aReleaseFailsIfTheMajorityHasItsWritesTooLate() {
    Lease lease = take(lock("c").atMost(ofSeconds(2)));
    isolate("c");
    write(map("c").guardedBy(lease), 1);
    var unused = lease.closeAsync();
    swarm.advance(ofMillis(100));
    swarm.stop("c");
    swarm.advance(ofSeconds(2));
    heal();
    assertFalse(await(lease.handedOver()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReleaseWhoseAnswerIsLostFailsOnlyAfterAForce(boolean forced) {
    for (int round = 1; round <= 2; round++) {
      Lease lease = take(lock("c"));
      loseLockMessages("a", "c", true);
      assertTrue(!forced || await(lock("b").forceRelease(lease.token())));
      write(map("c").guardedBy(lease), round);
      var unused = lease.closeAsync();
      swarm.advance(ofSeconds(1));
      loseLockMessages("a", "c", false);
      assertEquals(!forced, await(lease.handedOver()));
    }
  }
}
