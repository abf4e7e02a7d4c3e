package dev.starling.testkit.locks;

import static dev.starling.testkit.Internals.worldOf;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.swarm.NamedLock;
import dev.starling.testkit.VirtualSwarm;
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
 * UpdateChecker} and {@link OrderBook} watch. Each leaves a healthy majority with the data, so the
 * work must go on while it lasts.
 */
final class UpdateScenario {
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final int STEPS_OF_A_LEASE = 25;
  private static final String LEAF = "leaf";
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
    BACKLOG_AND_PROMOTION,
    /** A holder of the orders is cut off, and returns within its lease. */
    CUT_WITHIN_LEASE,
    /** Meanwhile its lock is freed by force. */
    FORCE,
    /** It goes on after its maximum. */
    OVERRUN,
    /** A node is cut off while the clocks of another one and of the leaf are wrong. */
    CUT_BESIDE_WRONG_CLOCKS,
    /** The thread of all programs learns that it has lost a lock, and does not unlock. */
    ABANDONED_LOCK
  }

  final UpdateChecker checker = new UpdateChecker();
  final OrderBook book;
  private final Map<String, OrderProgram> clerks = new TreeMap<>();
  private final SplittableRandom random;
  private final VirtualSwarm swarm;
  private final Map<String, UpdateProgram> programs = new TreeMap<>();
  private final List<String> history = new ArrayList<>();

  private @Nullable String wrongClock;

  UpdateScenario(long seed) {
    random = new SplittableRandom(seed);
    int voters = random.nextInt(5) == 0 ? 5 : 3;
    swarm = new VirtualSwarm(seed, true, Quorum.majorityOf(voters));
    worldOf(swarm).setLease(LEASE);
    for (int i = voters + random.nextInt(2); i > 0; i--) {
      swarm.add("n" + i);
    }
    if (random.nextInt(3) == 0) {
      swarm.add(LEAF);
      swarm.configure(LEAF, builder -> builder.leaf(true));
    }
    book = new OrderBook(swarm::elapsed, LEASE);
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
      book.judge(clerk("n1")::hasHolderWon);
    } catch (AssertionError e) {
      throw new AssertionError(
          e.getMessage() + " at " + swarm.elapsed() + " after " + history + problems(), e);
    } finally {
      clerks.keySet().forEach(swarm::kill);
    }
  }

  private List<String> problems() {
    return programs.keySet().stream()
        .flatMap(node ->
            swarm.node(node).problems().stream().map(problem -> node + ": " + problem.text()))
        .toList();
  }

  private void start(String node) {
    swarm.start(node);
    clerks.put(node, new OrderProgram(node, swarm.node(node), random.split(), book));
    if (!node.equals(LEAF)) {
      programs.put(node, new UpdateProgram(node, swarm.node(node), random.split(), checker));
    }
  }

  private void forget(String node) {
    programs.remove(node);
    clerks.remove(node);
  }

  private OrderProgram clerk(String node) {
    return Objects.requireNonNull(clerks.get(node));
  }

  private void strike(Trouble trouble) {
    String commander = awaitHolder("job", 5);
    String holder = awaitHolder(any(BUSY), 5);
    String follower = any(allBut(commander, LEAF));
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
        forget(holder);
      }
      case STAR -> cut(follower, allBut(follower, commander));
      case SLOW_NODE -> worldOf(swarm).slowDown(holder, Duration.ofMillis(random.nextInt(50, 400)));
      case BACKLOG -> overload(follower, commander);
      case BACKLOG_AND_RESTART -> {
        overload(follower, commander);
        restart(any(allBut(follower, commander, LEAF)));
      }
      case BACKLOG_AND_PROMOTION -> {
        overload(follower, commander);
        var unused = swarm.node(commander).topology().promote(follower, Role.COMMANDER);
      }
      case CUT_WITHIN_LEASE -> cutKeeper(any(allBut()));
      case FORCE -> {
        SequentialMap.Holder gone = cutKeeper(any(allBut(commander)));
        gone.forced = true;
        var unused = swarm.node(commander).lock(OrderProgram.LOCK).forceRelease(gone.token);
      }
      case OVERRUN -> clerk(any(allBut())).keepNext(LEASE);
      case CUT_BESIDE_WRONG_CLOCKS -> cutBesideWrongClocks(holder);
      case ABANDONED_LOCK -> abandonLock(follower);
    }
  }

  private SequentialMap.Holder cutKeeper(String node) {
    clerk(node).keepNext(Duration.ofHours(1));
    await(() -> clerk(node).keeper() != null, 20, node + " does not get the orders");
    cut(node, allBut(node));
    return Objects.requireNonNull(clerk(node).keeper());
  }

  private void cutBesideWrongClocks(String holder) {
    if (wrongClock == null) {
      wrongClock = holder;
      stepClock(holder, 30);
    }
    if (clerks.containsKey(LEAF)) {
      stepClock(LEAF, any(List.of(45, -30, 3_600)));
    }
    work(2);
    String node = any(allBut(wrongClock, LEAF));
    cut(node, allBut(node));
  }

  private void stepClock(String node, int seconds) {
    book.wrongClocks.add(node);
    swarm.stepClock(node, Duration.ofSeconds(seconds));
  }

  private void abandonLock(String node) {
    NamedLock lock = swarm.node(node).lock("abandoned" + history.size()).atMost(LEASE.dividedBy(4));
    assertTrue(lock.asLock().tryLock());
    swarm.advance(LEASE.dividedBy(4));
    assertFalse(lock.leaseOfThread().orElseThrow().isCurrent());
  }

  private void cut(String node, List<String> from) {
    from.forEach(other -> swarm.cut(node, other));
  }

  /** Only one clock is wrong, so that the median is right. */
  private void cutWithWrongClock(String holder) {
    if (wrongClock == null) {
      wrongClock = holder;
      stepClock(holder, any(List.of(30, 30, -30, 3_600)));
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
    forget(node);
    swarm.link(node).rate(any(List.of(2_000_000L, 20_000_000L)));
    work(1);
    start(node);
  }

  private void heal() {
    swarm.healAll();
    clerks.values().forEach(OrderProgram::letGo);
    for (String node : swarm.nodes()) {
      swarm.link(node).rate(FAST);
      if (!clerks.containsKey(node)) {
        start(node);
      }
      worldOf(swarm).slowDown(node, Duration.ZERO);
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
    programs.forEach((node, program) -> {
      if (runs(node)) {
        program.step();
      }
    });
    clerks.keySet().stream().filter(this::runs).forEach(node -> clerk(node).step());
  }

  private boolean runs(String node) {
    return !worldOf(swarm).requireProcess(node).isPaused();
  }

  private List<String> allBut(String... nodes) {
    return swarm.nodes().stream().filter(node -> !List.of(nodes).contains(node)).toList();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
