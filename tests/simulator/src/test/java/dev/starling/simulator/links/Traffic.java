package dev.starling.simulator.links;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Topic;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** What the applications of a swarm send and write. The {@link LinkChecker} gets the delays. */
final class Traffic {
  /** The size of a small message or of a position on the wire, with its headers. */
  static final int SMALL_BYTES = 150;

  /** Beside a flood of messages, shared data must get at least this part of a link. */
  private static final double LEAST_SHARE_OF_DATA = 0.1;

  private static final int ENTRY_BYTES = 1_000;
  private static final double LIFETIME = 2;

  /** A message. Its number says what to do when it arrives. */
  @SuppressWarnings("ArrayRecordComponent") // Notes are never compared.
  record Note(int number, byte[] content) {}

  record Position(double latitude, double longitude, double height, double heading, long millis) {}

  private final VirtualSwarm swarm;
  private final Timeline timeline;
  private final Paths paths;
  private final LinkChecker checker;
  private final SplittableRandom random;
  private final List<String> nodes;
  private final List<Consumer<String>> arrivals = new ArrayList<>();
  private final List<String> publishers = new ArrayList<>();
  private int units;
  private int entries;
  private double filledAt = Double.NEGATIVE_INFINITY;
  private boolean flooded;
  private long floodBytesArrived;
  private long unfinished;

  Traffic(
      VirtualSwarm swarm,
      Timeline timeline,
      Paths paths,
      LinkChecker checker,
      SplittableRandom random) {
    this.swarm = swarm;
    this.timeline = timeline;
    this.paths = paths;
    this.checker = checker;
    this.random = random;
    this.nodes = List.copyOf(swarm.nodes());
    nodes.forEach(this::listen);
  }

  /** Lets the current process of a node receive messages. */
  void listen(String node) {
    swarm.node(node).comms().onMessage(message -> arrived(node, message.body().as(Note.class)));
    publishers.forEach(publisher -> subscribe(node, publisher));
  }

  private void subscribe(String node, String publisher) {
    swarm
        .node(node)
        .topic(publisher, Note.class)
        .subscribe(note -> arrived(node, note), missed -> {});
  }

  private void arrived(String node, Note note) {
    arrivals.get(note.number()).accept(node);
  }

  /** Returns a new message. {@code arrival} gets each node that receives it. */
  private Note note(int bytes, Consumer<String> arrival) {
    arrivals.add(arrival);
    return new Note(arrivals.size() - 1, noise(bytes));
  }

  /** Returns bytes that a link cannot compress. */
  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Sends a critical message in each period. */
  void alarms(String from, String to, int bytes, double period) {
    timeline.log(
        "alarms from " + from + " to " + to + ": " + bytes + " bytes each " + period + " s");
    timeline.every(
        period,
        () -> {
          LinkChecker.Critical critical = checker.critical(from, to, SMALL_BYTES + bytes);
          Value note = Value.from(note(bytes, node -> critical.arrived()));
          swarm
              .node(from)
              .comms()
              .send(to, note, Priority.CRITICAL)
              .completion()
              .thenAccept(critical::ended);
        });
  }

  /** Sends a message of high priority in each period. */
  void readings(String from, String to, int bytes, double period) {
    timeline.log(
        "readings from " + from + " to " + to + ": " + bytes + " bytes each " + period + " s");
    timeline.every(
        period,
        () -> {
          Runnable arrival = checker.reading(from + " to " + to);
          Value note = Value.from(note(bytes, node -> arrival.run()));
          await(swarm.node(from).comms().send(to, note, Priority.HIGH).completion());
        });
  }

  /** Subscribes all other nodes to the topic of a node, and waits until it knows of them. */
  Topic<Note> topicOf(String publisher) {
    publishers.add(publisher);
    othersThan(publisher).forEach(node -> subscribe(node, publisher));
    Topic<Note> topic = swarm.node(publisher).topic(publisher, Note.class);
    timeline.advanceUntil(() -> topic.subscribers().size() == nodes.size() - 1, 30);
    return topic;
  }

  /** Publishes a critical message in each period. */
  void orders(Topic<Note> topic, double period) {
    timeline.log("orders from " + topic.name() + " each " + period + " s");
    timeline.every(
        period,
        () -> {
          Map<String, LinkChecker.Critical> copies = new HashMap<>();
          Note note = note(0, node -> Objects.requireNonNull(copies.get(node)).arrived());
          // A subscriber that is down is told that it missed messages; none waits for it.
          for (String node : topic.subscribers()) {
            copies.put(node, checker.critical(topic.name(), node, SMALL_BYTES));
          }
          topic
              .publish(note, Priority.CRITICAL, Timeline.duration(61))
              .thenAccept(receipt ->
                  copies.forEach((node, copy) -> copy.ended(receipt.outcomes().get(node))));
        });
  }

  /** Offers so many bytes per second in messages of one priority. */
  void flood(String from, String to, Priority priority, int bytes, double bytesPerSecond) {
    flood(
        priority + " from " + from + " to " + to,
        bytes,
        bytesPerSecond,
        () ->
            await(
                swarm
                    .node(from)
                    .comms()
                    .send(to, Value.from(floodNote(bytes)), priority)
                    .completion()));
  }

  /** Offers so many bytes per second to each subscriber. */
  void flood(Topic<Note> topic, Priority priority, int bytes, double bytesPerSecond) {
    flood(
        priority + " in the topic of " + topic.name(),
        bytes,
        bytesPerSecond,
        () -> await(topic.publish(floodNote(bytes), priority)));
  }

