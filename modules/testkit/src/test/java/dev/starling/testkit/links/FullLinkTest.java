package dev.starling.testkit.links;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.LinkTraffic;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Topic;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the scheduler does when more is offered than a link carries. */
@Tag("full")
class FullLinkTest {
  private static final int RADIO = 64_000;
  private static final int TICK_MILLIS = 50;

  private final VirtualSwarm swarm = new VirtualSwarm(5, false);
  private final Random random = new Random(5);
  private final List<Arrival> arrivals = new ArrayList<>();

  @SuppressWarnings("ArrayRecordComponent") // Notes are not compared.
  record Note(long sentMillis, byte[] noise) {}

  private record Arrival(String at, Priority priority, long tookMillis, int bytes) {}

  private void start(String... nodes) {
    swarm.start(nodes);
    swarm.advance(ofSeconds(20));
    for (String node : nodes) {
      comms(node).onMessage(m -> arrived(node, m.priority(), m.body().as(Note.class)));
    }
  }

  private VirtualLink startPair(int bitsPerSecond, int roundTripMillis) {
    swarm.add("a", "b");
    VirtualLink link = swarm.link("a", "b").rate(bitsPerSecond).buffer(1_000_000);
    link.roundTrip(ofMillis(roundTripMillis));
    start("a", "b");
    return link;
  }

  /** The link from a to the relay is fast, and that from the relay to b is a radio. */
  private VirtualLink startWithRelay() {
    swarm.add("a", "b", "relay");
    VirtualLink radio = swarm.link("relay", "b").rate(RADIO).roundTrip(ofMillis(200));
    swarm.cut("a", "b");
    start("a", "b", "relay");
    assertEquals("relay", comms("a").links().get(0).via());
    return radio;
  }

  private void arrived(String at, Priority priority, Note note) {
    long tookMillis = swarm.elapsed().toMillis() - note.sentMillis();
    arrivals.add(new Arrival(at, priority, tookMillis, note.noise().length));
  }

  private Comms comms(String node) {
    return swarm.node(node).comms();
  }

  private long expired(String node) {
    return worldOf(swarm).process(node).core().comms().expiredMessages();
  }

  private Note note(int bytes) {
    byte[] noise = new byte[bytes];
    random.nextBytes(noise);
    return new Note(swarm.elapsed().toMillis(), noise);
  }

  private void send(String from, String to, Priority priority, int bytes) {
    comms(from).send(to, Value.from(note(bytes)), priority);
  }

  private void run(int seconds, IntConsumer eachTick) {
    for (int tick = 0; tick < seconds * 1_000 / TICK_MILLIS; tick++) {
      eachTick.accept(tick);
      swarm.advance(ofMillis(TICK_MILLIS));
    }
  }

  /** Returns the bytes for each tick that offer twice the rate. */
  private static int twice(int bitsPerSecond) {
    return 2 * bitsPerSecond / 8 * TICK_MILLIS / 1_000;
  }

  private List<Arrival> arrivals(String at, Priority priority) {
    return arrivals.stream().filter(a -> a.at().equals(at) && a.priority() == priority).toList();
  }

  private double bitsPerSecond(String at, Priority priority, int seconds) {
    return arrivals(at, priority).stream().mapToInt(Arrival::bytes).sum() * 8.0 / seconds;
  }

  private long percentile(String at, Priority priority, int percent) {
    long[] took = arrivals(at, priority).stream().mapToLong(Arrival::tookMillis).sorted().toArray();
    return took[(took.length - 1) * percent / 100];
  }

  private void assertCriticalNearLimit(int bitsPerSecond, int roundTripMillis) {
    long limitMillis = roundTripMillis + 1_550 * 8_000L / bitsPerSecond;
    long p90 = percentile("b", Priority.CRITICAL, 90);
    assertTrue(p90 <= 2 * limitMillis, p90 + " ms; the limit is " + limitMillis);
  }

  @ParameterizedTest(name = "from {0} bit/s and {1} ms to {2} bit/s and {3} ms")
  @CsvSource({
    "64000, 200, 64000, 200",
    "1000000, 80, 64000, 200",
    "64000, 200, 1000000, 80",
    "1000000, 80, 1000000, 600"
  })
  void aFloodInBothDirectionsFillsTheLinkButNotItsBuffer(
      int firstRate, int firstMillis, int rate, int millis) {
    VirtualLink link = startPair(firstRate, firstMillis);
    IntConsumer flood =
        tick -> {
          int bytes = twice(Math.max(firstRate, rate));
          comms("a").send("b", Value.from(note(bytes)), Priority.HIGH, ofSeconds(1));
          comms("b").send("a", Value.from(note(bytes)), Priority.HIGH, ofSeconds(1));
          if (tick % 19 == 0) {
            send("a", "b", Priority.CRITICAL, 8);
          }
        };
    run(10, flood);
    link.rate(rate).roundTrip(ofMillis(millis));
    run(30, flood);
    arrivals.clear();
    run(40, flood);

    assertCriticalNearLimit(rate, millis);
    for (String node : List.of("a", "b")) {
      double share = bitsPerSecond(node, Priority.HIGH, 40) / rate;
      assertTrue(share > 0.55, node + " gets " + share + " of the link");
    }
  }

