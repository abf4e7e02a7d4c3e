package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.port.Now;
import dev.starling.core.topic.Publication;
import dev.starling.core.topic.TopicManager;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Publishes and subscribes for simulated processes, and checks what topics promise. */
final class TopicChecker {
  private final World world;
  private final BooleanSupplier isFull;
  private final List<Sent> sent = new ArrayList<>();
  private final Map<Long, Program> programs = new HashMap<>();
  private int subscriptions;

  long confirmed;
  long reportedLost;

  private record Stream(long publisher, String topic, Priority priority) {}

  private static final class Sent {
    final Stream stream;
    final String from;

    /** The labels of the subscriptions that its publisher knew. They are unique in a run. */
    final Set<String> known;

    final Set<String> takenBy = new HashSet<>();
    @Nullable Map<String, SendOutcome> outcomes;
    long doneNanos;

    Sent(Stream stream, String from, Set<String> known) {
      this.stream = stream;
      this.from = from;
      this.known = known;
    }
  }

  private static final class Subscribed {
    final String label;
    final long sinceNanos;

    /** Messages that it has received, or was told to have lost. */
    long accounted;

    Subscribed(String label, long sinceNanos) {
      this.label = label;
      this.sinceNanos = sinceNanos;
    }
  }

  private final class Program implements TopicManager.Subscribers {
    final SimulatedProcess process;
    final Map<String, Subscribed> topics = new HashMap<>();
    final Map<Stream, Integer> last = new HashMap<>();

    Program(SimulatedProcess process) {
      this.process = process;
      process.core().topics().deliverTo(this);
    }

    @Override
    public boolean take(
        String topic, String from, @Nullable String via, Priority priority, List<Value> values) {
      boolean taken = true;
      for (Value value : values) {
        taken &= take(topic, from, priority, value.as(Integer.class));
      }
      return taken;
    }

    private boolean take(String topic, String from, Priority priority, int index) {
      Sent message = sent.get(index);
      assertEquals(message.from, from);
      assertEquals(new Stream(message.stream.publisher(), topic, priority), message.stream);
      Integer before = last.put(message.stream, index);
      assertTrue(before == null || before < index, () -> index + " arrives after " + before);
      subscription(topic).accounted++;
      return !isFull.getAsBoolean() && message.takenBy.add(process.node());
    }

    @Override
    public void lost(String topic, String from, Priority priority, long count) {
      subscription(topic).accounted += count;
      reportedLost += count;
    }

    private Subscribed subscription(String topic) {
      Subscribed subscribed = topics.get(topic);
      assertNotNull(subscribed, "a node without a subscription gets a message");
      return subscribed;
    }
  }

  /**
   * Creates a checker.
   *
   * @param isFull decides for each message whether the queue of the subscriber is full
   */
  TopicChecker(World world, BooleanSupplier isFull) {
    this.world = world;
    this.isFull = isFull;
  }

  /** Subscribes, or ends the subscription. Call within an input. */
  void toggle(SimulatedProcess process, Now now, String topic) {
    Program program = programs.computeIfAbsent(process.creation(), none -> new Program(process));
    String label = null;
    if (program.topics.remove(topic) == null) {
      label = Integer.toString(++subscriptions);
      program.topics.put(topic, new Subscribed(label, world.nowNanos()));
      process.core().topics().awaitKnown(now, missing -> {});
    }
    LabelRecord own = process.core().labels().snapshot().own();
    process.core().labels().announce(now, own.with(LabelKind.TOPIC, topic, label));
  }

  /** Publishes {@code count} values together. Call within an input. */
  void publish(SimulatedProcess process, Now now, String topic, Priority priority, int count) {
    Stream stream = new Stream(process.creation(), topic, priority);
    Set<String> known =
        Set.copyOf(process.core().labels().snapshot().holders(LabelKind.TOPIC, topic).values());
    List<Sent> messages = new ArrayList<>();
    List<Value> indexes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      indexes.add(Value.of(sent.size() + i));
      messages.add(new Sent(stream, process.node(), known));
    }
    sent.addAll(messages);
    Publication batch =
        new Publication(
            topic,
            indexes,
            priority,
            Publication.NO_TIMEOUT,
            CommsManager.NO_LIFETIME,
            () -> {},
            all -> messages.forEach(message -> done(message, all)),
            error -> {});
    process.core().topics().publish(now, batch);
  }

  private void done(Sent message, Map<String, SendOutcome> outcomes) {
    assertNull(message.outcomes, "a second receipt");
    message.outcomes = outcomes;
    message.doneNanos = world.nowNanos();
    outcomes.forEach((node, outcome) -> {
      assertTrue(outcome.isLast(message.stream.priority()), outcome::toString);
      if (outcome.equals(SendOutcome.DELIVERED)) {
        assertTrue(message.takenBy.contains(node), () -> node + " has confirmed falsely");
        confirmed++;
      }
    });
  }

  /** Call when the faults have ended and all deadlines have passed. */
  void checkFinalState() {
    for (Sent message : sent) {
      assertTrue(
          message.outcomes != null || !world.isAlive(message.stream.publisher()), "no receipt");
    }
    for (Program program : programs.values()) {
      if (!program.process.isDead()) {
        program.topics.forEach((topic, one) -> checkGaps(program.process.node(), topic, one));
      }
    }
  }

  /** Only a publisher that lives can tell about its last messages. */
  private void checkGaps(String node, String topic, Subscribed subscribed) {
    long least = 0;
    long most = 0;
    for (Sent message : sent) {
      Map<String, SendOutcome> outcomes = message.outcomes;
      if (message.stream.topic().equals(topic)) {
        most += outcomes == null || message.doneNanos >= subscribed.sinceNanos ? 1 : 0;
        boolean addressed =
            outcomes != null
                && outcomes.containsKey(node)
                && message.known.contains(subscribed.label);
        least += addressed && world.isAlive(message.stream.publisher()) ? 1 : 0;
      }
    }
    assertTrue(
        least <= subscribed.accounted && subscribed.accounted <= most,
        "%s accounts for %s messages of %s instead of %s to %s"
            .formatted(node, subscribed.accounted, topic, least, most));
  }
}
