package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeStatus;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.DialFailure;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Connections, members and candidates stay consistent, no matter in which order inputs arrive. */
class SessionTest {
  private static final String B = "b@127.0.0.1";
  private static final String C = "c@127.0.0.1";
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final CoreBench bench = new CoreBench();

  @Test
  void aDownNodeThatReconnectsAndLeavesIsDisconnected() {
    bench.join(B, 1);
    bench.disconnected(B);
    bench.dialFailed(B, DialFailure.REFUSED);
    bench.join(B, 1);
    bench.forgetCalls();

    bench.receive(B, new SessionMessage.Leave());

    assertTrue(bench.health(B).isEmpty());
    assertEquals(List.of(B), bench.disconnects, "nodes that are not in the list are not pinged");
  }

  @Test
  void aNodeThatLeavesBeforeItSaidHelloIsDisconnected() {
    bench.connect(B, 1);
    bench.receive(B, new SessionMessage.Leave());

    assertEquals(List.of(B), bench.disconnects);
    bench.advance(Duration.ofSeconds(5));
    assertTrue(bench.health(B).isEmpty());
  }

  @Test
  void aDownNodeIsNotForgottenWhileItsNewConnectionIsTried() {
    bench.join(B, 1);
    bench.disconnected(B);
    bench.dialFailed(B, DialFailure.REFUSED);
    bench.advance(HealthConfig.DEFAULT.forgetAfter().minus(SECOND));
    bench.join(B, 1);
    bench.advance(Duration.ofSeconds(2));
    bench.pong(B);

    assertEquals(NodeStatus.HEALTHY, bench.member(B).status());
    assertTrue(bench.member(B).connected());
  }

  @Test
  void aDownNodeIsForgottenAfterItsNewConnectionFailed() {
    bench.join(B, 1);
    bench.disconnected(B);
    bench.dialFailed(B, DialFailure.REFUSED);
    bench.advance(HealthConfig.DEFAULT.forgetAfter().minus(SECOND));
    bench.join(B, 1);
    bench.forgetCalls();
    bench.advance(HealthConfig.DEFAULT.suspectAfter());

    assertEquals(List.of(B), bench.disconnects);
    assertTrue(bench.health(B).isEmpty());
  }

  @Test
  void aDialFailureIsIgnoredIfTheOtherSideHasConnected() {
    for (DialFailure failure : DialFailure.values()) {
      CoreBench each = new CoreBench();
      each.join(B, 1);
      each.disconnected(B);
      each.connect(B, 1);
      each.dialFailed(B, failure);

      assertEquals(NodeStatus.HEALTHY, each.member(B).status(), failure.name());
    }
  }

  @Test
  void aFormerMemberIsDialedAgainAfterAShortConnection() {
    bench.join(B, 1);
    bench.disconnected(B);
    bench.connect(B, 1);
    bench.forgetCalls();

    bench.disconnected(B);
    bench.advance(Duration.ofSeconds(5));

    assertTrue(bench.dials.contains(B));
  }

  @Test
  void aDiscoveredNodeIsDialedWithPausesAfterShortConnections() {
    bench.input((core, now) ->
        core.connector().handleDiscovered(now, "epmd", 1_024, B, Duration.ofHours(1)));
    bench.settle();
    for (int i = 0; i < 20; i++) {
      int dialsBefore = bench.dials.size();
      bench.connect(B, 1);
      bench.disconnected(B);
      bench.input((core, now) ->
          core.connector().handleDiscovered(now, "epmd", 1_024, B, Duration.ofHours(1)));
      bench.settle();
      assertEquals(dialsBefore, bench.dials.size(), "no pause before dial " + (i + 2));
      bench.advance(Duration.ofSeconds(61));
      assertTrue(bench.dials.size() > dialsBefore, "given up after " + (i + 1));
    }
  }

