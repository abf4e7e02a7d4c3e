package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.swarm.Overlay;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.state.SharedData;
import dev.starling.testkit.Internals;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Begins watches at random moments on two bases and a restricted leaf, while all of them write and
 * random faults occur. In the end, each copy must equal the listing of its node.
 */
final class WatchScenario {
  static final int KEYS = 24;
  private static final String TRUCK = "truck@fleet";
  private static final List<String> BASES = List.of("base@a", "base@b");
  private static final List<String> NODES = List.of("base@a", "base@b", TRUCK);
  private static final List<String> GRANTS =
      List.of(
          "write:maps/m/* write:sets/s/*",
          "read:maps/m/1* read:sets/s/*",
          "write:maps/m/2* read:sets/s/1*",
          "read:maps/other/*");

  /** How often each situation has occurred. */
  final Map<String, Integer> counts = new TreeMap<>();

  private final SplittableRandom random;
  private final VirtualSwarm swarm;
  private final Map<String, List<WatchedCopy>> copies = new TreeMap<>();
  private final Set<Thread> threads = new LinkedHashSet<>();
  private OverlaySnapshot backup;

  WatchScenario(long seed) {
    random = new SplittableRandom(seed);
    swarm = new VirtualSwarm(seed);
    for (String node : NODES) {
      swarm.add(node);
      swarm.configure(
          node,
          it ->
              it.rights(rights(GRANTS.get(0)))
                  .dataDirectory(Path.of("data"))
                  .leaf(node.equals(TRUCK))
                  .discovery("epmd", Map.of("hosts", String.join(",", BASES))));
      swarm.start(node);
      copies.put(node, new ArrayList<>());
    }
    swarm.advance(ofSeconds(10));
    backup = foreignBackup(seed);
  }

  private static Rights rights(String grants) {
    return Rights.parse("base@* all\ntruck@fleet restricted " + grants);
  }

  private static OverlaySnapshot foreignBackup(long seed) {
    VirtualSwarm other = new VirtualSwarm(seed);
    other.add("old@hq");
    other.start("old@hq");
    for (int key = 0; key < KEYS; key += 2) {
      var unused = other.node("old@hq").map("m", Integer.class, Integer.class).put(key, -key);
    }
    return other.node("old@hq").overlay().snapshot();
  }

  /** Returns the violations. */
  List<String> run() {
    try {
      for (int step = 0; step < 400; step++) {
        String node = any(NODES);
        int choice = random.nextInt(20);
        if (choice == 0) {
          watch(node);
        } else if (choice < 3) {
          disturb(node);
        } else {
          write(node);
        }
        swarm.advance(ofMillis(random.nextBoolean() ? 0 : random.nextInt(400)));
      }
      heal();
      swarm.advance(ofMinutes(2));
      return judge();
    } finally {
      List.copyOf(threads).forEach(Internals::endTask);
    }
  }

  private void watch(String node) {
    WatchedCopy.Temper temper = any(List.of(WatchedCopy.Temper.values()));
    SimulatedProcess process = worldOf(swarm).requireProcess(node);
    Executor executor =
        temper == WatchedCopy.Temper.SLOW
            ? task -> Internals.beginTask(task, process, threads)
            : Runnable::run;
    SharedData data = Internals.sharedOf(swarm.node(node), new EventHub(executor, 1));
    SharedSet<Integer> set = random.nextInt(3) == 0 ? data.set("s", Integer.class) : null;
    Objects.requireNonNull(copies.get(node))
        .add(
            new WatchedCopy(
                data.map("m", Integer.class, Integer.class), set, temper, random.split()));
  }

  /** Writes as a program with other types, so that some keys and values do not fit. */
  private void write(String node) {
    SharedMap<String, Value> map = swarm.node(node).map("m", String.class, Value.class);
    SharedSet<String> set = swarm.node(node).set("s", String.class);
    String key = any(List.of("", "", "", "", "", "", "0", "+", "x")) + random.nextInt(KEYS);
    Duration ttl = ofMillis(random.nextInt(1, 20_000));
    CompletionStage<?> write =
        switch (random.nextInt(9)) {
          case 0 -> map.put(key, Value.of(random.nextInt(5)), ttl);
          case 1 -> map.put(key, Value.of("no number"));
          case 2 -> map.remove(key);
          case 3 -> set.add(key);
          case 4 -> set.add(key, ttl);
          case 5 -> set.remove(key);
          default -> map.put(key, Value.of(random.nextInt(5)));
        };
    note("write", write);
  }

  private void note(String what, CompletionStage<?> write) {
    var unused =
        write.whenComplete((done, failure) -> count(failure == null ? what : "refused " + what));
  }

  private void disturb(String node) {
    switch (random.nextInt(9)) {
      case 0 ->
          NODES.stream()
              .filter(other -> !other.equals(node))
              .forEach(other -> swarm.cut(node, other));
      case 1 -> worldOf(swarm).disks().fill(node);
      case 2 -> worldOf(swarm).disks().stall(node, ofMillis(random.nextInt(3_000)));
      case 3 -> swarm.stepClock(node, ofSeconds(random.nextInt(-20, 20)));
      case 4 -> {
        Rights rights = rights(any(GRANTS));
        BASES.forEach(base ->
            worldOf(swarm)
                .requireProcess(base)
                .input(
                    CoreInput.of(CoreInput.Kind.WRITE, base),
                    (core, now) -> core.sessions().handleRights(rights)));
        count("grants");
      }
      case 5 -> restore(any(BASES));
      default -> heal();
    }
  }

  /** Merges the backup, or overwrites the present values with it. */
  private void restore(String base) {
    Overlay overlay = swarm.node(base).overlay();
    if (random.nextBoolean()) {
      note("restore", overlay.raw().merge(backup));
    } else {
      backup
          .store()
          .forEach(saved -> note("restore", overlay.raw().put(saved.key(), saved.value())));
    }
    backup = random.nextBoolean() ? backup : overlay.snapshot();
  }

  private void heal() {
    swarm.healAll();
    NODES.forEach(worldOf(swarm).disks()::heal);
  }

  private List<String> judge() {
    List<String> violations = new ArrayList<>();
    copies.forEach((node, all) -> {
      for (WatchedCopy copy : all) {
        copy.checkEnd();
        copy.errors.forEach(error -> violations.add(node + ", " + copy.temper + ": " + error));
        counts.merge("changes for " + copy.temper, copy.changes, Integer::sum);
        counts.merge("changes on " + node, copy.changes, Integer::sum);
        counts.merge("closed", copy.isClosed() ? 1 : 0, Integer::sum);
      }
    });
    return violations;
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
