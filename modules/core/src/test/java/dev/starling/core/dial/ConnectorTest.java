package dev.starling.core.dial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.port.DialFailure;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConnectorTest {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  private static final String B = "b@127.0.0.1";
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private ConnectorBench bench = new ConnectorBench(5);

  @Test
  void aDiscoveredNodeIsDialedOnce() {
    bench.sighted(B, HOUR);
    bench.sighted(B, HOUR);
    bench.advance(HOUR);

    assertEquals(List.of(B), bench.dials, "no second dial before the first has ended");
  }

  @Test
  void fewNewNodesAreDialedAtATimeAndEachResultStartsTheNextDial() {
    for (int i = 0; i < 20; i++) {
      bench.sighted("n" + i, HOUR);
    }
    bench.advance();

    for (int ended = 0; ended < 20; ended++) {
      assertEquals(Math.min(ended + DialPolicy.UNTRIED_AT_ONCE, 20), bench.dials.size());
      if (ended % 2 == 0) {
        bench.connected(bench.dials.get(ended));
      } else {
        bench.fail(bench.dials.get(ended), DialFailure.REFUSED);
      }
      bench.advance();
    }
  }

  @Test
  void dialsThatHangDelayTheOthersByASecondAtMost() {
    for (int i = 0; i < 20; i++) {
      bench.sighted("n" + i, HOUR);
    }
    bench.advance(SECOND);

    assertEquals(20, bench.dials.size());
  }

  @Test
  void aConnectedNodeIsNotDialed() {
    bench.connected(B);
    bench.sighted(B, HOUR);
    bench.advance(HOUR);

    assertEquals(List.of(), bench.dials);
  }

  @Test
  void pausesDoubleUpToAMinuteWithJitter() {
    for (int seed = 0; seed < 50; seed++) {
      bench = new ConnectorBench(seed);
      bench.connected("c");
      bench.sighted(B, FOREVER);
      bench.advance();
      double upperSeconds = 0.5;
      for (int attempt = 0; attempt < 12; attempt++) {
        double pauseSeconds = secondsUntilNextDialAfterFailure(DialFailure.REFUSED);

        assertTrue(
            pauseSeconds >= upperSeconds / 2 && pauseSeconds <= upperSeconds,
            "pause " + attempt + " of seed " + seed + " is " + pauseSeconds);
        upperSeconds = Math.min(upperSeconds * 2, 60);
      }
    }
  }

  @Test
  void jitterUsesTheWholeOfItsRange() {
    List<Double> pauses = new ArrayList<>();
    for (int seed = 0; seed < 200; seed++) {
      bench = new ConnectorBench(seed);
      bench.sighted(B, HOUR);
      bench.advance();
      pauses.add(secondsUntilNextDialAfterFailure(DialFailure.REFUSED));
    }

    assertTrue(pauses.stream().anyMatch(pause -> pause < 0.275));
    assertTrue(pauses.stream().anyMatch(pause -> pause > 0.475));
  }

  @Test
  void aNodeFoundByTwoStrategiesIsOneCandidate() {
    bench.sighted("gossip", 256, B, SECOND);
    bench.sighted("epmd", 1_024, B, FOREVER);
    bench.advance();
    bench.fail(B, DialFailure.REFUSED);
    bench.advance(HOUR);

    assertEquals(List.of(B, B), bench.dials, "dialed again, although gossip no longer reports it");
    assertEquals(1, bench.connector.candidates());
  }

  @Test
  void aNodeIsFailingForAsLongAsItIsWantedAndCannotBeConnected() {
    bench.sighted("b", FOREVER);
    bench.sighted("c", Duration.ofSeconds(30));
    bench.advance();
    bench.fail("b", DialFailure.REJECTED);
    bench.failFor("c", SECOND);
    assertEquals(Set.of("b"), bench.failing(), "c has not failed for long enough");
    bench.failFor("c", Duration.ofSeconds(20));
    assertEquals(Set.of("b", "c"), bench.failing());

    bench.failFor("c", Duration.ofMinutes(2));
    assertEquals(Set.of("b"), bench.failing(), "no strategy reports c any more");

    bench.connected("b");
    assertEquals(Set.of(), bench.failing());
  }

  @Test
  void aForgottenMemberThatNoStrategyReportsIsDialedEveryFewMinutes() {
    bench.steadyMember("other");
    bench.steadyMember(B);
    bench.connector.handleBroken(bench.now(), B);
    bench.failFor(B, HOUR);
    bench.connector.handleForgotten(B);
    bench.dials.clear();

    bench.failFor(B, Duration.ofDays(30));

    int days = 30;
    assertTrue(bench.dials.size() >= days * 24 * 12, "at least every five minutes");
    assertTrue(bench.dials.size() <= days * 24 * 24 + 10, "not much more often");
    assertEquals(Set.of(), bench.failing(), "a forgotten node is not a problem");
  }

  @Test
  void nodesThatLeftOrAreReportedByAStrategyAreNotRemembered() {
    bench.steadyMember("left@h");
    bench.steadyMember("reported@h");
    bench.sighted("reported@h", SECOND);
    bench.connector.handleLeft(bench.now(), "left@h");
    bench.connector.handleClosed(bench.now(), "reported@h");
    bench.connector.handleForgotten("reported@h");
    bench.sleep(HOUR);
    bench.advance();

    assertEquals(0, bench.connector.candidates());
  }

  @Test
  void theNumberOfRememberedMembersIsLimited() {
    for (int i = 0; i < 1_000; i++) {
      String node = "n" + i + "@h";
      bench.steadyMember(node);
      bench.connector.handleClosed(bench.now(), node);
      bench.connector.handleForgotten(node);
    }
    bench.advance();

    int dialed = bench.dialing();
    assertTrue(bench.connector.candidates() <= Connector.MAX_REMEMBERED + dialed);
  }

  @Test
  void dialsAndFailuresAreCounted() {
    bench.sighted(B, HOUR);
    bench.advance();
    bench.fail(B, DialFailure.REFUSED);
    bench.advance(SECOND);
    bench.fail(B, DialFailure.SUPERSEDED);

    assertEquals(2, bench.connector.startedDials());
    assertEquals(
        1, bench.connector.failedDials(), "a dial that was superseded does not count as failed");
  }

  @Test
  void anExpiredReportIsNoReasonToDial() {
    bench.sighted(B, Duration.ofSeconds(30));
    bench.advance();
    bench.advance(Duration.ofSeconds(31));
    bench.fail(B, DialFailure.TIMEOUT);
    bench.dials.clear();
    bench.advance(HOUR);

    assertEquals(List.of(), bench.dials);
    assertEquals(0, bench.connector.candidates());
  }

  @Test
  void aReportExpiresWhileTheNodeWaitsForItsNextDial() {
    bench.sighted(B, SECOND);
    bench.advance();
    for (int i = 0; i < 3; i++) {
      bench.fail(B, DialFailure.REFUSED);
      bench.advance(SECOND);
    }

    assertTrue(bench.dials.size() <= 3, "dials: " + bench.dials.size());
    assertEquals(0, bench.connector.candidates());
  }

  @Test
  void aShorterReportDoesNotReplaceALongerOne() {
    bench.sighted(B, HOUR);
    bench.sighted(B, SECOND);
    bench.advance();
    bench.advance(Duration.ofMinutes(30));
    bench.fail(B, DialFailure.TIMEOUT);
    bench.advance(SECOND);

    assertEquals(List.of(B, B), bench.dials);
  }

  @Test
  void aReportWithoutDurationIsIgnored() {
    bench.sighted(B, Duration.ZERO);
    bench.sighted("c@127.0.0.1", Duration.ofSeconds(Long.MIN_VALUE));
    bench.advance();

    assertEquals(List.of(), bench.dials);
    assertEquals(0, bench.connector.candidates());
  }

  @Test
  void staticHostsAreDialedForEver() {
    bench.sighted(B, FOREVER);
    bench.advance();
    for (int i = 0; i < 500; i++) {
      bench.fail(B, DialFailure.REFUSED);
      bench.advance(Duration.ofSeconds(61));
    }

    assertEquals(501, bench.dials.size());
  }

  @Test
  void aLostMemberIsDialedImmediatelyAndThenWithPauses() {
    bench.steadyMember(B);
    bench.connector.handleBroken(bench.now(), B);
    bench.advance();
    assertEquals(List.of(B), bench.dials);
    bench.fail(B, DialFailure.TIMEOUT);
    bench.advance();
    assertEquals(List.of(B), bench.dials);
    bench.advance(SECOND);
    assertEquals(List.of(B, B), bench.dials);
  }

  @Test
  void aConnectionThatReplacesAnotherPreventsTheRetry() {
    bench.steadyMember(B);
    bench.connector.handleBroken(bench.now(), B);
    bench.connected(B);
    bench.advance(HOUR);

    assertEquals(List.of(), bench.dials);
  }

  @Test
  void connectionsThatBreakAtOnceAreRetriedWithGrowingPauses() {
    bench.steadyMember(B);
    for (int i = 0; i < 60; i++) {
      bench.connector.handleBroken(bench.now(), B);
      bench.advance(Duration.ofMinutes(1));
      assertEquals(i + 1, bench.dials.size(), "only one dial at a time");
      bench.connected(B);
      bench.connector.handleAnswered(bench.now(), B, PeerKind.STARLING, 1);
    }
    int dialed = bench.dials.size();
    bench.connector.handleBroken(bench.now(), B);
    bench.advance(Duration.ofSeconds(29));

    assertEquals(dialed, bench.dials.size(), "the pause has grown to at least 30 s");
  }

  @Test
  void aSteadyConnectionEndsTheBackOff() {
    bench.sighted(B, HOUR);
    bench.advance();
    for (int i = 0; i < 6; i++) {
      bench.fail(B, DialFailure.REFUSED);
      bench.advance(Duration.ofMinutes(1));
    }
    bench.steadyMember(B);
    bench.dials.clear();
    bench.connector.handleClosed(bench.now(), B);
    bench.advance(SECOND);

    assertEquals(List.of(B), bench.dials);
  }

  @Test
  void aConnectionWithoutAnAnswerDoesNotEndTheBackOff() {
    bench.steadyMember(B);
    int dialed = 0;
    for (int i = 0; i < 6; i++) {
      bench.connector.handleClosed(bench.now(), B);
      dialed = bench.dials.size();
      bench.advance(Duration.ofMinutes(1));
      bench.connected(B);
      bench.advance(Duration.ofSeconds(5));
    }
    bench.connector.handleClosed(bench.now(), B);
    dialed = bench.dials.size();
    bench.advance(Duration.ofSeconds(7));

    assertEquals(dialed, bench.dials.size(), "the seventh pause is at least 16 s");
  }

  @Test
  void aFormerMemberThatDiscoveryFoundIsDialedUntilItIsForgotten() {
    bench.steadyMember(B);
    bench.sighted(B, SECOND);
    bench.connector.handleClosed(bench.now(), B);
    for (int i = 0; i < 50; i++) {
      bench.advance(Duration.ofSeconds(61));
      bench.fail(B, DialFailure.TIMEOUT);
    }
    assertEquals(50, bench.dials.size());

    bench.connector.handleForgotten(B);
    bench.advance(HOUR);
    assertEquals(50, bench.dials.size());
    assertEquals(0, bench.connector.candidates());
  }

  @Test
  void aNodeThatWasNoMemberIsNotDialedWhenItsConnectionEnds() {
    bench.connected(B);
    bench.connector.handleBroken(bench.now(), B);
    bench.advance(HOUR);

    assertEquals(List.of(), bench.dials);
    assertEquals(0, bench.connector.candidates());
  }

  @Test
  void aNodeThatLeftIsNotDialedUnlessItIsDiscoveredAgain() {
    bench.sighted(B, HOUR);
    bench.advance();
    bench.steadyMember(B);
    bench.dials.clear();
    bench.connector.handleLeft(bench.now(), B);
    bench.advance(HOUR);
    assertEquals(List.of(), bench.dials);

    bench.sighted(B, HOUR);
    bench.advance();
    assertEquals(List.of(B), bench.dials);
  }

  @Test
  void aStaticHostThatLeftIsDialedAfterAPause() {
    bench.sighted(B, FOREVER);
    bench.advance();
    bench.steadyMember(B);
    bench.dials.clear();
    bench.connector.handleLeft(bench.now(), B);
    bench.advance();
    assertEquals(List.of(), bench.dials);
    bench.advance(SECOND);
    assertEquals(List.of(B), bench.dials);
  }

  @Test
  void aNodeThatLeftIsAProblemOnlyIfItIsStillReportedAfterTheGrace() {
    for (Duration holds : List.of(FOREVER, HOUR)) {
      bench = new ConnectorBench(5);
      bench.steadyMember(B);
      bench.connector.handleLeft(bench.now(), B);
      bench.sighted(B, holds);
      bench.failFor(B, Departures.GRACE.minus(SECOND));
      assertTrue(bench.dials.size() > 4);
      assertEquals(Set.of(), bench.failing());
      assertEquals(List.of(), bench.events);

      bench.failFor(B, Duration.ofMinutes(2));
      assertEquals(Set.of(B), bench.failing());
    }
  }

  @Test
  void aBeamNodeIsMissedOnlyWhileSettingsOrDiscoveryNameIt() {
    List<String> nodes = List.of("beam@listed", "beam@found", "beam@mentioned", "beam@visitor");
    bench.sighted("beam@listed", FOREVER);
    bench.sighted("beam@found", HOUR);
    for (String node : nodes) {
      bench.steadyMember(node);
      bench.connector.handleBroken(bench.now(), node);
    }
    bench.connector.handleReported(bench.now(), "beam@mentioned");
    nodes.forEach(node -> bench.failTimes(1, node, DialFailure.TIMEOUT));
    assertEquals(Set.of("beam@listed", "beam@found"), bench.failing());

    bench.advance(HOUR);
    bench.failTimes(1, "beam@found", DialFailure.REFUSED);
    bench.failTimes(1, "beam@visitor", DialFailure.REJECTED);
    assertEquals(Set.of("beam@listed", "beam@visitor"), bench.failing());
  }

  @Test
  void aNodeThatLeftAndReturnsWithAnotherCookieOrFailsAgainIsAProblemAtOnce() {
    bench.sighted(B, FOREVER);
    bench.steadyMember(B);
    bench.connector.handleLeft(bench.now(), B);
    bench.advance(SECOND);
    bench.fail(B, DialFailure.REJECTED);
    assertEquals(Set.of(B), bench.failing());

    bench.steadyMember(B);
    bench.connector.handleBroken(bench.now(), B);
    bench.failFor(B, SECOND);
    assertEquals(Set.of(B), bench.failing());
  }

  @Test
  void aRequestedNodeIsDialedImmediatelyAndOnce() {
    assertTrue(bench.connector.handleRequested(bench.now(), B));
    bench.advance();
    assertEquals(List.of(B), bench.dials);
    bench.fail(B, DialFailure.REFUSED);
    bench.advance(HOUR);

    assertEquals(List.of(B), bench.dials);
    assertEquals(0, bench.connector.candidates(), "nothing remains without a reason to dial");
  }

  @Test
  void aRequestDuringADialCausesAnotherOne() {
    bench.sighted(B, HOUR);
    bench.advance();
    bench.connector.handleRequested(bench.now(), B);
    bench.fail(B, DialFailure.NAME_GONE);
    assertTrue(bench.connector.isRequested(B));
    bench.advance();
    assertEquals(List.of(B, B), bench.dials);
    bench.fail(B, DialFailure.NAME_GONE);
    assertFalse(bench.connector.isRequested(B));
  }

  @Test
  void reachableNodesAreDialedOnlyForAFullMesh() {
    bench.connector.handleReachable(bench.now(), B);
    bench.advance();
    assertEquals(List.of(), bench.dials);
    bench.connector.completeMesh();
    bench.connector.handleReachable(bench.now(), B);
    bench.advance();
    assertEquals(List.of(B), bench.dials);
  }

  @Test
  void aRequestCutsThePauseShort() {
    bench.sighted(B, HOUR);
    bench.advance();
    bench.fail(B, DialFailure.REFUSED);
    bench.connector.handleRequested(bench.now(), B);
    bench.advance();

    assertEquals(List.of(B, B), bench.dials);
  }

  @Test
  void aFailureIsAnEventOnlyIfItsKindChanged() {
    bench.sighted(B, HOUR);
    bench.advance();
    for (DialFailure failure :
        List.of(
            DialFailure.REFUSED,
            DialFailure.REFUSED,
            DialFailure.TIMEOUT,
            DialFailure.SUPERSEDED,
            DialFailure.REFUSED)) {
      bench.fail(B, failure);
      bench.advance(Duration.ofMinutes(1));
    }

    assertEquals(
        List.of("REFUSED", "TIMEOUT", "REFUSED"),
        bench.events.stream().map(e -> ((SwarmEvent.DiscoveryFailed) e).detail()).toList());
  }

  private double secondsUntilNextDialAfterFailure(DialFailure failure) {
    bench.fail(B, failure);
    int before = bench.dials.size();
    long pauseNanos = bench.connector.untilNextNanos(bench.now());
    bench.advance(Duration.ofNanos(pauseNanos));
    assertEquals(before + 1, bench.dials.size(), "dialed at the announced wake-up time");
    return pauseNanos / 1e9;
  }
}