  @Test
  void anAnswerOfAConnectionThatEndedHasNoEffect() {
    bench.join(B, 1);
    bench.disconnected(B);
    bench.dialFailed(B, DialFailure.REFUSED);
    bench.connect(B, 1);
    bench.receive(B, new SessionMessage.Pong(1));

    assertEquals(NodeStatus.DOWN, bench.member(B).status(), "its hello has not arrived");
    bench.disconnected(B);
    bench.input((core, now) -> core.sessions().handleBeamAnswer(now, B, 1));
    assertEquals(NodeStatus.DOWN, bench.member(B).status());
  }

  @Test
  void aNewProcessWithTheSameNameEndsTheOldOneImmediately() {
    bench.join(B, 1);
    bench.disconnected(B);
    bench.connect(B, 2);

    assertEquals(NodeStatus.DOWN, bench.member(B).status(), "the new connection has not been used");
    bench.hello(B, 9_999, OptionalLong.empty());
    assertEquals(NodeStatus.HEALTHY, bench.member(B).status());
    assertEquals(2, bench.member(B).creation());
  }

  @Test
  void aFullListAcceptsNoMemberAndDialsWithPauses() {
    CoreBench full = new CoreBench(withMaxMembers(1));
    full.join(B, 1);
    full.input((core, now) ->
        core.connector().handleDiscovered(now, "epmd", 1_024, C, Duration.ofHours(1)));
    full.settle();
    full.disconnects.clear();
    int dials = 0;
    for (int second = 0; second < 120; second++) {
      full.advanceWithAnswers(SECOND, B);
      if (full.dials.remove(C)) {
        dials++;
        full.join(C, 1);
        assertTrue(full.disconnects.remove(C));
      }
    }

    assertTrue(full.health(C).isEmpty());
    assertEquals(NodeStatus.HEALTHY, full.member(B).status());
    assertTrue(dials >= 1 && dials <= 10, dials + " dials in two minutes");
  }

  @Test
  void aFullListMakesRoomByForgettingTheNodeThatIsDownTheLongest() {
    CoreBench full = new CoreBench(withMaxMembers(2));
    full.join(B, 1);
    full.join(C, 1);
    full.dialsFail = DialFailure.REFUSED;
    for (String node : List.of(C, B)) {
      full.disconnected(node);
      full.advance(SECOND);
    }
    full.join("d@127.0.0.1", 1);

    assertFalse(full.health(C).isPresent());
    assertTrue(full.health(B).isPresent());
    assertTrue(full.health("d@127.0.0.1").isPresent());
    full.forgetCalls();
    full.advanceWithAnswers(Duration.ofMinutes(2), "d@127.0.0.1");
    assertTrue(full.dials.contains(B));
    assertTrue(full.dials.contains(C), "a lost member is still dialed");
  }

  @Test
  void aRequestToConnectToItselfIsIgnored() {
    bench.input((core, now) -> core.connector().handleRequested(now, CoreBench.SELF));
    bench.settle();

    assertEquals(List.of(), bench.dials);
  }

  @Test
  void aNodeThatLeftNeitherDialsNorAcceptsConnections() {
    bench.join(B, 1);
    bench.core.sessions().handleLeave(bench.now());
    bench.forgetCalls();

    bench.disconnected(B);
    bench.input((core, now) ->
        core.connector().handleDiscovered(now, "gossip", 256, C, Duration.ofHours(1)));
    bench.advance(Duration.ofMinutes(5));
    assertEquals(List.of(), bench.dials);
    bench.connect(C, 1);
    assertEquals(List.of(C), bench.disconnects);
    assertEquals(List.of(new SessionMessage.Leave()), bench.sentTo(C));
    assertEquals(Long.MAX_VALUE, bench.core.untilNextNanos(bench.now()));
  }

  private static HealthConfig withMaxMembers(int maxMembers) {
    HealthConfig usual = HealthConfig.DEFAULT;
    return new HealthConfig(
        usual.pingInterval(),
        usual.suspectAfter(),
        usual.downAfter(),
        usual.forgetAfter(),
        maxMembers);
  }
}
