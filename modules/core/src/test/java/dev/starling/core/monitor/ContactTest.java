package dev.starling.core.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.NodeStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the monitor reports about a connection, apart from the status of its node. */
class ContactTest {
  private static final String B = "b@127.0.0.1";
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final MonitorBench bench = new MonitorBench();

  @BeforeEach
  void join() {
    bench.join(B, Duration.ofMillis(1));
    bench.advance(Duration.ofMillis(10_010));
    bench.changes.clear();
  }

  @Test
  void aConnectionIsSilentAfterSuspectAfterAndUntilItAnswers() {
    bench.stopAnswering(B);
    bench.advance(Duration.ofMillis(4_900));
    assertEquals(List.of(), bench.contacts);
    bench.advance(Duration.ofMillis(100));
    assertEquals(List.of("silent"), bench.contacts);

    bench.traffic(B);
    bench.advance(Duration.ofSeconds(10));
    bench.answerAgain(B);
    bench.advance(SECOND);

    assertEquals(List.of("silent", "answering"), bench.contacts);
  }

  @Test
  void trafficKeepsAConnectionFromBeingSilentButNotFromBeingUnanswered() {
    bench.stopAnswering(B);
    for (int i = 0; i < 10; i++) {
      bench.traffic(B);
      bench.advance(SECOND);
    }
    assertEquals(List.of("unanswered"), bench.contacts);

    bench.advance(Duration.ofSeconds(5));

    assertEquals(List.of("unanswered", "silent"), bench.contacts);
  }

  @Test
  void aPauseOfThisProcessMakesNoConnectionSilent() {
    bench.advance(Duration.ofMillis(991));
    bench.stall(Duration.ofSeconds(20), false);
    bench.advance(Duration.ofSeconds(10));

    assertEquals(List.of(), bench.contacts);
  }

  @Test
  void theSameBytesDoNotReviveASuspectNodeWhenTheTransportReadsItsClockSooner() {
    bench.stopAnswering(B);
    bench.lagNanos = 1_000_000;
    for (int i = 0; i < 60; i++) {
      if (i % 15 == 0) {
        bench.traffic(B);
      }
      bench.lagNanos -= 1_000;
      bench.advance(SECOND);
    }

    assertEquals(
        List.of(NodeStatus.SUSPECT), bench.changes.stream().map(MonitorBench.Change::to).toList());
  }

  @Test
  void anOutageThatIsOverCountsAsOneLostPingForTheLinkAndInFullForTheNode() {
    bench.advance(Duration.ofMinutes(1));
    bench.stopAnswering(B);
    bench.advance(Duration.ofSeconds(15));
    assertEquals(0.2, bench.monitor.members().loss(bench.now(), B), 0.02);

    bench.answerAgain(B);
    bench.advance(Duration.ofSeconds(6));

    assertEquals(1.0 / 60, bench.monitor.members().loss(bench.now(), B));
    assertEquals(0.25, bench.health(B).loss());
  }
}