  @Test
  void aBatchOfCriticalValuesIsNoLargerThanAPacketOfTheRadio() {
    startPair(RADIO, 200);
    assertEquals(1_360, (double) criticalBatchBytes(), 760);
  }

  @Test
  void criticalValuesTravelAloneIfTheLinkBehindARelayMayBeSlow() {
    var unused = startWithRelay();
    assertEquals(0, criticalBatchBytes());
  }

  private long criticalBatchBytes() {
    var unused = swarm.node("b").topic("notes", Note.class).subscribe(note -> {});
    swarm.advance(ofSeconds(10));
    assertEquals(Set.of("b"), swarm.node("a").topic("notes", Note.class).subscribers());
    return worldOf(swarm).process("a").core().topics().batchBytes("notes", Priority.CRITICAL);
  }

  @Test
  void connectionsThatShareALinkGetEqualPartsAndItsQueueDoesNotCreep() {
    List<String> others = List.of("b", "c", "d");
    swarm.add("a", "b", "c", "d");
    swarm.link("a").rate(256_000).roundTrip(ofMillis(100)).buffer(1_000_000);
    start("a", "b", "c", "d");
    IntConsumer flood =
        tick -> {
          others.forEach(
              to -> comms(to).send("a", Value.from(note(900)), Priority.HIGH, ofSeconds(1)));
          if (tick % 19 == 0) {
            send("b", "a", Priority.CRITICAL, 8);
          }
        };
    run(150, flood);
    arrivals.clear();
    long[] sent = new long[others.size()];
    run(
        30,
        flood.andThen(tick -> {
          for (int i = 0; i < sent.length; i++) {
            sent[i] += comms(others.get(i)).traffic().get(0).sentBitsPerSecond();
          }
        }));

    assertTrue(
        percentile("a", Priority.CRITICAL, 90) < 400, arrivals("a", Priority.CRITICAL).toString());
    for (long each : sent) {
      assertEquals(1.0, (double) each / sent[0], 0.4);
    }
  }

  @ParameterizedTest(name = "{0} bit/s, {1} ms")
  @CsvSource({"64000, 100, DEGRADED", "128000, 150, DEGRADED", "1000000, 30, GOOD"})
  void ownTrafficDoesNotChangeTheClassOfItsLinkOrOfOneBesideIt(
      int rate, int millis, LinkQuality quality) {
    swarm.add("a", "b", "c");
    swarm.link("a").rate(rate).roundTrip(ofMillis(millis));
    start("a", "b", "c");
    Set<LinkQuality> seen = EnumSet.noneOf(LinkQuality.class);
    run(
        60,
        tick -> {
          send("a", "b", Priority.NORMAL, twice(rate));
          for (String other : List.of("b", "c")) {
            seen.add(comms("a").quality(other));
            seen.add(comms(other).quality("a"));
          }
        });

    assertEquals(Set.of(quality), seen);
  }

  @ParameterizedTest(name = "towards the base: {0}")
  @CsvSource({"true", "false"})
  void transfersThatBeginTogetherDoNotCompeteForTheirRadio(boolean up) {
    String[] nodes = {"a", "b", "c", "d", "e", "f", "g", "h", "i"};
    swarm.add(nodes);
    swarm.link("a").rate(256_000).roundTrip(ofMillis(60));
    start(nodes);
    run(
        60,
        tick -> {
          String vehicle = nodes[1 + tick % 8];
          send(up ? vehicle : "a", up ? "a" : vehicle, Priority.HIGH, tick < 8 ? 60_000 : 4_000);
          if (tick % 13 == 0) {
            send(up ? "b" : "a", up ? "a" : "b", Priority.CRITICAL, 8);
          }
        });

    long p90 = percentile(up ? "a" : "b", Priority.CRITICAL, 90);
    assertTrue(p90 < 900, p90 + " ms");
  }

  @Test
  void aLinkThatBecomesWorseUnderLoadChangesItsClass() {
    VirtualLink link = startPair(RADIO, 100);
    run(10, tick -> send("a", "b", Priority.HIGH, twice(RADIO)));
    link.roundTrip(ofMillis(400));
    run(30, tick -> send("a", "b", Priority.HIGH, twice(RADIO)));

    assertEquals(LinkQuality.POOR, comms("a").quality("b"));
  }

