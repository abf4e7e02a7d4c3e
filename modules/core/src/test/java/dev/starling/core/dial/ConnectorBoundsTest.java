package dev.starling.core.dial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.port.DialFailure;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectorBoundsTest {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  private static final String B = "b@127.0.0.1";
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private final ConnectorBench bench = new ConnectorBench(5);

  @ParameterizedTest
  @ValueSource(ints = {1, 256, 1_024})
  void theCandidatesOfAStrategyAreLimited(int max) {
    for (int i = 0; i < max + 10; i++) {
      bench.sighted("gossip", max, "n" + i + "@host", HOUR);
    }

    assertEquals(max, bench.connector.candidates());
    assertEquals(10, bench.connector.refusedCandidates());
  }

  @Test
  void theCandidatesOfOneStrategyDoNotCountForAnother() {
    for (int i = 0; i < 300; i++) {
      bench.sighted("gossip", 256, "g" + i + "@host", HOUR);
    }
    bench.sighted("epmd", 1_024, B, HOUR);

    assertEquals(257, bench.connector.candidates());
  }

  @Test
  void allStrategiesTogetherHaveNoMoreThanTheBound() {
    for (int i = 0; i < Connector.MAX_CANDIDATES; i++) {
      bench.sighted("s" + i % 7, 1_024, "n" + i + "@host", HOUR);
    }
    bench.sighted("another", 1_024, B, HOUR);

    assertEquals(Connector.MAX_CANDIDATES, bench.connector.candidates());
    assertEquals(1, bench.connector.refusedCandidates());
  }

  @Test
  void requestsHaveTheirOwnLimit() {
    for (int i = 0; i < Connector.MAX_CANDIDATES; i++) {
      bench.sighted("epmd", 1_024, "n" + i + "@host", HOUR);
    }
    for (int i = 0; i < Connector.MAX_CANDIDATES; i++) {
      assertTrue(bench.connector.handleRequested(bench.now(), "r" + i + "@host"));
    }

    assertFalse(bench.connector.handleRequested(bench.now(), B));
  }

  @Test
  void aStrangerThatFailedMakesRoomForANewOne() {
    for (int i = 0; i < 1_000; i++) {
      String node = "invented" + i + "@host";
      bench.sighted("gossip", 256, node, HOUR);
      bench.advance();
      if (bench.dials.contains(node)) {
        bench.fail(node, DialFailure.NAME_GONE);
      }
    }
    bench.sighted("gossip", 256, B, HOUR);
    bench.advance();

    assertTrue(bench.dials.contains(B));
    assertEquals(256, bench.connector.candidates());
  }

  @Test
  void strangersThatDoNotAnswerLeaveRoomForMembersAndRequests() {
    bench.steadyMember(B);
    for (int i = 0; i < 256; i++) {
      bench.sighted("gossip", 256, "invented" + i + "@host", HOUR);
    }
    bench.advance(SECOND);
    bench.connector.handleBroken(bench.now(), B);
    bench.connector.handleRequested(bench.now(), "c@host");
    bench.advance();

    assertTrue(bench.dials.containsAll(List.of(B, "c@host")));
    assertEquals(
        Long.MAX_VALUE,
        bench.connector.untilNextNanos(bench.now()),
        "unknown nodes wait for a place");
  }

  @Test
  void expiredAndConnectedNodesDoNotCount() {
    bench.sighted("gossip", 1, B, SECOND);
    bench.advance();
    bench.connected(B);
    bench.sighted("gossip", 1, "c@host", SECOND);
    bench.advance();
    bench.fail("c@host", DialFailure.REFUSED);
    bench.sleep(SECOND);
    bench.sighted("gossip", 1, "d@host", SECOND);

    assertEquals(0, bench.connector.refusedCandidates());
  }

  @Test
  void dialsAtOnceAreBoundedEvenWhenAllMembersAreLost() {
    List<String> nodes = IntStream.range(0, 100).mapToObj(i -> "n" + i + "@host").toList();
    nodes.forEach(bench::steadyMember);
    nodes.forEach(node -> bench.connector.handleBroken(bench.now(), node));
    nodes.forEach(node -> bench.connector.handleRequested(bench.now(), "other-" + node));
    bench.advance();

    assertEquals(DialBudget.MAX_DIALS, bench.dials.size());
    assertEquals(
        Long.MAX_VALUE,
        bench.connector.untilNextNanos(bench.now()),
        "no wake-up is needed before a dial has ended");
    for (int ended = 0; ended < bench.dials.size(); ended++) {
      bench.fail(bench.dials.get(ended), DialFailure.REFUSED);
      bench.advance();
      assertTrue(bench.dials.size() - ended - 1 <= DialBudget.MAX_DIALS);
    }
    assertTrue(new HashSet<>(bench.dials).containsAll(nodes));
  }

  @Test
  void silentNodesDoNotDelayANewCandidate() {
    for (int i = 0; i < 256; i++) {
      bench.sighted("gossip", 256, "n" + i + "@host", FOREVER);
    }
    bench.advanceWithTimeouts(Duration.ofMinutes(10));
    bench.sighted(B, HOUR);
    bench.dials.clear();
    bench.advanceWithTimeouts(Duration.ofSeconds(70));

    assertTrue(bench.dials.contains(B));
  }

  @Test
  void eachOfManySilentNodesIsDialed() {
    Set<String> nodes = new HashSet<>();
    for (int i = 0; i < Connector.MAX_CANDIDATES; i++) {
      nodes.add("n" + i + "@host");
      bench.sighted("epmd", 1_024, "n" + i + "@host", FOREVER);
    }
    bench.advanceWithTimeouts(Duration.ofSeconds(7 * (1_024 / Reason.STRANGER.maxDials + 1)));

    assertEquals(nodes, new HashSet<>(bench.dials), "each was dialed in the first round");
  }

  @Test
  void aLostMemberIsDialedBeforeWaitingStrangers() {
    bench.steadyMember(B);
    for (int i = 0; i < 200; i++) {
      bench.sighted("epmd", 1_024, "n" + i + "@host", HOUR);
    }
    bench.sleep(SECOND);
    bench.connector.handleBroken(bench.now(), B);
    bench.advance();

    assertEquals(B, bench.dials.get(0));
  }
}
