package dev.starling.testkit.restricted;

import static dev.starling.testkit.restricted.GuardedFleet.BASE;
import static dev.starling.testkit.restricted.GuardedFleet.OFFICE;
import static dev.starling.testkit.restricted.GuardedFleet.OTHER;
import static dev.starling.testkit.restricted.GuardedFleet.TRUCK;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Feature;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.LongList;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.PeerView;
import dev.starling.core.session.Sessions;
import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Offers each type of message to the door of a base, in both directions. */
class DoorListTest {
  // A new type belongs in one of these lists, in Door, and in docs/internals/protocols/door.md.
  private static final String BOTH =
      """
      SessionMessage: Hello Ping Pong Crowd Leave Started Refused
      LinkMessage: Mark Receipt
      CommsMessage: Ordinary Critical CriticalProbe CriticalAck Topical TopicSync Relayed Dated
      StoredMessage: Ask Batch Answer
      LabelMessage: Records Change Missing
      """;
  private static final String UP =
      """
      LabelMessage: Follow Unfollow
      ProblemMessage: ProblemMessage
      FeedMessage: Open Page Writes Keep Close
      """;
  private static final String DOWN =
      """
      SessionMessage: Twin Forget
      TopologyMessage: State Roles
      RosterMessage: Changes
      FeedMessage: Offer Opened Values Written Kept
      """;
  private static final String NEVER =
      """
      SessionMessage: Probe Probed
      CommsMessage: LinksDigest LinksPull Links
      RosterMessage: Follow
      JoinMessage: *
      OverlayMessage: *
      VoteMessage: *
      LockMessage: *
      AtomicMessage: *
      ViewMessage: *
      """;

  private final GuardedFleet fleet = new GuardedFleet();

  private static Stream<Class<?>> types(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(DoorListTest::types)
        : Stream.of(type);
  }

  private static boolean isIn(String list, Class<?> type) {
    return list.lines()
        .map(line -> List.of(line.split(":? ")))
        .anyMatch(words ->
            words.get(0).equals(type.getNestHost().getSimpleName())
                && (words.contains("*") || words.contains(type.getSimpleName())));
  }

  /** Builds a value whose texts all name its sender, and whose lists are empty. */
  private static @Nullable Object sample(Class<?> type, String from, String to)
      throws ReflectiveOperationException {
    CommsMessage.Relayable probe = new CommsMessage.CriticalProbe(1, 1, 1, 1);
    if (type == CommsMessage.Relayed.class) {
      return new CommsMessage.Relayed(from, 1, 1, to, 1, probe);
    } else if (type == LabelMessage.Missing.class) {
      return new LabelMessage.Missing(to);
    } else if (type == LabelMessage.Records.class) {
      return new LabelMessage.Records(List.of(LabelRecord.empty(from, 1)), 0);
    } else if (type.isPrimitive()) {
      return Array.get(Array.newInstance(type, 1), 0);
    } else if (type.isEnum()) {
      return type.getEnumConstants()[0];
    } else if (type.isRecord()
        && (Message.class.isAssignableFrom(type) || type == LabelRecord.class)) {
      Class<?>[] parts =
          Arrays.stream(type.getRecordComponents())
              .map(RecordComponent::getType)
              .toArray(Class<?>[]::new);
      List<@Nullable Object> values = new ArrayList<>();
      for (Class<?> part : parts) {
        values.add(sample(part, from, to));
      }
      return type.getConstructor(parts).newInstance(values.toArray());
    }
    return Stream.of(
            from,
            probe,
            List.of(),
            Set.of(),
            Map.of(),
            Value.NULL,
            OptionalLong.empty(),
            LongList.wrap(new long[0]))
        .filter(type::isInstance)
        .findFirst()
        .orElse(null);
  }

  private boolean passesUp(Message message) {
    long before = fleet.star.core(BASE).sessions().refusals();
    if (message instanceof SessionMessage.Leave) {
      // The simulator accepts that only from a process that does leave.
      fleet.swarm.leave(OTHER);
      fleet.settle();
    } else {
      fleet.input(
          BASE,
          (core, now) -> {
            // Without a feed, the base ignores the samples that its codec would have refused.
            core.sessions().handleMessage(now, TRUCK, new FeedMessage.Close());
            core.sessions().handleMessage(now, TRUCK, message);
          });
    }
    return fleet.star.core(BASE).sessions().refusals() == before;
  }

  private boolean passesDown(Message message) {
    Sessions sessions = (Sessions) fleet.star.core(BASE).peers();
    assertTrue(fleet.swarm.advanceUntil(() -> sessions.isGreeted(TRUCK), ofMinutes(1)));
    return Objects.requireNonNull(sessions.get(TRUCK)).readable(message) != null;
  }

  @Test
  void eachTypeIsClassified() throws ReflectiveOperationException {
    for (Class<?> type : types(Message.class).distinct().toList()) {
      String name = type.getName();
      assertEquals(
          1,
          Stream.of(BOTH, UP, DOWN, NEVER).filter(list -> isIn(list, type)).count(),
          "lists with " + name);
      assertEquals(
          isIn(BOTH + DOWN, type),
          passesDown((Message) Objects.requireNonNull(sample(type, BASE, TRUCK))),
          "down: " + name);
      assertEquals(
          isIn(BOTH + UP, type),
          passesUp((Message) Objects.requireNonNull(sample(type, TRUCK, BASE))),
          "up: " + name);
    }
  }

  private static CommsMessage.Topical publication(Value name) {
    Value one = Value.of(1);
    return new CommsMessage.Topical(
        new CommsMessage.Ordinary(
            Priority.HIGH, new Value.Tuple(List.of(name, one, one, one, one, one))));
  }

  @Test
  void theContentIsCheckedToo() {
    CommsMessage.Topical own = publication(Value.of("alarms/truck1"));
    CommsMessage.Topical foreign = publication(Value.of("alarms/truck10"));
    assertTrue(passesUp(own));
    Message dated =
        new CommsMessage.Dated(
            Priority.HIGH, true, 1, 1, ((CommsMessage.Ordinary) foreign.payload()).body());
    assertFalse(passesUp(dated) || passesDown(dated));
    for (Message message :
        List.of(
            foreign,
            publication(new Value.Tuple(List.of(Value.of("alarms/truck1"), Value.of(OFFICE)))),
            new CommsMessage.Relayed(TRUCK, 1, 1, OFFICE, 1, foreign),
            new CommsMessage.Relayed(OTHER, 1, 2, OFFICE, 1, own),
            new CommsMessage.Relayed(TRUCK, 1, 3, OTHER, 1, own),
            new LabelMessage.Records(List.of(LabelRecord.empty(OTHER, 1)), 0))) {
      assertFalse(passesUp(message), message.toString());
    }
    assertTrue(passesDown(publication(Value.of("weather"))));
    assertFalse(passesDown(new CommsMessage.Relayed(OFFICE, 1, 1, TRUCK, 2, foreign)));
  }

  @Test
  void aHelloOpensNoFurtherProtocol() {
    passesUp(
        new SessionMessage.Hello(
            fleet.star.core(TRUCK).incarnation(),
            OptionalLong.empty(),
            "",
            Arrays.stream(Feature.values()).map(Feature::wireName).toList(),
            "mine",
            null,
            LeafPace.SLOWEST));

    PeerView peers = fleet.star.core(BASE).peers();
    assertTrue(peers.isConnected(TRUCK));
    assertFalse(peers.supports(TRUCK, Feature.OVERLAY) || peers.supports(TRUCK, Feature.VIEWS));
    assertEquals("", fleet.star.core(BASE).sessions().swarmName());
  }
}
