package dev.starling.testkit.outbox;

import static dev.starling.testkit.support.OutboxFleet.DAY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.host.ClientInbox;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.OutboxFleet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leaf sends stored reports to any base. */
@Tag("full")
class OutboxPatternTest {
  private static final String VAN = "van@road";
  private static final String ANY = "depot@*";
  private static final String A = "depot@a";
  private static final String B = "depot@b";
  private static final String C = "depot@c";

  private final OutboxFleet fleet = new OutboxFleet();
  private final VirtualSwarm swarm = fleet.swarm;
  private final Map<String, Subscription> handlers = new HashMap<>();
  private final List<MessageReceived> handled = fleet.handled;
  private final List<String> broken = new ArrayList<>();
  private String lastBase = "";

  OutboxPatternTest() {
    swarm.add(VAN, A, B, C);
    for (String name : List.of(VAN, A, B, C)) {
      swarm.configure(
          name,
          node ->
              node.dataDirectory(Path.of("data")).leaf(name.equals(VAN)).redeliverOnFailure(true));
    }
    swarm.start(VAN);
  }

  private Outbox outbox() {
    return swarm.node(VAN).outbox();
  }

  private String send(Object body) {
    return fleet.result(outbox().send(ANY, body, DAY));
  }

  private void sendMany(String to, int count) {
    fleet.result(
        IntStream.range(0, count).mapToObj(i -> outbox().send(to, i, DAY)).toList().get(count - 1));
  }

  private void listen(String... bases) {
    for (String base : bases) {
      swarm.start(base);
      handlers.put(base, swarm.node(base).comms().onMessage(message -> handle(base, message)));
    }
  }

  private void handle(String base, MessageReceived message) {
    lastBase = base;
    handled.add(message);
    if (message.body().equals(Value.of("bad")) || broken.contains(base)) {
      throw new IllegalStateException();
    }
  }

  private ClientInbox inbox(String base) {
    swarm.start(base);
    return ((ClientInbox.Source) swarm.node(base).comms()).openInbox();
  }

  /** Returns how many milliseconds it took. */
  private long drain() {
    Duration start = swarm.elapsed();
    fleet.await(() -> outbox().pending(1).isEmpty());
    return swarm.elapsed().minus(start).toMillis();
  }

  private void startWithTwoBases() {
    listen(A, B);
    fleet.pass(20);
    send("first");
    drain();
    handled.clear();
  }

  private List<String> problems() {
    return swarm.node(VAN).problems().stream()
        .map(Problem::code)
        .filter(code -> code.startsWith("outbox"))
        .toList();
  }

  @Test
  void basesWithNewNamesGetTheSameIdsInOrder() {
    List<String> ids = List.of(send(1), send(2), send(3));
    swarm.cutPower(VAN);
    swarm.start(VAN);
    for (String base : List.of(A, B)) {
      ClientInbox inbox = inbox(base);
      fleet.await(() -> inbox.peek(9).size() == 3);
      assertEquals(
          ids, inbox.read(9).stream().map(each -> Comms.storedId(each.message())).toList());
      assertTrue(inbox.peek(9).stream().allMatch(each -> each.message().redelivered()));
      swarm.kill(base);
    }
    listen(C);
    drain();
    assertEquals(ids, handled.stream().map(Comms::storedId).toList());
    swarm.node(VAN).comms().send(C, Value.of(4), Priority.CRITICAL);
    fleet.await(() -> handled.size() == 4);
    assertNull(Comms.storedId(handled.get(3)));
  }

  @Test
  void aPowerCutAfterAChangeOfTheBaseLeavesTrueOutcomes() {
    List<String> ids = List.of(send(1), send(2), send(3), send(4));
    ClientInbox first = inbox(A);
    fleet.await(() -> first.peek(9).size() == 4);
    listen(B);
    fleet.pass(15);
    for (int i = 0; i < 2; i++) { // Only the second delivery waits for a sync.
      first.delete(first.read(1).get(0).id());
      swarm.advance(Duration.ofMillis(100));
    }
    swarm.kill(A);
    fleet.await(() -> handled.size() == 2);
    swarm.cutPower(VAN);
    swarm.start(VAN);
    drain();
    ids.forEach(id -> assertEquals(State.DELIVERED, outbox().outcome(id).orElseThrow().state()));
  }

