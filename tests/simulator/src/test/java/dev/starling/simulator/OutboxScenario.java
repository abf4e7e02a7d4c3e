package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.journal.JournalException;
import dev.starling.simulator.OutboxChecker.Order;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.internal.outbox.OutboxLimits;
import dev.starling.testkit.disk.VirtualDisk;
import dev.starling.testkit.world.HostClock;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * A base and a truck send stored messages to all nodes and cancel some, during power cuts, failing
 * disks, lost links, wrong clocks and outages of days.
 */
final class OutboxScenario {
  private static final String BASE = "base@yard";
  private static final String TRUCK = "truck@road";
  private static final String RELAY = "relay@hill";
  private static final List<String> SENDERS = List.of(BASE, TRUCK);
  private static final String DEPOT = "depot@yard";

  /** The base and the depot, or any node. */
  private static final List<String> PATTERNS = List.of("*@yard", "*@yard", "*@*");

  private static final int STEPS = 120;
  private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();

  /** The longest delay of a message here, by which a clock that it tells is behind. */
  private static final long TRANSIT_MILLIS = 10_000;

  /** Each restart rounds to milliseconds. */
  private static final long ROUNDING_MILLIS = 20;

  private enum Clocks {
    /** Each is set to any time while its node runs. */
    STEPPED,
    /** The truck's starts in 1970 after some restarts; the others are right. */
    NO_BATTERY,
    /** They also jump forward while their nodes are off, which lets messages expire early. */
    AHEAD
  }

  private final SplittableRandom random;
  private final World world;
  private final Clocks clocks;
  private final boolean onlyRelayed;
  private final OutboxChecker checker = new OutboxChecker();
  private final Map<String, Outbox> outboxes = new HashMap<>();
  private final boolean withPatterns;
  private final List<String> nodes;
  private long skippedMillis;

  OutboxScenario(long seed, boolean printed, boolean withPatterns) {
    this.withPatterns = withPatterns;
    nodes = withPatterns ? List.of(BASE, TRUCK, RELAY, DEPOT) : List.of(BASE, TRUCK, RELAY);
    random = new SplittableRandom(seed);
    clocks = Clocks.values()[Math.floorMod(seed, 3)];
    onlyRelayed = seed % 2 == 0;
    CommsConfig comms =
        seed % 5 == 1 ? CommsConfig.DEFAULT.withMemory(20_000, 20_000) : CommsConfig.DEFAULT;
    world =
        new World(
            new WorldSettings(
                seed,
                true,
                printed,
                OverlayConfig.DEFAULT,
                comms,
                TopologyConfig.DEFAULT,
                false,
                true,
                List.of(this::observe)));
    world.disks().limitOutboxes(new OutboxLimits(100_000, 50, 10_000, 4_096));
    nodes.forEach(world::add);
  }

  private Observer observe(SimulatedProcess process) {
    OutboxProcess node =
        new OutboxProcess(
            process,
            this::handlerNanos,
            message -> checker.handled(process.node(), message, trueMillis()));
    outboxes.put(process.node(), node.outbox);
    return node;
  }

  private long handlerNanos() {
    boolean stalls = withPatterns && random.nextInt(150) == 0;
    return stalls
        ? 45_000_000_000L
        : random.nextLong(random.nextInt(10) == 0 ? 2_000_000_000L : 20_000_000);
  }

  private long trueMillis() {
    return world.nowNanos() / 1_000_000 + skippedMillis;
  }

  /** Returns how often each interesting thing has happened. */
  Map<String, Integer> run() {
    heal();
    for (int step = 0; step < STEPS; step++) {
      act(pick(SENDERS));
      if (random.nextInt(3) == 0) {
        world.advance(Duration.ofMillis(random.nextInt(30)));
        disturb(pick(nodes), pick(nodes));
      }
      world.advance(Duration.ofMillis(random.nextInt(2_000)));
      if (random.nextInt(12) == 0) {
        heal();
      }
      inspect();
    }
    heal();
    for (int second = 0; second < 300 && !pending().isEmpty(); second++) {
      world.advance(Duration.ofSeconds(1));
    }
    inspect();
    assertEquals(List.of(), pending(), "still pending after all faults have ended");
    nodes.forEach(world::cutPower);
    heal();
    world.advance(Duration.ofSeconds(5));
    inspect();
    checker.countOutcomes();
    return checker.seen;
  }

  private List<OutboxMessage> pending() {
    return SENDERS.stream().flatMap(node -> outboxOf(node).pending(3).stream()).toList();
  }

  private Outbox outboxOf(String node) {
    return Objects.requireNonNull(outboxes.get(node));
  }