  @Test
  void sharedDataConvergeUnderAFloodOfCriticalMessages() {
    startPair(RADIO, 200);
    for (int i = 0; i < 20; i++) {
      swarm.node("a").map("m", Integer.class, Note.class).put(i, note(1_000));
    }
    run(45, tick -> send("a", "b", Priority.CRITICAL, twice(RADIO)));

    assertEquals(20, swarm.node("b").map("m", Integer.class, Note.class).size());
    assertTrue(bitsPerSecond("b", Priority.CRITICAL, 45) > 0.55 * RADIO);
  }

  @Test
  void normalMessagesFlowBesideDataThatAreAlwaysFresh() {
    startPair(RADIO, 100);
    run(
        40,
        tick -> {
          swarm.node("a").map("m", Integer.class, Note.class).put(tick % 2, note(twice(RADIO)));
          send("a", "b", Priority.NORMAL, 400);
        });

    assertTrue(bitsPerSecond("b", Priority.NORMAL, 40) > 0.1 * RADIO);
  }

  @Test
  void anOverloadIsAProblemUntilItEndsAndShowsTheRate() {
    startPair(RADIO, 200);
    IntConsumer flood =
        tick -> comms("a").send("b", Value.from(note(twice(RADIO))), Priority.HIGH, ofSeconds(2));
    run(20, flood);
    assertEquals(List.of(), swarm.node("a").problems());
    run(20, flood);

    LinkTraffic traffic = comms("a").traffic().get(0);
    assertTrue(traffic.overloaded());
    assertEquals(0.88, (double) traffic.rateBitsPerSecond().orElseThrow() / RADIO, 0.1);
    assertEquals(0.2e9, (double) traffic.queueDelayNanos(), 0.2e9);
    assertEquals(
        List.of("link-overloaded"),
        swarm.node("a").problems().stream().map(Problem::code).toList());

    swarm.advance(ofSeconds(20));
    assertEquals(List.of(), swarm.node("a").problems());
  }

  @Test
  void aFadeDoesNotCountAsALowRate() {
    startPair(RADIO, 200);
    List<Long> rates = new ArrayList<>();
    for (int fade = 0; fade < 6; fade++) {
      IntConsumer flood =
          tick -> {
            send("a", "b", Priority.HIGH, twice(RADIO));
            comms("a").traffic().forEach(link -> link.rateBitsPerSecond().ifPresent(rates::add));
          };
      run(12, flood);
      swarm.cut("a", "b");
      run(2 + fade, flood);
      swarm.heal("a", "b");
    }

    assertTrue(rates.stream().allMatch(rate -> rate > RADIO / 5), Set.copyOf(rates).toString());
  }

  @Test
  void aMessageThatCannotLeaveInItsLifetimeExpiresAtItsEnd() {
    startPair(RADIO, 200);
    send("a", "b", Priority.HIGH, 100_000);
    send("a", "b", Priority.HIGH, 1);
    var outcome =
        comms("a").send("b", Value.from(note(2)), Priority.HIGH, ofSeconds(2)).completion();
    swarm.advance(ofMillis(1_990));
    assertEquals(null, outcome.toCompletableFuture().getNow(null));
    swarm.advance(ofMillis(20));

    assertEquals(
        SendOutcome.dropped(SendOutcome.Reason.EXPIRED),
        outcome.toCompletableFuture().getNow(null));
    assertEquals(1, comms("a").links().get(0).dropped());
    assertEquals(1, expired("a"));
    swarm.advance(ofSeconds(30));
    assertEquals(List.of(100_000, 1), arrivals.stream().map(Arrival::bytes).toList());
  }

  @Test
  void aLifetimeIsRefusedWhereItCannotHold() {
    startPair(RADIO, 200);
    Topic<Long> topic = swarm.node("a").topic("t", Long.class);
    Value one = Value.of(1);

    assertThrows(
        IllegalArgumentException.class,
        () -> comms("a").send("b", one, Priority.CRITICAL, ofSeconds(1)));
    assertThrows(
        IllegalArgumentException.class,
        () -> comms("a").send("b", one, Priority.HIGH, Duration.ZERO));
    assertThrows(IllegalArgumentException.class, () -> topic.withLifetime(ofSeconds(-1)));
    assertThrows(
        IllegalArgumentException.class,
        () -> topic.withLifetime(ofSeconds(1)).publish(1L, Priority.CRITICAL));
  }