  @Test
  void aPatternFindsItsBaseAtTheLimitOfReceivers() {
    swarm.kill(VAN);
    swarm.configure(
        VAN, node -> node.dataDirectory(Path.of("data")).leaf(true).bufferMemory(32 << 20));
    swarm.start(VAN);
    String id = send(1);
    fleet.result(
        IntStream.range(0, 4_095)
            .mapToObj(i -> outbox().send("off" + i + "@*", i, DAY))
            .toList()
            .get(4_094));
    assertEquals(OutboxException.Reason.FULL, fleet.refusal(outbox().send("more@*", 1, DAY)));
    listen(A);
    fleet.await(() -> outbox().outcome(id).orElseThrow().state() == State.DELIVERED);
    sendMany("more@*", 1);
  }

  @Test
  void aNameAndTwoPatternsShareABaseWithoutRepeats() {
    List.of(A, ANY, "*@A").forEach(to -> sendMany(to, 100));
    listen(A);
    drain();
    assertEquals(300, handled.size());
    assertEquals(100, handled.stream().filter(each -> !each.redelivered()).count());
  }

  @Test
  void aStalledBaseLosesItsReportsAndDropsItsCopies() {
    startWithTwoBases();
    for (int round = 1; round <= 3; round++) {
      String stalled = lastBase;
      Objects.requireNonNull(handlers.get(stalled)).close();
      send(round);
      assertEquals(30_000, (double) drain(), 2_000);
      listen(stalled);
      fleet.pass(5);
      assertNotEquals(stalled, lastBase);
      assertEquals(round, handled.size());
    }
  }

  @Test
  void shortLifetimesHideNoStall() {
    startWithTwoBases();
    Objects.requireNonNull(handlers.get(lastBase)).close();
    for (int i = 0; i < 5; i++) {
      fleet.result(outbox().send(ANY, i, Duration.ofSeconds(10)));
      fleet.pass(20);
    }
    assertFalse(handled.isEmpty());
    assertEquals(List.of("outbox-expired"), problems());
  }

  @Test
  void aRetriedHandlerIsNoStallAndSeesOneId() {
    startWithTwoBases();
    String base = lastBase;
    for (int round = 0; round < 2; round++) {
      handled.clear();
      String id = send("bad");
      send("later");
      assertFalse(swarm.advanceUntil(() -> !lastBase.equals(base), Duration.ofSeconds(200)));
      assertEquals(List.of(id), handled.stream().map(Comms::storedId).distinct().toList());
      assertEquals(List.of("outbox-blocked"), problems());
      fleet.result(outbox().cancel(id));
      assertTrue(drain() < 1_000);
    }
  }

  /** The last report has a short lifetime, and waits behind one that has the given lifetime. */
  @ParameterizedTest
  @ValueSource(ints = {200, 86_400})
  void basesThatKeepFailingLoseTheReportsAtHalfALifetime(int firstSeconds) {
    startWithTwoBases();
    listen(C);
    for (int round = 0; round < 2; round++) {
      String sound = lastBase.equals(A) ? B : A;
      broken.clear();
      broken.addAll(List.of(A, B, C));
      broken.remove(sound);
      String first = fleet.result(outbox().send(ANY, 1, Duration.ofSeconds(firstSeconds)));
      String last = fleet.result(outbox().send(ANY, 2, Duration.ofSeconds(200)));
      assertEquals(107_000, (double) drain(), 8_000);
      assertEquals(sound, lastBase);
      for (String id : List.of(first, last)) {
        assertEquals(State.DELIVERED, outbox().outcome(id).orElseThrow().state());
      }
    }
  }

  @Test
  void aBriefFailureMovesNoOldReport() {
    startWithTwoBases();
    String base = lastBase;
    for (int round = 0; round < 2; round++) {
      handlers.get(base).close();
      fleet.result(outbox().send(ANY, round, Duration.ofSeconds(50)));
      fleet.pass(26);
      broken.add(base);
      listen(base);
      fleet.pass(2);
      broken.clear();
      drain();
      assertEquals(base, lastBase);
      fleet.pass(5);
    }
  }

