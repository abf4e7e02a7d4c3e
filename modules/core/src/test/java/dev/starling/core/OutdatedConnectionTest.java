package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.ConnectedPeer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data that a process sent before it ended does not mark its successor as down. */
class OutdatedConnectionTest {
  private static final String B = "b@127.0.0.1";
  private static final long ENDED = 1;
  private static final long RUNNING = 2;
  private static final long RUNNING_INCARNATION = 2_000;
  private static final Duration MOMENT = Duration.ofMillis(100);

  private final CoreBench bench = new CoreBench();

  /** The ended process has the higher incarnation if the clock was set back before the restart. */
  @ParameterizedTest
  @ValueSource(longs = {RUNNING_INCARNATION - 1, RUNNING_INCARNATION + 1})
  void aLateHelloIsIgnored(long incarnation) {
    connectBeforeRestart();
    bench.hello(B, incarnation, OptionalLong.empty());
    assertOnlyTheConnectionEnded();
  }

  @Test
  void aLateLeaveIsIgnored() {
    connectBeforeRestart();
    bench.receive(B, new SessionMessage.Leave());
    assertOnlyTheConnectionEnded();
  }

  @Test
  void aLateAnswerToTheFirstPingIsIgnored() {
    connectBeforeRestart();
    bench.input((core, now) -> core.sessions().handleBeamAnswer(now, B, 0));
    assertOnlyTheConnectionEnded();
  }

  @Test
  void aSilentConnectionDoesNotReplaceTheSuccessor() {
    connectBeforeRestart();
    bench.advance(Duration.ofSeconds(1));
    assertOnlyTheConnectionEnded();
  }

  @Test
  void aLateEndOfAHandshakeIsIgnored() {
    bench.join(B, RUNNING);
    bench.disconnected(B);
    bench.forgetCalls();
    bench.connect(new ConnectedPeer(B, ENDED, true, false, MOMENT.toNanos()));
    assertOnlyTheConnectionEnded();
  }

  @Test
  void theNextHandshakeDecidesIfTheReportWasTheOutdatedOne() {
    bench.connect(B, RUNNING);
    bench.advance(MOMENT);
    reportPathTo(ENDED);
    bench.hello(B, RUNNING_INCARNATION - 1, OptionalLong.empty());
    bench.advance(MOMENT);

    bench.connect(B, RUNNING);
    bench.hello(B, RUNNING_INCARNATION - 1, OptionalLong.empty());

    assertEquals(RUNNING, bench.member(B).creation());
    assertTrue(bench.member(B).connected());
  }

  @Test
  void aReportOfTheSameProcessKeepsTheConnection() {
    bench.connect(B, RUNNING);
    bench.advance(MOMENT);
    reportPathTo(RUNNING);
    bench.hello(B, RUNNING_INCARNATION, OptionalLong.empty());

    assertEquals(List.of(), bench.disconnects);
    assertTrue(bench.member(B).connected());
  }

  private void connectBeforeRestart() {
    bench.connect(B, ENDED);
    bench.advance(MOMENT);
    reportPathTo(RUNNING);
    bench.forgetCalls();
  }

  private void reportPathTo(long creation) {
    MemberRecord record =
        new MemberRecord(
            B, RUNNING_INCARNATION, creation, 1, null, LongList.EMPTY, LongList.EMPTY, false);
    bench.input(
        (core, now) -> core.monitor().indirect().handlePath(now, record, "relay@h", now.nanos()));
  }

  private void assertOnlyTheConnectionEnded() {
    assertEquals(List.of(), bench.events);
    assertEquals(RUNNING, bench.member(B).creation());
    assertEquals(NodeStatus.HEALTHY, bench.member(B).status());
    assertEquals(List.of(B), bench.disconnects);
  }
}
