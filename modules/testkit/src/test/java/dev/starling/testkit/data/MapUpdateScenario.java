package dev.starling.testkit.data;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Codec;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.TypeRef;
import dev.starling.core.api.Value;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.internal.leader.VirtualSleep;
import dev.starling.testkit.Internals;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.SimulatedProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Threads on voters, a spare and a leaf call {@link SharedMap#update} during random faults. Most
 * faults hit a node during a call, or at the moment at which one is confirmed. Further threads
 * claim keys that expire. The wall clocks of all nodes are wrong.
 */
final class MapUpdateScenario {
  private static final Codec<List<Integer>> NUMBERS = new TypeRef<>() {};
  private static final List<String> KEYS = List.of("x", "y");
  private static final String LEAF = "leaf";
  private static final int ROUNDS = 6;

  enum Trouble {
    PARTITION,
    PAUSE,
    /** The clocks of the machine stand still, too. */
    STOPPED_CLOCKS,
    CRASH,
    DISK,
    /** It outlasts its round, in which the other nodes must go on. */
    HUNG_DISK,
    CLOCK_STEP,
    /** Of all nodes. The writer, whose own disk has its write, returns after the others. */
    POWER_CUT
  }

  private enum Step {
    COMPUTED,
    CONFIRMED
  }

  final AppendChecker checker = new AppendChecker();
  final ExpiryChecker expiry;
  private final SplittableRandom random;
  private final VirtualSwarm swarm;
  private final Map<String, Set<Thread>> threads = new TreeMap<>();
  private final List<String> errors = new ArrayList<>();

  /** The node of the last call that has reached each step. */
  private final Map<Step, String> reached = new HashMap<>();

  /** The nodes that have had an update confirmed, for each key. */
  private final Map<String, Set<String>> served = new TreeMap<>();

  private int confirmed;
  private boolean stopping;

  MapUpdateScenario(long seed, Quorum quorum, boolean durableAcks) {
    random = new SplittableRandom(seed);
    swarm = new VirtualSwarm(seed, true, quorum);
    swarm.add("a", "b", "c", "d", LEAF);
    expiry = new ExpiryChecker(swarm::elapsed);
    swarm.nodes().forEach(this::stepClock);
    for (String node : swarm.nodes()) {
      swarm.configure(
          node,
          it -> {
            it.dataDirectory(Path.of("data"));
            if (node.equals(LEAF)) {
              it.leaf(true);
            } else {
              it.lease(ofSeconds(2)).durableAcks(durableAcks);
            }
          });
    }
  }

  /** Returns the violations. */
  List<String> run(List<Trouble> troubles) {
    try {
      for (int round = 0; round < ROUNDS; round++) {
        recover();
        strike(any(troubles));
        swarm.advance(ofMillis(random.nextInt(500, 15_000)));
      }
      recover();
      stopping = true;
      assertTrue(
          swarm.advanceUntil(() -> threads.values().stream().allMatch(Set::isEmpty), ofMinutes(2)),
          "calls hang");
      swarm.advance(ofSeconds(20));
      Map<String, List<Integer>> last = map("a").entries();
      swarm.nodes().forEach(node -> assertEquals(last, map(node).entries(), node));
      errors.addAll(checker.judge(last));
      errors.addAll(expiry.judge());
      // After a stop of all nodes, a clock that is behind prolongs the life of an entry.
      swarm.advance(ofMinutes(5));
      swarm.nodes().forEach(node -> assertEquals(Map.of(), claims(node).entries(), node));
      return errors;
    } finally {
      swarm.nodes().forEach(node -> end(node, swarm::kill));
    }
  }

  private SharedMap<String, List<Integer>> map(String node) {
    return swarm.node(node).map("lists", String.class, NUMBERS);
  }

  /** Its codec is told when a claim is about to write. */
  private SharedMap<String, Integer> claims(String node) {
    Codec<Integer> numbers =
        new Codec<>() {
          @Override
          public Value encode(Integer number) {
            expiry.noteWrite(number);
            return Value.of(number);
          }

          @Override
          public Integer decode(Value value) {
            return value.as(Integer.class);
          }
        };
    return swarm
        .node(node)
        .map("claims", String.class, numbers)
        .expireAfterWrite(ExpiryChecker.TTL);
  }

  private void stepClock(String node) {
    swarm.stepClock(node, ofMillis(random.nextInt(-70_000, 70_000)));
  }

  private void recover() {
    swarm.healAll();
    for (String node : swarm.nodes()) {
      worldOf(swarm).disks().heal(node);
      worldOf(swarm).disks().slowDown(node, ofMillis(random.nextInt(1, 20)));
      if (!threads.containsKey(node)) {
        start(node);
      }
    }
    int wanted = confirmed + 15;
    assertTrue(
        swarm.advanceUntil(() -> confirmed >= wanted, ofMinutes(3)), "the updates do not go on");
  }

  private void start(String node) {
    swarm.start(node);
    Set<Thread> own = new LinkedHashSet<>();
    threads.put(node, own);
    SimulatedProcess process = worldOf(swarm).requireProcess(node);
    Internals.beginTask(() -> work(node, map(node), () -> true), process, own);
    Internals.beginTask(() -> workUnderLeases(node), process, own);
    Internals.beginTask(() -> claim(node), process, own);
  }

  private void strike(Trouble trouble) {
    if (trouble == Trouble.HUNG_DISK) {
      // Progress needs the other disks. A node tries a disk that has failed only every 10 s.
      swarm.advance(ofSeconds(15));
    }
    Step step =
        random.nextInt(trouble == Trouble.POWER_CUT ? 2 : 5) == 0 ? Step.CONFIRMED : Step.COMPUTED;
    reached.clear();
    for (int ticks = 0; !reached.containsKey(step); ticks++) {
      assertTrue(ticks < 300_000, "nobody writes");
      swarm.advance(Duration.ofNanos(200_000));
    }
    String node =
        random.nextInt(5) == 0
            ? any(List.copyOf(swarm.nodes()))
            : Objects.requireNonNull(reached.get(step));
    swarm.advance(ofMillis(random.nextInt(3) == 0 ? random.nextInt(40) : 0));
    switch (trouble) {
      case PARTITION -> {
        Set<String> side =
            new TreeSet<>(
                List.of(node, random.nextBoolean() ? node : any(List.copyOf(swarm.nodes()))));
        for (String other : swarm.nodes()) {
          side.stream().filter(own -> !side.contains(other)).forEach(own -> swarm.cut(own, other));
        }
      }
      case PAUSE -> swarm.stop(node);
      case STOPPED_CLOCKS -> {
        expiry.noteStop();
        worldOf(swarm)
            .requireProcess(node)
            .pauseMachine(() -> swarm.advance(ofSeconds(random.nextInt(1, 15))));
      }
      case CRASH -> end(node, swarm::kill);
      case DISK -> worldOf(swarm).disks().makeReadOnly(node);
      case HUNG_DISK -> hangDisk(node);
      case CLOCK_STEP -> stepClock(any(List.copyOf(swarm.nodes())));
      case POWER_CUT -> {
        expiry.noteStop();
        swarm.nodes().forEach(each -> end(each, swarm::cutPower));
        swarm.nodes().stream().filter(other -> !other.equals(node)).forEach(this::start);
      }
    }
  }

  private void hangDisk(String node) {
    worldOf(swarm).disks().stall(node, ofSeconds(40));
    swarm.advance(ofSeconds(20));
    served.clear();
    swarm.advance(ofSeconds(10));
    for (String key : KEYS) {
      if (served.getOrDefault(key, Set.of()).stream().allMatch(node::equals)) {
        errors.add("beside the hung disk of %s, nobody updates %s".formatted(node, key));
      }
    }
    checker.counts.merge("hung disks", 1, Integer::sum);
  }

  private void end(String node, Consumer<String> how) {
    how.accept(node);
    List.copyOf(threads.getOrDefault(node, Set.of())).forEach(Internals::endTask);
    threads.remove(node);
  }

  /** Each lease has a maximum, and so ends before, during or after some call. */
  private void workUnderLeases(String node) {
    while (!stopping) {
      NamedLock outer = swarm.node(node).lock(node).atMost(ofMillis(random.nextInt(100, 8_000)));
      try (Lease lease = outer.acquire(ofSeconds(10))) {
        work(node, map(node).guardedBy(lease), lease::isCurrent);
      } catch (LockException e) {
        sleep(500);
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  private void work(String node, SharedMap<String, List<Integer>> map, BooleanSupplier goesOn) {
    while (!stopping && goesOn.getAsBoolean()) {
      sleep(random.nextInt(1, 2_500));
      String key = any(KEYS);
      AppendChecker.Call call = checker.begin(key);
      try {
        call.confirm(
            map.update(
                key,
                ofSeconds(5),
                old -> {
                  sleep(random.nextInt(3) * 10);
                  reached.put(Step.COMPUTED, node);
                  return call.append(old);
                }));
        confirmed++;
        served.computeIfAbsent(key, first -> new TreeSet<>()).add(node);
        reached.put(Step.CONFIRMED, node);
      } catch (LockException | OverlayException e) {
        call.refuse();
      } catch (OutcomeUnknownException e) {
        checker.counts.merge("told of an unknown outcome", 1, Integer::sum);
      } catch (RuntimeException e) {
        errors.add(node + " throws " + e);
      }
    }
  }

  /** A claim by {@code update} renews the entry of the winner, so these come more seldom. */
  private void claim(String node) {
    while (!stopping) {
      sleep(random.nextInt(1, 3_000));
      boolean renews = random.nextInt(8) == 0;
      String key = renews ? "renewed" : any(KEYS);
      ExpiryChecker.Call call = expiry.begin(key);
      try {
        if (renews) {
          Function<Optional<Integer>, Integer> keep =
              old -> {
                call.noteTurn();
                expiry.noteWrite(call.number);
                return old.orElse(call.number);
              };
          call.succeed(claims(node).update(key, keep));
        } else {
          call.succeed(claims(node).putIfAbsent(key, call.number).orElse(call.number));
        }
      } catch (LockException | OverlayException e) {
        call.refuse();
      } catch (OutcomeUnknownException e) {
        expiry.counts.merge("claim unknown", 1, Integer::sum);
      } catch (RuntimeException e) {
        errors.add(node + " throws " + e);
      }
    }
  }

  private static void sleep(int millis) {
    try {
      ((VirtualSleep) Thread.currentThread()).sleepFor(ofMillis(millis));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
