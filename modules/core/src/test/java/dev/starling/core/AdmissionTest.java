package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Feature;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.RoleAssignment;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.VoteMessage;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Messages of members that lack the right for them. */
class AdmissionTest {
  private static final String READER = "reader@127.0.0.1";
  private static final String MEMBER = "member@127.0.0.1";

  private final CoreBench bench =
      new CoreBench(Rights.NONE.grant("self@*", Right.values()).grant("member@*", Right.values()));

  private void join(String node) {
    bench.connect(node, 1);
    bench.receive(
        node,
        new SessionMessage.Hello(
            1_000, OptionalLong.empty(), "test", Feature.wireNames(), "", null, null));
  }

  private void receiveState(String from, VersionVector vector) {
    bench.receive(from, new OverlayMessage.State(true, vector, 7, bench.now().epochMillis()));
  }

  private List<String> problems() {
    return bench.core.problems().all().stream()
        .filter(problem -> problem.kind() == Problem.Kind.RIGHTS)
        .map(Problem::subject)
        .toList();
  }

  @Test
  void refusedChangesAreNotSentOrRequestedAgain() {
    join(READER);
    Replica reader = Replica.of(READER, 1_000);
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "truck");
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    OverlayMessage.Changes changes =
        new OverlayMessage.Changes(
            1, false, Delta.of(store.put(reader, 1, key, new Value.Dictionary(Map.of()))));
    receiveState(READER, VersionVector.of(Map.of(reader, 1L)));
    bench.receive(READER, changes);

    assertNull(bench.core.overlay().snapshot().get(key.kind(), key.id()));
    assertEquals(List.of(READER), problems());
    bench.input((core, now) -> core.sessions().handleRefused(now, READER, true, "damaged"));
    bench.advanceWithAnswers(Duration.ofMinutes(3), READER);
    List<Class<?>> sent =
        bench.sentTo(READER).stream()
            .<Class<?>>map(Object::getClass)
            .filter(OverlayMessage.class::isAssignableFrom)
            .toList();
    assertEquals(1, sent.stream().filter(OverlayMessage.Ack.class::equals).count());
    assertTrue(sent.size() <= 6, "one version vector each minute: " + sent);
    assertEquals(List.of(), problems(), "it has stopped");

    join(MEMBER);
    receiveState(MEMBER, VersionVector.EMPTY);
    bench.receive(MEMBER, changes);
    assertNotNull(
        bench.core.overlay().snapshot().get(key.kind(), key.id()), "a trusted member forwards it");
  }

  @Test
  void observersByRightNeitherElectNorAssignRoles() {
    join(MEMBER);
    join(READER);
    TopologyMessage.Roles roles =
        new TopologyMessage.Roles(
            List.of(new RoleAssignment(READER, 1_000, Role.COMMANDER, 5, MEMBER)));
    bench.receive(MEMBER, roles);
    bench.receive(READER, roles);
    bench.receive(
        READER, new VoteMessage.Request(9, 1, 1, true, 0, null, VoteMessage.Verdict.NONE, false));
    bench.advanceWithAnswers(Duration.ofSeconds(20), READER, MEMBER);

    assertNotNull(bench.core.topology().commander());
    assertEquals(CoreBench.SELF, bench.core.topology().commander().node());
    long before = bench.core.incarnation();
    bench.hello(READER, 1_000, OptionalLong.of(before + 1));
    assertEquals(before, bench.core.incarnation(), "a commander with a new one would step down");
    assertThrows(
        IllegalArgumentException.class,
        () -> bench.input((core, now) -> core.topology().promote(now, READER, Role.COMMANDER)));
  }

  @Test
  void relayedMessagesNeedTheRightOfTheirOriginAndOfTheRelay() {
    join(MEMBER);
    join(READER);
    bench.receive(READER, relayed(MEMBER, 1));
    bench.receive(MEMBER, relayed(READER, 2));
    bench.receive(READER, new CommsMessage.Ordinary(Priority.HIGH, Value.of(3)));
    bench.receive(MEMBER, relayed("self@elsewhere", 4));

    assertEquals(
        List.of(Value.of(4)),
        bench.events.stream()
            .filter(SwarmEvent.MessageReceived.class::isInstance)
            .map(event -> ((SwarmEvent.MessageReceived) event).body())
            .toList());
    assertEquals(3, bench.core.sessions().refusals());
  }

  @Test
  void aNodeWithSendOwnSpeaksOnlyForItself() {
    Rights rights = Rights.parse("self@* all\nmember@* send\n*@* Send-Own");
    bench.input((core, now) -> core.sessions().handleRights(rights));
    join(MEMBER);
    join(READER);
    bench.receive(READER, relayed(MEMBER, 1));
    bench.receive(READER, relayed(READER, 2));
    bench.receive(READER, new CommsMessage.Ordinary(Priority.HIGH, Value.of(3)));
    bench.receive(MEMBER, relayed(READER, 4));

    assertEquals(
        List.of(Value.of(2), Value.of(3), Value.of(4)),
        bench.events.stream()
            .filter(SwarmEvent.MessageReceived.class::isInstance)
            .map(event -> ((SwarmEvent.MessageReceived) event).body())
            .toList());
    assertEquals(List.of(READER), problems());

    bench.input((core, now) -> core.sessions().handleRights(rights.grant(READER, Right.SEND)));
    assertEquals(List.of(READER), bench.disconnects, "it connects again as a relay");
  }

  @Test
  void aMemberWithNewRightsConnectsAgain() {
    join(MEMBER);
    join(READER);
    bench.forgetCalls();
    Rights changed = Rights.NONE.grant("reader@*", Right.WRITE);
    bench.input((core, now) -> core.sessions().handleRights(changed));
    assertEquals(List.of(MEMBER, READER), bench.disconnects);
    assertEquals(Set.of(), bench.core.peers().ownRights());

    bench.disconnected(MEMBER);
    join(MEMBER);
    bench.receive(MEMBER, new CommsMessage.Ordinary(Priority.HIGH, Value.of(1)));
    assertEquals(1, bench.core.sessions().refusals());
  }

  private static CommsMessage.Relayed relayed(String origin, int number) {
    return new CommsMessage.Relayed(
        origin,
        1_000,
        number,
        CoreBench.SELF,
        2,
        new CommsMessage.Ordinary(Priority.HIGH, Value.of(number)));
  }
}
