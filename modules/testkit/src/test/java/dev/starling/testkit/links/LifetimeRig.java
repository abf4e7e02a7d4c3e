package dev.starling.testkit.links;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.swarm.Topic;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;

/** The node a sends notes to b over one shaped link, which may lie before or behind a relay. */
final class LifetimeRig {
  /** In place of a topic. */
  static final String DIRECT = "direct";

  static final int NO_LIFETIME = 0;
  static final int TICKS_PER_SECOND = 20;

  enum Way {
    CONNECTED,
    LEAF,
    TO_RELAY,
    FROM_RELAY
  }

  @SuppressWarnings("ArrayRecordComponent") // Notes are not compared.
  record Note(int number, long sentMillis, byte[] noise) {}

  record Arrival(String topic, int number, long ageMillis) {}

  final VirtualSwarm swarm;
  final List<Arrival> arrivals = new ArrayList<>();
  int sent;
  long missed;
  private final Random random = new Random(1);

  LifetimeRig() {
    this(Long.getLong("starling.seed", 1));
  }

  LifetimeRig(long seed) {
    swarm = new VirtualSwarm(seed, true);
  }

  VirtualLink start(Way way, int kilobits, int roundTripMillis) {
    swarm.add("a", "b");
    if (way == Way.LEAF) {
      swarm.configure("b", settings -> settings.leaf(true));
    } else if (way != Way.CONNECTED) {
      swarm.add("relay");
      swarm.cut("a", "b");
    }
    VirtualLink link =
        swarm.link(way == Way.FROM_RELAY ? "relay" : "a", way == Way.TO_RELAY ? "relay" : "b");
    link.rate(kilobits * 1_000L).roundTrip(ofMillis(roundTripMillis));
    swarm.start(swarm.nodes().toArray(String[]::new));
    swarm.node("b").comms().onMessage(message -> arrived(DIRECT, message.body().as(Note.class)));
    for (String name : List.of("pose", "camera")) {
      swarm
          .node("b")
          .topic(name, Note.class)
          .subscribe(each -> arrived(name, each), loss -> missed += loss.count());
    }
    swarm.advance(ofSeconds(30));
    return link;
  }

  private void arrived(String topic, Note note) {
    arrivals.add(new Arrival(topic, note.number(), swarm.elapsed().toMillis() - note.sentMillis()));
  }

  void send(String name, int bytes, int lifetimeMillis) {
    byte[] noise = new byte[bytes];
    random.nextBytes(noise);
    Note note = new Note(sent++, swarm.elapsed().toMillis(), noise);
    if (!name.equals(DIRECT)) {
      Topic<Note> topic = swarm.node("a").topic(name, Note.class);
      var unused =
          (lifetimeMillis == NO_LIFETIME ? topic : topic.withLifetime(ofMillis(lifetimeMillis)))
              .publish(note, Priority.HIGH);
    } else if (lifetimeMillis == NO_LIFETIME) {
      swarm.node("a").comms().send("b", Value.from(note), Priority.HIGH);
    } else {
      swarm.node("a").comms().send("b", Value.from(note), Priority.HIGH, ofMillis(lifetimeMillis));
    }
  }

  void run(int seconds, IntConsumer eachTick) {
    for (int tick = 0; tick < seconds * TICKS_PER_SECOND; tick++) {
      eachTick.accept(tick);
      swarm.advance(ofMillis(1_000 / TICKS_PER_SECOND));
    }
  }

  /** Returns how many notes have arrived on a topic, and checks their order. */
  int count(String topic) {
    List<Integer> numbers =
        arrivals.stream().filter(each -> each.topic().equals(topic)).map(Arrival::number).toList();
    assertEquals(numbers.stream().sorted().distinct().toList(), numbers);
    return numbers.size();
  }

  long oldestMillis() {
    return arrivals.stream().mapToLong(Arrival::ageMillis).max().orElse(0);
  }

  long expired(String node) {
    return worldOf(swarm).requireProcess(node).core().comms().expiredMessages();
  }
}
