package dev.starling.testkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Aims one trouble after the other at the holders of locks, a shard and the command, while {@link
 * UpdateChecker} watches. Each leaves a healthy majority with the data, so the work must go on
 * while it lasts.
 */
final class UpdateScenario {
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final int STEPS_OF_A_LEASE = 25;
  private static final long FAST = 100_000_000;
  private static final List<String> BUSY = List.of("job", "lock", "shard");

  enum Trouble {
    /** A holder is suspended between its read and its write. */
    SUSPENSION,
    CUT,
    CUT_WITH_WRONG_CLOCK,
    /** A node is heard, and hears nothing. */
    DEAFNESS,
    CRASH,
    /** A node reaches only the commander. */
    STAR,
    SLOW_NODE,
    /** A node has a slow link, and much to fetch. */
    BACKLOG,
    /** Meanwhile another one restarts. */
    BACKLOG_AND_RESTART,
    /** Meanwhile it becomes the commander. */
    BACKLOG_AND_PROMOTION
  }

  final UpdateChecker checker = new UpdateChecker();
  private final SplittableRandom random;
  private final VirtualSwarm swarm;
  private final Map<String, UpdateProgram> programs = new TreeMap<>();
  private final List<String> history = new ArrayList<>();

  private @Nullable String wrongClock;

  UpdateScenario(long seed) {
    random = new SplittableRandom(seed);
    int voters = random.nextInt(5) == 0 ? 5 : 3;
    swarm = new VirtualSwarm(seed, true, Quorum.majorityOf(voters));
    swarm.world().setLease(LEASE);
    for (int i = voters + random.nextInt(2); i > 0; i--) {
      swarm.add("n" + i);
    }
  }

  /** Runs two of these troubles. */
  void run(List<Trouble> troubles) {
    try {
      swarm.nodes().forEach(this::start);
      for (int i = 0; i < 2; i++) {
        recover();
        strike(any(troubles));
        // A lease that a new commander has renewed runs out, and a node that lags gives way.
        work(6);
        BUSY.forEach(duty -> awaitHolder(duty, 5));
        heal();
      }
      recover();
      swarm.advance(LEASE.multipliedBy(3));
      programs.values().forEach(UpdateProgram::readAll);
    } catch (AssertionError e) {
      throw new AssertionError(
          e.getMessage() + " at " + swarm.elapsed() + " after " + history + problems(), e);
    } finally {
      programs.keySet().forEach(swarm::kill);
    }
  }

  private List<String> problems() {
    return programs.keySet().stream()
        .flatMap(
            node ->
                swarm.node(node).problems().stream().map(problem -> node + ": " + problem.text()))
        .toList();
  }

  private void start(String node) {
    swarm.start(node);
    programs.put(node, new UpdateProgram(node, swarm.node(node), random.split(), checker));
  }

  private void strike(Trouble trouble) {
    String commander = awaitHolder("job", 5);
    String holder = awaitHolder(any(BUSY), 5);
    String follower = any(allBut(commander));
    history.add(
        "%s at %s: commander %s, holder %s, follower %s"
            .formatted(trouble, swarm.elapsed(), commander, holder, follower));
    switch (trouble) {
      case SUSPENSION -> swarm.stop(holder);
      case CUT -> cut(holder, allBut(holder));
      case CUT_WITH_WRONG_CLOCK -> cutWithWrongClock(holder);
      case DEAFNESS -> allBut(follower).forEach(other -> swarm.cutOneWay(other, follower));
      case CRASH -> {
        swarm.kill(holder);
        programs.remove(holder);
      }
      case STAR -> cut(follower, allBut(follower, commander));
      case SLOW_NODE -> swarm.world().slowDown(holder, Duration.ofMillis(random.nextInt(50, 400)));
      case BACKLOG -> overload(follower, commander);
      case BACKLOG_AND_RESTART -> {
        overload(follower, commander);
        restart(any(allBut(follower, commander)));
      }
      case BACKLOG_AND_PROMOTION -> {
        overload(follower, commander);
        var unused = swarm.node(commander).topology().promote(follower, Role.COMMANDER);
      }
    }
  }

  private void cut(String node, List<String> from) {
    from.forEach(other -> swarm.cut(node, other));
  }

  /** Only one clock is wrong, so that the median is right. */
  private void cutWithWrongClock(String holder) {
    if (wrongClock == null) {
      wrongClock = holder;
      swarm.stepClock(holder, Duration.ofSeconds(any(List.of(30, 30, -30, 3_600))));
    }
    String node = wrongClock;
    work(4);
    await(
        () -> Objects.requireNonNull(programs.get(node)).isUpdating("lock"),
        10,
        node + " gets no lock");
    cut(node, allBut(node));
  }

  /** The link needs twenty leases for that. */
  private void overload(String slow, String writer) {
    swarm.link(slow).rate(128_000);
    for (int i = 0; i < 64; i++) {
      byte[] bytes = new byte[10_000];
      random.nextBytes(bytes);
      var unused = swarm.node(writer).map("bulk", Integer.class, byte[].class).put(i, bytes);
    }
    work(2);
  }

  private void restart(String node) {
    swarm.leave(node);
    programs.remove(node);
    swarm.link(node).rate(any(List.of(2_000_000L, 20_000_000L)));
    work(1);
    start(node);
  }

  private void heal() {
    swarm.healAll();
    for (String node : swarm.nodes()) {
      swarm.link(node).rate(FAST);
      if (!programs.containsKey(node)) {
        start(node);
      }
      swarm.world().slowDown(node, Duration.ZERO);
      swarm.resume(node);
    }
  }

  private void recover() {
    await(
        () ->
            swarm.isFullyConnected()
                && swarm.nodes().stream().allMatch(node -> swarm.node(node).readiness().isReady()),
        30,
        "the swarm does not recover");
    work(3);
  }

  private String awaitHolder(String duty, int leases) {
    await(() -> !holders(duty).isEmpty(), leases, "nobody works under the " + duty);
    return holders(duty).get(0);
  }

  private List<String> holders(String duty) {
    return programs.entrySet().stream()
        .filter(each -> runs(each.getKey()) && each.getValue().isUpdating(duty))
        .map(Map.Entry::getKey)
        .toList();
  }

  private void await(BooleanSupplier condition, int leases, String otherwise) {
    for (int left = leases * STEPS_OF_A_LEASE; !condition.getAsBoolean(); left--) {
      assertTrue(left > 0, otherwise);
      step();
    }
  }

  private void work(int leases) {
    for (int i = 0; i < leases * STEPS_OF_A_LEASE; i++) {
      step();
    }
  }

  private void step() {
    swarm.advance(LEASE.dividedBy(STEPS_OF_A_LEASE));
    programs.forEach(
        (node, program) -> {
          if (runs(node)) {
            program.step();
          }
        });
  }

  private boolean runs(String node) {
    return !swarm.world().requireProcess(node).isPaused();
  }

  private List<String> allBut(String... nodes) {
    return swarm.nodes().stream().filter(node -> !List.of(nodes).contains(node)).toList();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
