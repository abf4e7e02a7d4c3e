package dev.starling.core.comms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SendOutcome.Reason;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.CommsMessage.Neighbor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CommsManagerTest {
  private static final SendOutcome EXPIRED = SendOutcome.dropped(Reason.EXPIRED);
  private static final SendOutcome FAILED = SendOutcome.dropped(Reason.HANDLER_FAILED);
  private static final SendOutcome FULL = SendOutcome.rejected(Reason.QUEUE_FULL);

  private final Pair world = new Pair();
  private final Pair.Node a = world.node("a", 10, CommsConfig.DEFAULT);

  private SendOutcome send(Value body, Priority priority, Completion last) {
    return a.comms.send(world.now(), "b", body, priority, CommsManager.NO_LIFETIME, last);
  }

  @Test
  void atMostTenThousandCriticalMessagesWaitForOneNode() {
    for (int i = 0; i < 10_000; i++) {
      assertEquals(SendOutcome.QUEUED, send(Value.of(i), Priority.CRITICAL, Completion.IGNORED));
    }
    assertEquals(FULL, send(Value.of(1), Priority.CRITICAL, Completion.IGNORED));
    assertEquals(FULL, send(Value.of(1), Priority.HIGH, Completion.IGNORED));
    assertEquals(10_000, a.comms.links().get(0).queued());
    assertEquals(
        SendOutcome.QUEUED,
        a.comms.send(
            world.now(),
            "c",
            Value.of(1),
            Priority.CRITICAL,
            CommsManager.NO_LIFETIME,
            Completion.IGNORED));
  }

  @Test
  void aBodyOfATopicCountsForAllItsMessages() {
    List<SendOutcome> ended = new ArrayList<>();
    for (int count : List.of(9_000, 1_001, 1_000, 1)) {
      a.comms
          .topics()
          .send(
              world.now(),
              "b",
              Value.of(1),
              count,
              8,
              Priority.HIGH,
              CommsManager.NO_LIFETIME,
              ended::add);
    }
    assertEquals(List.of(FULL, FULL), ended);
    assertEquals(10_000, a.comms.links().get(0).queued());

    world.advance(60_000);
    assertEquals(List.of(FULL, FULL, EXPIRED, EXPIRED), ended);
    assertEquals(0, a.comms.links().get(0).queued());
    assertEquals(11_002, a.comms.links().get(0).dropped());
  }

  @Test
  void criticalMessagesThatWaitAreSentTogether() {
    Pair.Node b = world.node("b", 20, CommsConfig.DEFAULT);
    List<SendOutcome> ended = new ArrayList<>();
    List<Value> bodies = IntStream.range(0, 100).<Value>mapToObj(Value::of).toList();
    bodies.forEach(body -> send(body, Priority.CRITICAL, ended::add));
    world.connect(a, b);
    assertEquals(
        2, a.sent.stream().filter(sent -> sent.message() instanceof CommsMessage.Critical).count());

    // The second message is lost.
    a.sent.removeIf(
        sent -> sent.message() instanceof CommsMessage.Critical critical && critical.number() > 64);
    world.deliver();
    world.advance(2_000);
    world.deliver();
    assertEquals(bodies, b.received.stream().map(SwarmEvent.MessageReceived::body).toList());
    b.comms.handleHandled(b.received.stream().map(SwarmEvent.MessageReceived::number).toList());
    world.deliver();
    assertEquals(Collections.nCopies(100, SendOutcome.DELIVERED), ended);
  }

  @Test
  @Tag("slow")
  void atMostSixtyFourMebibytesWaitForOneNode() {
    Value large = Value.of("x".repeat(1_000_000));
    for (int i = 0; i < 67; i++) {
      assertEquals(SendOutcome.QUEUED, send(large, Priority.CRITICAL, Completion.IGNORED));
    }
    assertEquals(FULL, send(large, Priority.CRITICAL, Completion.IGNORED));
    assertEquals(SendOutcome.QUEUED, send(Value.of(1), Priority.CRITICAL, Completion.IGNORED));
    world.advance(60_000);
    assertEquals(SendOutcome.QUEUED, send(large, Priority.CRITICAL, Completion.IGNORED));
  }

  @Test
  void theMessagesForAllNodesTogetherAreLimited() {
    Pair.Node c = world.node("c", 30, CommsConfig.DEFAULT.withMemory(3_000_000, 1_000_000));
    Value large = Value.of("x".repeat(1_000_000));
    List<SendOutcome> outcomes = new ArrayList<>();
    for (String to : List.of("p", "q", "r")) {
      outcomes.add(
          c.comms.send(
              world.now(),
              to,
              large,
              Priority.CRITICAL,
              CommsManager.NO_LIFETIME,
              Completion.IGNORED));
    }
    assertEquals(List.of(SendOutcome.QUEUED, SendOutcome.QUEUED, FULL), outcomes);
    world.advance(60_000);
    assertEquals(
        SendOutcome.QUEUED,
        c.comms.send(
            world.now(),
            "r",
            large,
            Priority.CRITICAL,
            CommsManager.NO_LIFETIME,
            Completion.IGNORED));
  }

  @Test
  void criticalMessagesWaitAtTheirSendersWhileTheReceiverHasNoMemoryForThem() {
    Pair.Node c = world.node("c", 30, CommsConfig.DEFAULT.withMemory(100_000_000, 1_000_000));
    CommsConfig patient = CommsConfig.DEFAULT.withCriticalDeadline(Duration.ofHours(1));
    Pair.Node d = world.node("d", 40, patient);
    Pair.Node e = world.node("e", 50, patient);
    world.connect(d, c);
    world.connect(e, c);
    List<SendOutcome> ended = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      for (Pair.Node sender : List.of(d, e)) {
        Value body = Value.of("x".repeat(200_000));
        sender.comms.send(
            world.now(), "c", body, Priority.CRITICAL, CommsManager.NO_LIFETIME, ended::add);
      }
    }
    world.deliver();
    assertEquals(2, c.received.size(), "each message takes 400 kB");
    for (int handled = 0; handled < 10; handled++) {
      assertTrue(c.received.size() <= handled + 2);
      c.comms.handleHandled(List.of(c.received.get(handled).number()));
      world.deliver();
      world.advance(10_000);
      world.deliver();
    }
    assertEquals(10, ended.size());
    assertEquals(Set.of(SendOutcome.DELIVERED), Set.copyOf(ended));
  }

  @Test
  void aMessageToAPlainNodeIsDeliveredWhenALaterPingIsAnswered() {
    List<SendOutcome> ended = new ArrayList<>();
    a.comms.handleConnected(world.now(), "b", PeerKind.BEAM, 0, 1);
    send(Value.of("now"), Priority.CRITICAL, ended::add);
    assertEquals(
        new CommsMessage.Ordinary(Priority.CRITICAL, Value.of("now")), a.sent.remove().message());
    a.links.writing = true;
    a.comms.handlePinging("b", PeerKind.BEAM, 1);
    a.comms.handleAnswered(world.now(), "b", PeerKind.BEAM, 1);
    assertEquals(List.of(), ended);
    a.links.writing = false;
    a.comms.handlePinging("b", PeerKind.BEAM, 2);
    a.comms.handleAnswered(world.now(), "b", PeerKind.BEAM, 2);
    assertEquals(List.of(SendOutcome.DELIVERED), ended);
  }

  @Test
  void messagesAreCountedByPriorityAndOutcome() {
    send(Value.of("x".repeat(1 << 20)), Priority.CRITICAL, Completion.IGNORED);
    send(Value.of(1), Priority.CRITICAL, Completion.IGNORED);
    send(Value.of(1), Priority.LOW, Completion.IGNORED);
    a.comms.handleConnected(world.now(), "c", PeerKind.BEAM, 0, 1);
    a.comms.send(
        world.now(), "c", Value.of(1), Priority.HIGH, CommsManager.NO_LIFETIME, Completion.IGNORED);
    assertEquals(
        Map.of(
            Priority.CRITICAL, new MessageCounts(0, 0, 1, 1),
            Priority.LOW, new MessageCounts(0, 1, 0, 0),
            Priority.HIGH, new MessageCounts(1, 0, 0, 0)),
        a.comms.counts());
    world.advance(60_000);
    assertEquals(new MessageCounts(0, 1, 1, 0), a.comms.counts().get(Priority.CRITICAL));
  }

  @Test
  void tooLargeMessagesAreRejected() {
    assertEquals(
        SendOutcome.rejected(Reason.TOO_LARGE),
        send(Value.of("x".repeat(1 << 20)), Priority.CRITICAL, Completion.IGNORED));
  }

  @Test
  void criticalMessagesExpireAtTheirDeadlineInTheirOrder() {
    List<String> ended = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      String name = "message " + i;
      send(Value.of(i), Priority.CRITICAL, last -> ended.add(name + " " + last.reason()));
      world.advance(1_000);
    }
    world.advance(56_999);
    assertEquals(List.of(), ended);
    world.advance(1);
    assertEquals(List.of("message 0 EXPIRED"), ended);
    world.advance(1_000);
    world.advance(1_000);
    assertEquals(List.of("message 0 EXPIRED", "message 1 EXPIRED", "message 2 EXPIRED"), ended);
  }

  @Test
  void anUnhandledMessageIsNeverDeliveredAndDoesNotBlockLaterOnes() {
    Pair.Node b = world.node("b", 20, CommsConfig.DEFAULT);
    world.connect(a, b);
    List<SendOutcome> last = new ArrayList<>();
    send(Value.of("nobody is there"), Priority.CRITICAL, last::add);
    world.deliver();
    b.comms.handleUnhandled(List.of(b.received.get(0).number()));
    world.advance(30_000);
    send(Value.of("later"), Priority.CRITICAL, last::add);
    world.deliver();
    b.comms.handleHandled(List.of(b.received.get(1).number()));
    world.deliver();
    assertEquals(List.of(EXPIRED), last);

    for (int i = 0; i < 10; i++) {
      world.advance(1_000);
      world.deliver();
    }
    assertEquals(List.of(EXPIRED, SendOutcome.DELIVERED), last);
  }

  @Test
  void aFailureIsReportedAlsoIfItsFirstAcknowledgementIsLost() {
    Pair.Node b = world.node("b", 20, CommsConfig.DEFAULT);
    world.connect(a, b);
    List<SendOutcome> last = new ArrayList<>();
    send(Value.of("fails"), Priority.CRITICAL, last::add);
    send(Value.of("works"), Priority.CRITICAL, last::add);
    world.deliver();
    b.comms.handleFailed(List.of(b.received.get(0).number()));
    b.sent.clear();
    b.comms.handleHandled(List.of(b.received.get(1).number()));
    world.deliver();

    assertEquals(List.of(FAILED, SendOutcome.DELIVERED), last);
  }

  @Test
  void aFailureBehindAnUnhandledMessageIsNotTakenForAnExpiry() {
    Pair.Node b = world.node("b", 20, CommsConfig.DEFAULT);
    world.connect(a, b);
    List<SendOutcome> last = new ArrayList<>();
    send(Value.of("nobody is there"), Priority.CRITICAL, last::add);
    send(Value.of("fails"), Priority.CRITICAL, last::add);
    world.deliver();
    b.comms.handleUnhandled(List.of(b.received.get(0).number()));
    b.comms.handleFailed(List.of(b.received.get(1).number()));
    world.deliver();
    world.advance(1_000);
    world.deliver();

    assertEquals(List.of(EXPIRED, FAILED), last);
  }

  @Test
  void failuresThatOneAcknowledgementCannotListAreNotConfirmed() {
    CriticalReceiver receiver = new CriticalReceiver();
    receiver.enter(10, 20, 1);
    long number = 1;
    for (; number <= 2 * CriticalWindow.MAX_MESSAGES && receiver.take(number, 1); number++) {
      receiver.handled(10, 20, number, 1, true);
    }
    assertEquals(CriticalWindow.MAX_MESSAGES + 1, number, "the failures are bounded");
    assertEquals(1_024, receiver.ack(0).handled());
    assertEquals(1_024, receiver.ack(0).refused().size());

    receiver.enter(10, 20, 1_025);

    assertEquals(2_048, receiver.ack(0).handled());
  }

  @Test
  void unhandledMessagesFreeTheirMemory() {
    Pair.Node b = world.node("b", 20, CommsConfig.DEFAULT.withMemory(1 << 20, 2_500));
    world.connect(a, b);
    for (int i = 0; i < 5; i++) {
      send(Value.of("x".repeat(1_000)), Priority.CRITICAL, last -> {});
      world.deliver();
      assertEquals(i + 1, b.received.size());
      b.comms.handleUnhandled(List.of(b.received.get(i).number()));
      world.advance(60_000);
      world.deliver();
    }
  }

  @Test
  void aMessageThatExpiresInFlightDoesNotBlockLaterOnes() {
    Pair.Node b = world.node("b", 20, CommsConfig.DEFAULT);
    world.connect(a, b);
    List<SendOutcome> last = new ArrayList<>();
    send(Value.of("lost"), Priority.CRITICAL, last::add);
    a.sent.clear();
    a.comms.handleDisconnected(world.now(), "b");
    b.comms.handleDisconnected(world.now(), "a");
    world.advance(59_000);
    send(Value.of("later"), Priority.CRITICAL, last::add);
    world.advance(1_000);
    assertEquals(List.of(EXPIRED), last);
    world.connect(a, b);
    world.deliver();
    assertEquals(1, b.received.size());
    assertEquals(Value.of("later"), b.received.get(0).body());
    b.comms.handleHandled(List.of(b.received.get(0).number()));
    world.deliver();
    assertEquals(List.of(EXPIRED, SendOutcome.DELIVERED), last);
  }

  @Test
  void highWaitsFiveSecondsForAConnectionAndLowerOnesDoNot() {
    List<SendOutcome> last = new ArrayList<>();
    assertEquals(SendOutcome.QUEUED, send(Value.of(1), Priority.HIGH, last::add));
    SendOutcome none = SendOutcome.dropped(Reason.NOT_CONNECTED);
    assertEquals(none, send(Value.of(1), Priority.NORMAL, Completion.IGNORED));
    assertEquals(none, send(Value.of(1), Priority.LOW, Completion.IGNORED));
    world.advance(4_999);
    assertEquals(List.of(), last);
    world.advance(1);
    assertEquals(List.of(EXPIRED), last);
  }

  /** Messages of a new process may arrive through a relay before it is connected. */
  @Test
  void aSessionThatBeganThroughARelayContinuesOnADirectConnection() {
    a.connected("r", 1);
    a.connected("b", 20);
    CommsMessage.Critical first = new CommsMessage.Critical(30, 10, 1, 1, false, Value.of("go"));
    a.receives("r", new CommsMessage.Relayed("b", 30, 1, "a", 2, first));
    assertEquals(1, a.received.size());
    a.comms.handleDisconnected(world.now(), "b");
    a.connected("b", 30);
    a.receives("b", first);
    assertEquals(1, a.received.size(), "the repeated message is ignored within a session");
    a.receives("b", new CommsMessage.Critical(30, 10, 2, 1, false, Value.of("on")));
    assertEquals(2, a.received.size());
  }

  /** The hello of a process that has ended may be processed late. */
  @Test
  void aSessionContinuesAfterTheHelloOfAnEarlierProcess() {
    a.connected("r", 1);
    CommsMessage.Critical first = new CommsMessage.Critical(30, 10, 1, 1, false, Value.of("go"));
    a.receives("r", new CommsMessage.Relayed("b", 30, 1, "a", 2, first));
    a.connected("b", 20);
    a.receives("r", new CommsMessage.Relayed("b", 30, 2, "a", 2, first));
    assertEquals(1, a.received.size());
    assertEquals(
        30, a.comms.incarnationOf("b"), "the incarnation is compared with that of the next hello");
  }

  @Test
  void aSecondProcessWithTheSameIncarnationIsAnotherSession() {
    a.comms.handleConnected(world.now(), "b", dev.starling.core.api.PeerKind.STARLING, 20, 1);
    CommsMessage.Critical first = new CommsMessage.Critical(20, 10, 1, 1, false, Value.of("go"));
    a.receives("b", first);
    a.comms.handleDisconnected(world.now(), "b");
    a.comms.handleConnected(world.now(), "b", dev.starling.core.api.PeerKind.STARLING, 20, 2);
    a.receives("b", first);
    assertEquals(2, a.received.size());
  }

  @Test
  void reportsOfANeighborCountOnlyWhileItAnswers() {
    a.connected("r", 1);
    a.receives("r", new CommsMessage.LinksDigest(7, 1));
    world.advance(200);
    a.receives("r", links(7));
    world.advance(200);
    assertEquals("b", a.routes.get(0).node());
    a.silent.add("r");
    a.comms.handleReachabilityChanged(world.now(), "r");
    a.routes.clear();
    a.sent.clear();
    world.advance(1_000);
    world.advance(1_000);
    assertEquals(List.of(), a.routes);
    assertFalse(a.sent.contains(new Pair.Sent("r", new CommsMessage.LinksPull())));

    a.silent.remove("r");
    a.comms.handleReachabilityChanged(world.now(), "r");
    world.advance(100);
    assertEquals(List.of(), a.routes, "an outdated list was accepted");
    assertTrue(a.sent.contains(new Pair.Sent("r", new CommsMessage.LinksPull())));
    a.receives("r", links(7));
    world.advance(200);
    assertEquals("b", a.routes.get(0).node());
  }

  @Test
  void amongEqualRoutesTheOneThroughARelayByRoleIsUsed() {
    a.comms.preferRelays(node -> node.equals("s"));
    for (String relay : List.of("r", "s", "t")) {
      a.connected(relay, 1);
      a.receives(relay, new CommsMessage.LinksDigest(7, 1));
    }
    world.advance(200);
    for (String relay : List.of("r", "s", "t")) {
      a.receives(relay, links(7));
    }
    world.advance(200);
    assertEquals("s", a.routes.get(a.routes.size() - 1).via());
  }

  private static CommsMessage.Links links(long version) {
    return new CommsMessage.Links(version, 0, 1, List.of(new Neighbor("b", 20, 20, 1_000, null)));
  }
}