  @ParameterizedTest(name = "through a relay: {0}")
  @CsvSource({"false", "true"})
  void publicationsWithALifetimeStayFreshAndTheRestCountsAsMissed(boolean relayed) {
    var unused = relayed ? startWithRelay() : startPair(RADIO, 200);
    long[] missed = {0};
    swarm
        .node("b")
        .topic("t", Note.class)
        .subscribe(note -> arrived("b", Priority.HIGH, note), gap -> missed[0] += gap.count());
    swarm.advance(ofSeconds(5));
    Topic<Note> topic = swarm.node("a").topic("t", Note.class).withLifetime(ofSeconds(1));
    run(30, tick -> topic.publish(note(twice(RADIO))));
    swarm.advance(ofSeconds(5));

    assertTrue(percentile("b", Priority.HIGH, 97) < 1_800);
    // A message that has begun to leave may have to wait while the path drains.
    assertTrue(percentile("b", Priority.HIGH, 100) < 2_800);
    assertTrue(missed[0] > 200);
    assertEquals(30_000 / TICK_MILLIS, arrivals.size() + missed[0]);
    assertEquals(missed[0], expired(relayed ? "relay" : "a"));
  }

  @ParameterizedTest(name = "through a relay: {0}")
  @CsvSource({"false", "true"})
  void aPublicationThatIsStillOnItsWayIsNotCountedAsMissed(boolean relayed) {
    var unused = relayed ? startWithRelay() : startPair(RADIO, 200);
    List<Long> missed = new ArrayList<>();
    swarm
        .node("b")
        .topic("t", Note.class)
        .subscribe(note -> arrived("b", Priority.HIGH, note), gap -> missed.add(gap.count()));
    swarm.advance(ofSeconds(5));
    swarm.node("a").topic("t", Note.class).publish(note(50_000));
    swarm.advance(ofSeconds(20));

    assertEquals(List.of(), missed);
    assertEquals(1, arrivals.size());
  }

  @Test
  void aCriticalMessageOvertakesAtARelay() {
    startWithRelay();
    run(
        40,
        tick -> {
          send("a", "b", Priority.HIGH, twice(RADIO));
          if (tick % 19 == 0) {
            send("a", "b", Priority.CRITICAL, 8);
          }
        });

    assertCriticalNearLimit(RADIO, 200);
  }

  @Test
  void aSenderWithManyCriticalMessagesDoesNotBlockAnotherAtARelay() {
    swarm.add("a", "b", "busy", "relay");
    swarm.link("relay", "b").rate(RADIO).roundTrip(ofMillis(200));
    swarm.cut("busy", "b");
    start("a", "b", "busy", "relay");
    swarm.cut("a", "b");
    run(
        60,
        tick -> {
          if (tick % 2 == 0) {
            send("busy", "b", Priority.CRITICAL, 1_000);
          }
          if (tick % 40 == 0) {
            send("a", "b", Priority.CRITICAL, 8);
          }
        });

    List<Arrival> orders = arrivals.stream().filter(arrival -> arrival.bytes() == 8).toList();
    assertEquals(30, orders.size());
    assertTrue(orders.get(29).tookMillis() < 1_000, orders.toString());
  }

  @Test
  void aLongAcknowledgementDoesNotBlockItsLink() {
    startPair(RADIO, 200);
    Set<Long> refused = random.longs(1_000, 1, 1L << 40).boxed().collect(Collectors.toSet());
    Message ack = new CommsMessage.CriticalAck(1, 1, 1, 1, refused, 0);
    worldOf(swarm)
        .requireProcess("a")
        .input(CoreInput.of(CoreInput.Kind.SEND, "b"), (core, now) -> core.links().send("b", ack));
    send("a", "b", Priority.HIGH, 8);
    swarm.advance(ofSeconds(3));

    assertEquals(1, arrivals.size());
  }

  @ParameterizedTest(name = "{1} of {2} bytes, through a relay: {0}")
  @CsvSource({"false, 150, 1000", "false, 5, 30000", "true, 150, 1000", "true, 5, 30000"})
  void criticalMessagesThatWaitAreNotSentAgain(boolean relayed, int count, int bytes) {
    VirtualLink radio = relayed ? startWithRelay() : startPair(RADIO, 200);
    for (int i = 0; i < count; i++) {
      send("a", "b", Priority.CRITICAL, bytes);
    }
    long before = radio.bytes();
    swarm.advance(ofSeconds(40));

    assertEquals(count, arrivals.size());
    assertEquals(0, comms("a").links().get(0).queued());
    assertEquals(count, comms("a").links().get(0).sent());
    assertTrue(radio.bytes() - before < 1.8 * count * bytes, radio.bytes() - before + " bytes");
  }
}