  @Test
  void aReportThatFailsEverywhereChangesItsBaseEverMoreRarely() {
    startWithTwoBases();
    fleet.result(outbox().send(ANY, "bad", Duration.ofMinutes(20)));
    int changes = 0;
    while (!outbox().pending(1).isEmpty()) {
      String before = lastBase;
      fleet.pass(1);
      changes += lastBase.equals(before) ? 0 : 1;
    }
    assertTrue(changes >= 2 && changes <= 12, "changes: " + changes);
  }

  @Test
  void basesThatAreAllSlowGetEnoughTime() {
    List<ClientInbox> inboxes = List.of(inbox(A), inbox(B));
    sendMany(ANY, 5);
    int wasted = 0;
    while (!outbox().pending().isEmpty()) {
      fleet.await(() -> inboxes.stream().anyMatch(each -> !each.peek(1).isEmpty()));
      ClientInbox inbox = inboxes.get(inboxes.get(0).peek(1).isEmpty() ? 1 : 0);
      String id = inbox.read(1).get(0).id();
      fleet.pass(70);
      wasted += inbox.delete(id) ? 0 : 1;
      assertTrue(wasted <= 3);
      fleet.pass(1);
    }
  }

  @Test
  void aBaseHoldsAboutASecondOfWork() {
    ClientInbox inbox = inbox(A);
    sendMany(ANY, 200);
    fleet.await(() -> !inbox.peek(1).isEmpty());
    for (int i = 0; i < 200; i++) {
      assertTrue(inbox.peek(200).size() <= 20);
      assertTrue(inbox.delete(inbox.read(1).get(0).id()));
      swarm.advance(Duration.ofMillis(100));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 300})
  void aBacklogNeedsOnlyAFewMoreRoundTrips(int delayMillis) {
    swarm.link(VAN).roundTrip(Duration.ofMillis(2L * delayMillis));
    listen(A);
    fleet.pass(30);
    sendMany(A, 2_000);
    long byName = drain();
    sendMany(ANY, 2_000);
    long byPattern = drain();
    assertTrue(byPattern <= byName + 20L * delayMillis, byPattern + " against " + byName);
  }

  @Test
  void leavesDoNotMatchAndAProblemSaysSo() {
    swarm.configure(C, node -> node.leaf(true));
    listen(OutboxFleet.BASE, C, VAN);
    for (String pattern : List.of(ANY, "van@*", ANY)) {
      String id = fleet.result(outbox().send(pattern, 1, DAY));
      fleet.await(() -> problems().equals(List.of("outbox-no-match")));
      assertFalse(fleet.result(outbox().cancel(id)).orElseThrow().mayHaveArrived());
      fleet.await(() -> problems().isEmpty());
    }
    assertEquals(List.of(), handled);
  }

  @Test
  void aBaseBehindARelayMatchesAndSoDoesAnOrdinarySender() {
    swarm.cut(VAN, A);
    listen(OutboxFleet.BASE, A);
    send(1);
    drain();
    assertEquals(OutboxFleet.BASE, Comms.via(handled.get(0)));
    listen(B);
    fleet.result(swarm.node(B).outbox().send(ANY, 2, DAY));
    fleet.await(() -> lastBase.equals(B));
  }

  @Test
  void keysAndListsHaveThePattern() {
    String id = fleet.result(outbox().send(ANY, 1, DAY, "key"));
    assertEquals(List.of(ANY), outbox().pending().stream().map(OutboxMessage::to).toList());
    listen(A);
    drain();
    assertEquals(State.DELIVERED, outbox().outcome(id).orElseThrow().state());
    assertEquals(id, fleet.result(outbox().send(ANY, 1, DAY, "key")));
    assertEquals(OutboxException.Reason.BAD_VALUE, fleet.refusal(outbox().send(A, 1, DAY, "key")));
    List.of("depot@fd00::*", "depot@fd00:*").forEach(to -> sendMany(to, 1));
    assertThrows(IllegalArgumentException.class, () -> sendMany("depot@*:9100", 1));
  }
}