  /** Offers messages of high priority with a lifetime, and samples the age of those that arrive. */
  void floodWithLifetime(String from, String to, int bytes, double bytesPerSecond) {
    flood(
        "HIGH with a lifetime from " + from + " to " + to,
        bytes,
        bytesPerSecond,
        () -> {
          double sent = timeline.now();
          double bound = LIFETIME + checker.bound(from, to, bytes);
          Note note =
              note(
                  bytes,
                  node -> checker.sample("age with a lifetime", sent, bound, from + " to " + to));
          await(
              swarm
                  .node(from)
                  .comms()
                  .send(to, Value.from(note), Priority.HIGH, Timeline.duration(LIFETIME))
                  .completion());
        });
  }

  private void flood(String what, int bytes, double bytesPerSecond, Runnable send) {
    timeline.log(
        "flood of " + what + ": " + (long) bytesPerSecond + " B/s in messages of " + bytes);
    flooded = true;
    timeline.every(bytes / bytesPerSecond, send);
  }

  private Note floodNote(int bytes) {
    return note(bytes, node -> floodBytesArrived += bytes);
  }

  private void await(CompletionStage<?> outcome) {
    unfinished++;
    outcome.thenRun(() -> unfinished--);
  }

  long floodBytesArrived() {
    return floodBytesArrived;
  }

  /** Writes a map at once. */
  void fill(String node, int bytes) {
    timeline.log("fill of " + bytes + " bytes at " + node);
    SharedMap<Integer, Value> map = bulk(node);
    for (int written = 0; written < bytes; written += ENTRY_BYTES) {
      map.put(entries++, Value.from(noise(ENTRY_BYTES)));
    }
    filledAt = timeline.now();
  }

  SharedMap<Integer, Value> bulk(String node) {
    return swarm.node(node).map("bulk", Integer.class, Value.class);
  }

  /** Reports the positions of units, and samples the age of one of them at the other nodes. */
  void positions(String node, int count, double period) {
    timeline.log("positions of " + count + " units at " + node + " each " + period + " s");
    units += count;
    Overlay overlay = swarm.node(node).overlay();
    timeline.every(
        period,
        () -> {
          for (int unit = 0; unit < count; unit++) {
            Position position =
                new Position(
                    random.nextDouble(),
                    random.nextDouble(),
                    random.nextDouble(),
                    random.nextDouble(),
                    swarm.elapsed().toMillis());
            overlay.updateEntity(node + "-" + unit, (Value.Dictionary) Value.from(position));
          }
        });
    double began = timeline.now();
    String watched = node + "-" + random.nextInt(count);
    for (String other : othersThan(node)) {
      timeline.every(
          0.97,
          () -> {
            Value.Dictionary seen = swarm.node(other).overlay().snapshot().entities().get(watched);
            double written = seen == null ? began : seen.as(Position.class).millis() / 1e3;
            sampleAge(node, other, timeline.now() - written, period);
          });
    }
  }

  /** Changes arrive in order, so positions may wait for a map that was written before them. */
  private void sampleAge(String from, String to, double age, double period) {
    double bytes = units * SMALL_BYTES / shareOfData() + (flooded ? 2 * Paths.PACKET_BYTES : 0);
    double bound = period + checker.ageBound(from, to, bytes);
    if (bulk(to).size() < entries) {
      filledAt = timeline.now();
    } else if (timeline.now() > filledAt + 2 * bound) {
      timeline.log(
          String.format(
              Locale.ROOT,
              "position of %s at %s is %.2f s old; bound %.2f s",
              from,
              to,
              age,
              bound));
      checker.sampleAge("age of positions", age, bound, from + " at " + to);
    }
  }

  /** Takes and releases a lock that nobody else wants, in each period. */
  void locks(String node, double period) {
    timeline.log("locks at " + node + " each " + period + " s");
    timeline.every(
        period,
        () -> {
          if (isCutFromCommander(node)) {
            return; // Locks are not relayed.
          }
          double began = timeline.now();
          double bound = 3 * checker.worstBound();
          CompletionStage<Lease> request =
              swarm.node(node).lock(node + began).acquireAsync(Timeline.duration(30));
          request.whenComplete((lease, failure) -> {
            // A request that fails is late, however soon it fails.
            checker.sample(
                "lock delay",
                began,
                lease == null ? 0 : bound,
                node + " at " + (long) began + " s");
            if (lease != null) {
              lease.closeAsync();
            }
          });
        });
  }

  private boolean isCutFromCommander(String node) {
    String commander = swarm.node(node).topology().commander().map(Commander::node).orElse(node);
    return checker.isCut(node, commander);
  }

  private double shareOfData() {
    return flooded ? LEAST_SHARE_OF_DATA : 0.5;
  }

  /** Returns how long the shared data may need to reach all nodes. */
  double timeForData() {
    return (entries * ENTRY_BYTES + units * SMALL_BYTES) / shareOfData() / paths.leastShare();
  }

  boolean haveDataConverged() {
    String first = nodes.get(0);
    return nodes.stream().allMatch(node -> bulk(node).size() == entries)
        && nodes.stream()
                .map(node -> swarm.node(node).overlay().snapshot().entities())
                .distinct()
                .count()
            == 1
        && othersThan(first).stream()
            .allMatch(node -> bulk(node).entries().equals(bulk(first).entries()));
  }

  /** Returns whether each message has an outcome, and no node holds one back. */
  boolean areQueuesEmpty() {
    return unfinished == 0
        && nodes.stream()
            .flatMap(node -> swarm.node(node).comms().links().stream())
            .allMatch(link -> link.queued() == 0);
  }

  private List<String> othersThan(String node) {
    return nodes.stream().filter(other -> !other.equals(node)).toList();
  }
}