  private void inspect() {
    SENDERS.forEach(node -> checker.inspect(node, outboxOf(node), trueMillis()));
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void act(String sender) {
    if (world.process(sender) == null) {
      world.start(sender);
    } else if (random.nextInt(4) > 0 || checker.orders.isEmpty()) {
      String to = random.nextBoolean() ? pick(nodes) : sender.equals(BASE) ? TRUCK : BASE;
      for (int left = random.nextInt(1, 8); left > 0; left--) {
        send(sender, withPatterns && random.nextInt(3) > 0 ? pick(PATTERNS) : to);
      }
    } else {
      int size = checker.orders.size();
      Order order = pick(checker.orders.subList(Math.max(0, size - 10), size));
      if (order.id != null) {
        order.canceled = true;
        var unused =
            outboxOf(order.from)
                .cancel(order.id)
                .whenComplete((outcome, failure) -> order.cancelFailed |= failure != null);
      }
    }
  }

  private void send(String from, String to) {
    long lifetimeMillis =
        1 + random.nextLong(pick(List.of(5_000L, 60_000L, 200_000_000L, 5_000_000_000L)));
    boolean knowsDate = world.clockOf(from).millis() > YEAR_MILLIS;
    boolean asksPeers = clocks == Clocks.NO_BATTERY && from.equals(TRUCK);
    long endMillis = trueMillis() + lifetimeMillis;
    long earliestMillis = knowsDate && clocks != Clocks.AHEAD ? endMillis - TRANSIT_MILLIS : 0;
    Order order = new Order(checker.orders.size(), from, to, earliestMillis);
    if (knowsDate) {
      order.latestEndMillis = endMillis + (asksPeers ? TRANSIT_MILLIS : ROUNDING_MILLIS);
    }
    checker.orders.add(order);
    byte[] load = new byte[random.nextInt(random.nextInt(30) == 0 ? 50_000 : 300)];
    Value body = Value.tuple(Value.of(order.number), new Value.Bytes(load));
    var unused =
        outboxOf(from)
            .send(to, body, Duration.ofMillis(lifetimeMillis))
            .whenComplete((id, failure) -> {
              if (failure instanceof OutboxException refusal) {
                order.refused = refusal.reason() != OutboxException.Reason.UNCERTAIN;
                checker.count("refused as " + refusal.reason());
              } else {
                checker.accepted(order, id);
              }
            });
  }

  private void disturb(String node, String other) {
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> restart(node);
      case 3, 4, 5 -> disturbDisk(node);
      case 6, 7 -> disturbLink(node, other);
      case 8 -> setClock(node);
      default -> switchAllOffForDays();
    }
  }

  private void restart(String node) {
    switch (random.nextInt(4)) {
      case 0 -> world.kill(node);
      case 1 -> world.leave(node);
      default -> world.cutPower(node);
    }
    if (!SENDERS.contains(node) && random.nextInt(3) == 0) {
      world.disks().lose(node);
    }
    HostClock clock = world.clockOf(node);
    if (clocks == Clocks.NO_BATTERY && node.equals(TRUCK)) {
      clock.step(-clock.millis());
    } else if (clocks == Clocks.AHEAD) {
      clock.step(random.nextLong(100_000_000));
    }
    if (random.nextBoolean()) {
      world.start(node);
    }
  }

  private void disturbDisk(String node) {
    VirtualDisk folder = world.disks().outboxFolder(node);
    switch (random.nextInt(5)) {
      case 0 -> world.disks().fill(node);
      case 1 -> world.disks().makeReadOnly(node);
      case 2 -> world.disks().slowDown(node, Duration.ofMillis(500));
      case 3 -> folder.failAt(folder.operations() + random.nextInt(30), JournalException.Reason.IO);
      default -> {
        if (world.process(node) != null) {
          folder.cutAt(folder.operations() + random.nextInt(30));
        }
      }
    }
  }

  private void disturbLink(String node, String other) {
    SimulatedProcess process = world.process(node);
    if (node.equals(other)) {
      if (process != null) {
        long endNanos = world.nowNanos() + 10_000_000_000L;
        process.lose((to, message) ->
            (message instanceof StoredMessage || message instanceof CommsMessage.Relayed)
                && world.nowNanos() < endNanos
                && random.nextInt(3) == 0);
      }
      return;
    }
    switch (random.nextInt(4)) {
      case 0 -> world.cut(node, other);
      case 1 -> world.reset(node, other);
      case 2 -> world.stall(node, other, Duration.ofMillis(random.nextInt(1, 4_000)));
      default -> world.setLatency(node, other, Duration.ofMillis(random.nextInt(2, 600)));
    }
  }

  /** Lifetimes hold if the sender can note that its clock was set, before it is switched off. */
  private void setClock(String node) {
    healDisk(node);
    world.start(node);
    if (clocks == Clocks.NO_BATTERY) {
      world.clockOf(node).correct();
    } else {
      world.clockOf(node).step(random.nextLong(-YEAR_MILLIS, YEAR_MILLIS) / 10);
    }
    world.advance(Duration.ofSeconds(3));
  }

  private void switchAllOffForDays() {
    nodes.forEach(world::cutPower);
    long millis = random.nextLong(Duration.ofDays(3).toMillis());
    skippedMillis += millis;
    world.skip(Duration.ofMillis(millis));
    nodes.forEach(world::start);
  }

  private void healDisk(String node) {
    world.disks().heal(node);
    world.disks().outboxFolder(node).cutAt(Long.MAX_VALUE);
  }

  private void heal() {
    nodes.forEach(this::healDisk);
    world.healAll();
    if (onlyRelayed) {
      world.cut(BASE, TRUCK);
    }
  }
}
