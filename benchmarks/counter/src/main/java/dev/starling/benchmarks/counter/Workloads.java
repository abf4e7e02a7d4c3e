package dev.starling.benchmarks.counter;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Runs each operation in a swarm of its own. This class also runs with earlier builds, so it may
 * use only released functions.
 */
public final class Workloads {
  private static final long SEED = 1;
  private static final String A = "a@10.0.0.1";
  private static final String B = "b@10.0.0.2";
  private static final String C = "c@10.0.0.3";
  private static final String TEXT = "x".repeat(100);
  private static final int KEYS = 100;
  private static final int LEAVES = 40;
  private static final int OPERATIONS = 500;
  private static final int COSTLY_OPERATIONS = 200;
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration SETTLING = Duration.ofSeconds(30);

  private record Position(double x, double y, long at) {}

  private final VirtualSwarm swarm = new VirtualSwarm(SEED);
  private final List<VirtualLink> links = new ArrayList<>();
  private int completed;

  private Workloads() {}

  /** Returns the mean costs of one operation. */
  public static Costs measure(Operation operation) {
    Workloads run = new Workloads();
    return switch (operation) {
      case IDLE_SECOND -> run.idle();
      case MESSAGE -> run.messages(Priority.NORMAL);
      case CRITICAL_MESSAGE -> run.messages(Priority.CRITICAL);
      case STORED_MESSAGE -> run.storedMessages();
      case TOPIC -> run.topic(Priority.HIGH);
      case CRITICAL_TOPIC -> run.topic(Priority.CRITICAL);
      case WRITE -> run.writes(false);
      case MAJORITY_WRITE -> run.writes(true);
      case UPDATE_UNDER_LOCK -> run.updatesUnderLock();
      case POSITION_OF_A_LEAF -> run.positions(node -> {});
      case RESTRICTED_WRITE -> run.restricted("write:entities/{name}");
      case RESTRICTED_READ -> run.restricted("write:entities/{name}", "read:entities/*");
    };
  }

  private Costs idle() {
    startThree();
    return repeat(COSTLY_OPERATIONS, Duration.ofSeconds(1), i -> completed++);
  }

  private Costs messages(Priority priority) {
    startThree();
    var comms = swarm.node(A).comms();
    swarm.node(B).comms().onMessage(message -> completed++);
    return repeat(OPERATIONS, PAUSE, i -> comms.send(B, Value.of(TEXT), priority));
  }

  private Costs storedMessages() {
    startThree();
    var outbox = swarm.node(A).outbox();
    swarm.node(B).comms().onMessage(message -> completed++);
    return repeat(
        OPERATIONS, Duration.ofMillis(50), i -> outbox.send(B, Value.of(TEXT), Duration.ofDays(1)));
  }

  private Costs topic(Priority priority) {
    startThree();
    var topic = swarm.node(A).topic("t", String.class);
    topic.subscribe(text -> {});
    swarm.node(B).topic("t", String.class).subscribe(text -> {});
    swarm.node(C).topic("t", String.class).subscribe(text -> completed++);
    swarm.advance(SETTLING);
    return repeat(OPERATIONS, PAUSE, i -> topic.publish(TEXT, priority));
  }

  private Costs writes(boolean toMajority) {
    startThree();
    var local = swarm.node(A).map("m", String.class, String.class);
    var map = toMajority ? local.withAck(Ack.MAJORITY, Duration.ofSeconds(5)) : local;
    return repeat(OPERATIONS, PAUSE, i -> map.put("k" + i % KEYS, TEXT).thenRun(() -> completed++));
  }

  private Costs updatesUnderLock() {
    startThree();
    var map = swarm.node(B).map("m", String.class, Integer.class);
    Lock lock = swarm.node(B).lock("l").asLock();
    return repeat(
        COSTLY_OPERATIONS,
        PAUSE,
        i -> {
          lock.lock();
          try {
            map.put("k", map.get("k").orElse(0) + 1).thenRun(() -> completed++);
          } finally {
            lock.unlock();
          }
        });
  }

  private Costs restricted(String... grants) {
    Rights rights = Rights.parse(A + " all");
    for (int i = 0; i < LEAVES; i++) {
      rights = rights.restrict(leaf(i), grants);
    }
    Rights all = rights;
    return positions(node -> node.rights(all));
  }

  /** Each leaf writes its position once a second, and follows all others that it may read. */
  private Costs positions(Consumer<SwarmBuilder> more) {
    swarm.add(A);
    // With strict(), earlier releases wait for the data, too.
    swarm.configure(A, node -> more.accept(node.strict().discovery("epmd", Map.of("hosts", A))));
    swarm.start(A);
    for (int i = 0; i < LEAVES; i++) {
      swarm.add(leaf(i));
      swarm.configure(
          leaf(i), node -> more.accept(node.leaf(true).discovery("epmd", Map.of("hosts", A))));
      link(A, leaf(i));
      swarm.start(leaf(i));
    }
    swarm.advance(SETTLING);
    Random random = new Random(SEED);
    return repeat(
        COSTLY_OPERATIONS,
        Duration.ofSeconds(1).dividedBy(LEAVES),
        i -> {
          Position position = new Position(random.nextDouble(), random.nextDouble(), i);
          swarm
              .node(leaf(i % LEAVES))
              .overlay()
              .updateEntity("n" + i % LEAVES, Value.from(position))
              .thenRun(() -> completed++);
        });
  }

  private static String leaf(int index) {
    return "n" + index + "@10.0.1." + (index + 1);
  }

  private void startThree() {
    swarm.add(A, B, C);
    for (String name : List.of(A, B, C)) {
      swarm.configure(
          name, node -> node.quorum(Quorum.ONE).dataDirectory(Path.of("data")).durableAcks(true));
    }
    link(A, B);
    link(B, C);
    link(C, A);
    swarm.start(A, B, C);
    swarm.advance(SETTLING);
  }

  private void link(String one, String other) {
    links.add(swarm.link(one, other).roundTrip(Duration.ofMillis(1)));
  }

  /** Measures after a warm-up, and fails unless each operation has completed once. */
  private Costs repeat(int count, Duration pause, IntConsumer operation) {
    int warmUp = count / 2;
    int total = warmUp + count;
    perform(0, warmUp, pause, operation);
    Costs start = read();
    perform(warmUp, total, pause, operation);
    Costs mean = read().meanSince(start, count);
    if (!swarm.advanceUntil(() -> completed == total, SETTLING)) {
      throw new IllegalStateException(completed + " of " + total + " operations have completed");
    }
    return mean;
  }

  private void perform(int from, int to, Duration pause, IntConsumer operation) {
    for (int i = from; i < to; i++) {
      operation.accept(i);
      swarm.advance(pause);
    }
  }

  private Costs read() {
    return Meter.read(links.stream().mapToLong(link -> link.bytes()).sum());
  }
}
