package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent.DiscoveryFailed;
import dev.starling.core.api.SwarmEvent.NodeDown;
import dev.starling.core.api.SwarmEvent.NodeForgotten;
import dev.starling.core.api.SwarmEvent.NodeUp;
import dev.starling.core.api.SwarmEvent.StatusChange;
import dev.starling.core.message.Feature;
import dev.starling.core.message.JoinState;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.port.DialFailure;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class SwarmCoreTest {
  private static final String B = "b@127.0.0.1";
  private static final String C = "c@127.0.0.1";
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final CoreBench bench = new CoreBench();

  @Test
  void aDiscoveredNodeIsDialedImmediately() {
    bench.input((core, now) ->
        core.connector().handleDiscovered(now, "gossip", 256, B, Duration.ofSeconds(30)));
    bench.settle();

    assertEquals(List.of(B), bench.dials);
  }

  @Test
  void theNodeItselfIsNotDialed() {
    bench.input((core, now) ->
        core.connector()
            .handleDiscovered(now, "gossip", 256, CoreBench.SELF, Duration.ofSeconds(30)));
    bench.settle();

    assertEquals(List.of(), bench.dials);
    assertEquals(0, bench.core.connector().candidates());
  }

  @Test
  void bothSidesSayHelloFirst() {
    bench.connect(B, 1);

    List<String> features =
        Feature.wireNames().stream().filter(name -> !name.equals("views")).toList();
    assertEquals(
        List.of(
            new SessionMessage.Hello(
                CoreBench.INCARNATION, OptionalLong.empty(), "test", features, "", null, null)),
        bench.sentTo(B));
  }

  @Test
  void aNodeThatSaysHelloIsAStarlingMember() {
    bench.connect(B, 1);
    bench.hello(B, 77, OptionalLong.empty());

    assertEquals(PeerKind.STARLING, bench.member(B).kind());
    assertEquals(OptionalLong.of(77), bench.member(B).incarnation());
    assertEquals(NodeStatus.HEALTHY, bench.member(B).status());
    assertTrue(bench.member(B).connected());
    assertEquals(
        List.of(
            new StatusChange(1_000, B, null, NodeStatus.HEALTHY),
            new NodeUp(1_000, B, PeerKind.STARLING)),
        bench.events);
  }

  @Test
  void aNodeThatOnlyAnswersIsABeamMember() {
    bench.connect(B, 1);
    bench.input((core, now) -> core.sessions().handleBeamAnswer(now, B, 0));

    assertEquals(PeerKind.BEAM, bench.member(B).kind());
    assertEquals(OptionalLong.empty(), bench.member(B).incarnation());
  }

  @Test
  void aMemberThatIsSilentOnANewConnectionKeepsItsKind() {
    bench.join(B, 1);
    bench.disconnected(B);
    bench.connect(B, 1);
    bench.forgetCalls();

    bench.advance(Duration.ofMillis(5_500));
    assertEquals(PeerKind.STARLING, bench.member(B).kind());
    assertEquals(NodeStatus.SUSPECT, bench.member(B).status());
    assertFalse(bench.beamPings.isEmpty() && bench.sentTo(B).isEmpty(), "it is pinged");
  }

  @Test
  void aDelayOfThisProcessAfterTheHandshakeDoesNotMakeNodesSuspect() {
    bench.connect(B, 1);
    bench.stall(Duration.ofSeconds(40));
    bench.hello(B, 1_000, OptionalLong.empty());

    assertEquals(NodeStatus.HEALTHY, bench.member(B).status());
  }

  @Test
  void aHiddenNodeThatOnlyAnswersIsNoMember() {
    bench.connectHidden(B, 1);
    bench.input((core, now) -> core.sessions().handleBeamAnswer(now, B, 0));
    bench.advance(Duration.ofMinutes(10));

    assertTrue(bench.health(B).isEmpty());
    assertEquals(List.of(), bench.events);
  }

  @Test
  void aHiddenNodeThatSaysHelloIsAMember() {
    bench.connectHidden(B, 1);
    bench.advance(Duration.ofMinutes(10));
    bench.hello(B, 77, OptionalLong.empty());

    assertEquals(NodeStatus.HEALTHY, bench.member(B).status());
    bench.disconnected(B);
    assertEquals(List.of(B), bench.dials, "a lost member is dialed once immediately");
  }

  /** It may be a tool that takes the first message for the answer to its request. */
  @Test
  void aHiddenNodeThatConnectsGetsNoMessageBeforeItsHello() {
    bench.connectHidden(B, 1);
    bench.advance(Duration.ofMinutes(1));
    assertEquals(List.of(), bench.sentTo(B));
    assertEquals(List.of(), bench.beamPings);

    bench.hello(B, 77, OptionalLong.empty());
    assertInstanceOf(SessionMessage.Hello.class, bench.sentTo(B).get(0));
  }

  @Test
  void aLostHiddenNodeIsNotDialed() {
    bench.connectHidden(B, 1);
    bench.disconnected(B);
    bench.advance(Duration.ofMinutes(10));

    assertEquals(List.of(), bench.dials);
    assertEquals(0, bench.core.connector().candidates());
  }

  @Test
  void starlingNodesArePingedByMessageAndBeamNodesByIsAuth() {
    bench.join(B, 1);
    bench.connect(C, 1);
    bench.input((core, now) -> core.sessions().handleBeamAnswer(now, C, 0));
    bench.forgetCalls();

    bench.advance(Duration.ofSeconds(3));

    assertEquals(3, bench.sentTo(B).size());
    assertEquals(3, bench.beamPings.size());
    assertTrue(bench.beamPings.stream().allMatch(ping -> ping.to().equals(C)));
    assertEquals(List.of(), bench.sentTo(C));
  }

  @Test
  void aPingIsAnsweredAtOnceEvenBeforeTheHello() {
    bench.connect(B, 1);
    bench.forgetCalls();
    bench.input(
        (core, now) -> core.sessions().handleMessage(now, B, new SessionMessage.Ping(42, 0)));

    assertEquals(List.of(new SessionMessage.Pong(42)), bench.sentTo(B));
  }

  @Test
  void messagesWithoutAConnectionHaveNoEffect() {
    bench.receive(B, new SessionMessage.Ping(1, 0));
    bench.receive(B, new SessionMessage.Leave());
    bench.hello(B, 5, OptionalLong.of(2 * CoreBench.INCARNATION));
    bench.input((core, now) -> core.sessions().handleBeamAnswer(now, B, 1));
    bench.disconnected(B);

    assertEquals(List.of(), bench.sent);
    assertEquals(List.of(), bench.events);
    assertEquals(List.of(), bench.dials);
    assertEquals(CoreBench.INCARNATION, bench.core.incarnation());
  }

  @Test
  void aRefusedRetryMeansDownImmediately() {
    bench.join(B, 1);
    bench.disconnected(B);
    assertEquals(
        NodeStatus.HEALTHY,
        bench.member(B).status(),
        "a closed connection alone does not mean down");
    bench.forgetCalls();

    bench.dialFailed(B, DialFailure.REFUSED);

    assertEquals(
        List.of(
            new StatusChange(1_000, B, NodeStatus.HEALTHY, NodeStatus.DOWN),
            new NodeDown(1_000, B, DownReason.REFUSED)),
        bench.events);
  }

  @Test
  void aNameMissingInEpmdMeansDownImmediately() {
    bench.join(B, 1);
    bench.disconnected(B);
    bench.forgetCalls();

    bench.dialFailed(B, DialFailure.NAME_GONE);

    assertTrue(bench.events.contains(new NodeDown(1_000, B, DownReason.NAME_GONE)));
  }

  @Test
  void aLateRefusalDoesNotEndAProcessThatHasJoinedThroughARelayMeanwhile() {
    bench.join("relay@127.0.0.1", 1);
    bench.join(B, 1);
    bench.disconnected(B);
    assertEquals(List.of(B), bench.dials);
    bench.advance(Duration.ofMillis(1));
    RosterEntry restarted =
        new RosterEntry(B, 2, 2_000, false, "", null, RosterEntry.State.HEALTHY, null);
    bench.input((core, now) ->
        assertTrue(
            core.monitor()
                .indirect()
                .listed()
                .handleEntry(now, restarted, "relay@127.0.0.1", now.nanos(), now.nanos())));

    bench.dialFailed(B, DialFailure.REFUSED);

    assertEquals(2, bench.member(B).creation());
    assertEquals(NodeStatus.HEALTHY, bench.member(B).status());
  }

  /** A refusal that was held against the process would count as soon as nobody hears it. */
  @Test
  void aLateRefusalIsNotHeldAgainstAProcessThatHasJoinedThroughThePartialViewMeanwhile() {
    String relay = "relay@127.0.0.1";
    bench.join(relay, 1);
    bench.input((core, now) -> core.connector().handleRequested(now, B));
    bench.advance(Duration.ofMillis(100));
    assertEquals(List.of(B), bench.dials);
    MemberRecord record =
        new MemberRecord(B, 2_000, 2, 1, null, LongList.EMPTY, LongList.EMPTY, false);
    bench.input((core, now) ->
        assertTrue(core.monitor().indirect().handlePath(now, record, relay, now.nanos())));

    bench.dialFailed(B, DialFailure.REFUSED);
    bench.input((core, now) -> core.monitor().indirect().handlePathLost(now, B));
    bench.advanceWithAnswers(Duration.ofSeconds(10), relay);

    assertEquals(NodeStatus.SUSPECT, bench.member(B).status());
  }

  @Test
  void aRetryWithoutAnAnswerMeansSuspect() {
    for (DialFailure failure :
        List.of(DialFailure.TIMEOUT, DialFailure.UNREACHABLE, DialFailure.REJECTED)) {
      CoreBench each = new CoreBench();
      each.join(B, 1);
      each.disconnected(B);
      each.dialFailed(B, failure);

      assertEquals(NodeStatus.SUSPECT, each.member(B).status(), failure.name());
    }
  }

  @Test
  void aRetrySupersededByTheOtherSideChangesNothing() {
    bench.join(B, 1);
    bench.disconnected(B);
    bench.dialFailed(B, DialFailure.SUPERSEDED);

    assertEquals(NodeStatus.HEALTHY, bench.member(B).status());
  }

  @Test
  void aReconnectOfTheSameProcessIsNoEvent() {
    bench.join(B, 1);
    bench.disconnected(B);
    bench.forgetCalls();
    bench.join(B, 1);

    assertEquals(List.of(), bench.events);
    assertTrue(bench.member(B).connected());
  }

  @Test
  void aNodeThatLeavesIsDownAndForgottenImmediately() {
    bench.join(B, 1);
    bench.input((core, now) ->
        core.connector().handleDiscovered(now, "gossip", 256, B, Duration.ofSeconds(30)));
    bench.forgetCalls();

    bench.receive(B, new SessionMessage.Leave());

    assertEquals(
        List.of(
            new StatusChange(1_000, B, NodeStatus.HEALTHY, NodeStatus.DOWN),
            new NodeDown(1_000, B, DownReason.LEFT),
            new NodeForgotten(1_000, B)),
        bench.events);
    assertEquals(List.of(B), bench.disconnects);
    bench.advance(Duration.ofMinutes(5));
    assertEquals(List.of(), bench.dials, "dialed only when a strategy reports it again");
    assertEquals(0, bench.core.connector().candidates());
  }

  @Test
  void aNodeThatLeftIsDialedIfItIsDiscoveredAgain() {
    bench.join(B, 1);
    bench.receive(B, new SessionMessage.Leave());
    bench.input((core, now) ->
        core.connector().handleDiscovered(now, "gossip", 256, B, Duration.ofSeconds(30)));
    bench.advance(SECOND);

    assertEquals(List.of(B), bench.dials);
  }

  @Test
  void leaveIsSentToStarlingNodesOnly() {
    bench.join(B, 1);
    bench.connect(C, 1);
    bench.input((core, now) -> core.sessions().handleBeamAnswer(now, C, 0));
    bench.forgetCalls();

    bench.core.sessions().handleLeave(bench.now());

    assertEquals(
        List.of(new CoreBench.Sent(B, new SessionMessage.Leave())),
        bench.sent.stream()
            .filter(sent -> !sent.to().equals(B) || sent.message() instanceof SessionMessage)
            .toList());
  }

  @Test
  void aDownNodeIsDisconnectedAndDialedAgainLater() {
    bench.join(B, 1);
    bench.forgetCalls();
    bench.advance(Duration.ofSeconds(31));

    assertEquals(NodeStatus.DOWN, bench.member(B).status());
    assertFalse(bench.member(B).connected());
    assertEquals(List.of(B), bench.disconnects);
    bench.advance(SECOND);
    assertEquals(List.of(B), bench.dials);
  }

  @Test
  void aFailedStrategyOnlyEmitsAnEvent() {
    bench.join(B, 1);
    bench.forgetCalls();
    bench.input((core, now) -> core.discovery().handleFailed(now, "tailscale", "exit code 1"));

    assertEquals(
        List.of(new DiscoveryFailed(1_000, "tailscale", null, "exit code 1")), bench.events);
    assertEquals(List.of(), bench.disconnects);
    assertTrue(bench.member(B).connected());
  }

  @Test
  void aNodeRaisesItsIncarnationAboveAHigherOneAndAnnouncesIt() {
    bench.join(B, 1);
    bench.join(C, 1);
    bench.forgetCalls();
    long remembered = CoreBench.INCARNATION + 41;

    bench.hello(B, 1_000, OptionalLong.of(remembered));

    long risen = bench.core.incarnation();
    assertTrue(risen > remembered && risen <= remembered + 1_000_000, "incarnation " + risen);
    for (String node : List.of(B, C)) {
      assertTrue(
          bench.sentTo(node).stream()
              .anyMatch(m -> m instanceof SessionMessage.Hello h && h.incarnation() == risen),
          node);
    }
  }

  @Test
  void theMaximumIncarnationIsIgnored() {
    bench.join(B, 1);
    bench.hello(B, 1_000, OptionalLong.of(Long.MAX_VALUE));

    assertEquals(
        CoreBench.INCARNATION, bench.core.incarnation(), "no higher incarnation would be left");
    bench.hello(B, 1_000, OptionalLong.of(Long.MAX_VALUE - 1));
    assertEquals(Long.MAX_VALUE, bench.core.incarnation());
  }

  @Test
  void anEqualIncarnationIsAReconnectOfTheSameProcess() {
    bench.join(B, 1);
    bench.hello(B, 1_000, OptionalLong.of(CoreBench.INCARNATION));

    assertEquals(CoreBench.INCARNATION, bench.core.incarnation());
  }

  @Test
  void theHelloContainsTheKnownIncarnationOfTheReceiver() {
    bench.connect(B, 1);
    bench.hello(B, 77, OptionalLong.empty());
    bench.disconnected(B);
    bench.forgetCalls();
    bench.connect(B, 2);

    assertTrue(
        bench.sentTo(B).get(0) instanceof SessionMessage.Hello hello
            && hello.seen().equals(OptionalLong.of(77)));
  }

  /** It may return with a clock that was set back, and has to choose a higher incarnation then. */
  @Test
  void theHelloContainsTheIncarnationOfANodeThatLeft() {
    bench.connect(B, 1);
    bench.receive(
        B,
        new SessionMessage.Hello(
            77, OptionalLong.empty(), "test", List.of("topology"), "", null, null));
    bench.receive(
        B,
        new TopologyMessage.State(
            77, 1, JoinState.JOINED, 0, Role.AUTO, 1, VoteMemory.KEPT, null, null, List.of()));
    bench.receive(B, new SessionMessage.Leave());
    bench.forgetCalls();
    bench.connect(B, 2);

    assertTrue(
        bench.sentTo(B).get(0) instanceof SessionMessage.Hello hello
            && hello.seen().equals(OptionalLong.of(77)));
  }

  @Test
  void anIdleNodeWakesUpOnlyForItsOwnTimers() {
    long untilNanos = bench.core.untilNextNanos(bench.now());
    assertTrue(untilNanos >= 0 && untilNanos <= SECOND.toNanos());
    bench.advance(Duration.ofMinutes(10));

    assertEquals(List.of(), bench.sent);
    assertEquals(List.of(), bench.dials);
  }
}
