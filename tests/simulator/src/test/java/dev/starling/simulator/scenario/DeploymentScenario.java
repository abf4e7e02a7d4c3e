package dev.starling.simulator.scenario;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Voters;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.port.Now;
import dev.starling.core.topology.Mandate;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.topology.VoterAdmin;
import dev.starling.simulator.check.TermChecker;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.LeaseServer;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.Shutdown;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A random history of deployments and faults under an {@link Orchestrator}, with voters or with a
 * lease store, with or without disks. {@link TermChecker} watches throughout. After each step the
 * swarm must have a commander again. An operator resets the voters only after steps that may
 * destroy a majority, and only if every instance reports that.
 */
public final class DeploymentScenario {
  private static final int STEPS = 6;
  private static final int MAX_INSTANCES = 6;
  private static final Duration SETTLED_WITHIN = Duration.ofMinutes(3);

  /** The longest pause of the job in a step without faults. */
  private static final Duration HANDOVER = Duration.ofMillis(250);

  /** What the instances do besides the job of the commander. */
  interface Service {
    /** A process starts. */
    default Observer start(SimulatedProcess process) {
      return new Observer() {};
    }

    /** A step without faults begins or ends. */
    default void setFaultless(boolean faultless) {}

    /** What only the voters or the lease store knew may be lost now. */
    default void forgetState() {}

    /** A process that leaves ends the tasks that it runs as the commander. */
    default void endTasks(SimulatedProcess process) {}

    /** Returns whether disks must keep shared data, and not only votes and locks. */
    default boolean writesData() {
      return false;
    }

    default boolean stepsClocks() {
      return false;
    }

    /** Returns whether the service causes faults itself, so that no step is without them. */
    default boolean addsFaults() {
      return false;
    }
  }

  private final int steps;
  private final Service service;
  private final SplittableRandom random;
  private final TermChecker checker = new TermChecker();
  private final World world;
  private final Orchestrator orchestrator;
  private final @Nullable LeaseServer leases;
  private final boolean disks;
  private final boolean listsOnlyReady;
  private int voters;
  private Duration longestHandover = Duration.ZERO;
  private int resets;

  /** Creates a scenario; {@link #run} starts it. */
  public DeploymentScenario(long seed, boolean printed) {
    this(seed, printed, STEPS, new Service() {});
  }

  DeploymentScenario(long seed, boolean printed, int steps, Service service) {
    this.steps = steps;
    this.service = service;
    random = new SplittableRandom(seed);
    boolean stored = random.nextInt(5) == 0;
    voters = stored ? 1 : 3 + random.nextInt(3) * random.nextInt(2);
    disks = random.nextBoolean();
    world =
        new World(
            new WorldSettings(
                seed,
                true,
                printed,
                OverlayConfig.DEFAULT,
                TopologyConfig.DEFAULT.withQuorum(stored ? Quorum.ONE : Quorum.majorityOf(voters)),
                disks && !service.writesData(),
                disks && service.writesData(),
                List.of(HealthChecker::new, service::start, checker::observe)));
    leases = stored ? new LeaseServer(world, seed) : null;
    world.setLeases(leases);
    SplittableRandom names = random.split();
    listsOnlyReady = random.nextInt(3) == 0;
    orchestrator = new Orchestrator(world, names, listsOnlyReady, this::endTasks);
    changeLease();
  }

  private void endTasks(SimulatedProcess process) {
    checker.tasksEnded(process);
    service.endTasks(process);
  }

  public World world() {
    return world;
  }

  Orchestrator orchestrator() {
    return orchestrator;
  }

  boolean hasDisks() {
    return disks;
  }

  boolean hasLeaseStore() {
    return leases != null;
  }

  /** Returns the number of terms. */
  public long terms() {
    return checker.terms();
  }

  /** Returns how often an operator had to reset the voters. */
  public int resets() {
    return resets;
  }

  /** Returns the longest pause of the job in the steps without faults. */
  public Duration longestHandover() {
    return longestHandover;
  }

  /**
   * Runs the scenario.
   *
   * @throws AssertionError if two nodes command, a token does not rise, or the swarm is stuck
   */
  public void run() {
    startInstances(Math.min(MAX_INSTANCES, voters + random.nextInt(3)));
    settle();
    for (int step = 0; step < steps; step++) {
      switch (random.nextInt(12)) {
        case 0 -> withoutFault(this::surge);
        case 1 -> withoutFault(this::rollingRestart);
        case 2 -> withoutFault(this::blueGreen);
        case 3 -> withoutFault(this::scale);
        case 4 -> withoutFault(this::evict);
        case 5 -> crashMinority();
        case 6 -> replaceZone(tolerated());
        case 7 -> replaceZone(random.nextInt(orchestrator.instances().size()));
        case 8 -> pauseCommander();
        case 9 -> restartAll();
        case 10 -> disturbHandover();
        default -> disturbLinks();
      }
      settle();
    }
    if (leases == null) {
      refuseLeaders();
      settle();
    }
  }

  // Steps without faults.

  private void withoutFault(Runnable step) {
    if (service.addsFaults()) {
      step.run();
      return;
    }
    checker.takeLongestGap();
    service.setFaultless(true);
    step.run();
    settle();
    service.setFaultless(false);
    Duration gap = checker.takeLongestGap();
    longestHandover = Collections.max(List.of(longestHandover, gap));
    if (gap.compareTo(HANDOVER) > 0) {
      throw new AssertionError("the job has paused for " + gap + ": " + orchestrator.describe());
    }
  }

  private void surge() {
    changeLease();
    for (String old : shuffled()) {
      orchestrator.awaitReady(startInstances(1));
      stop(List.of(old));
    }
  }

  private void rollingRestart() {
    // The seat of an instance with a disk waits for it, so two voters cannot spare one.
    ensureInstances(3);
    changeLease();
    for (String host : shuffled()) {
      stop(List.of(host));
      world.advance(millis(3_000));
      orchestrator.awaitReady(List.of(orchestrator.restart(host)));
    }
  }

  private void blueGreen() {
    List<String> blue = shuffled();
    changeLease();
    orchestrator.awaitReady(startInstances(1 + random.nextInt(blue.size())));
    stop(blue);
  }

  private void scale() {
    int wanted = 1 + random.nextInt(MAX_INSTANCES);
    if (leases == null && random.nextBoolean()) {
      voters = 1 + random.nextInt(5);
      admin(shuffled().get(0), (admin, now) -> admin.resize(now, voters, this::require));
    }
    List<String> all = shuffled();
    stop(all.subList(Math.min(wanted, all.size()), all.size()));
    ensureInstances(wanted);
  }

  private void evict() {
    List<String> all = shuffled();
    List<String> evicted = all.subList(0, random.nextInt(all.size()));
    stop(evicted);
    startInstances(evicted.size());
  }

  private void stop(List<String> hosts) {
    List<String> missed = orchestrator.stop(hosts);
    if (!missed.isEmpty() && !service.addsFaults()) {
      throw new AssertionError(hosts + " missed " + missed + ": " + orchestrator.describe());
    }
  }

  // Steps with faults.

  private void crashMinority() {
    List<String> crashed = commanderFirst().subList(0, tolerated());
    crashed.forEach(orchestrator::kill);
    world.advance(millis(8_000));
    for (String host : crashed) {
      orchestrator.restart(host);
    }
  }

  /** Cuts instances off, and starts replacements beside the others, some under the same names. */
  private void replaceZone(int size) {
    boolean tolerable = size <= tolerated();
    List<String> zone = commanderFirst().subList(0, size);
    orchestrator.abandon(zone, random.nextBoolean());
    setCutOffFromLeases(zone, random.nextBoolean());
    world.advance(millis(random.nextBoolean() ? 300 : 8_000));
    boolean twins = random.nextBoolean();
    // Instances without a majority are not listed, and are still connected to the earlier holders
    // of these names. The replacements would be a partition that contains only new nodes.
    world.setJoinOnly(twins && listsOnlyReady && !tolerable && leases == null);
    for (String host : zone) {
      if (twins) {
        orchestrator.startAs(world.nodeOn(host));
      } else {
        orchestrator.start();
      }
    }
    world.setJoinOnly(false);
    world.advance(Duration.ofSeconds(20).plus(millis(30_000)));
    if (twins || random.nextBoolean()) {
      orchestrator.destroyAbandoned();
      if (!tolerable) {
        resetIfNeeded();
      }
    } else {
      orchestrator.takeBack();
      setCutOffFromLeases(zone, false);
      settle();
      orchestrator.stop(zone);
    }
  }

  private void pauseCommander() {
    String host = commanderFirst().get(0);
    world.stop(host);
    world.advance(millis(12_000));
    world.resume(host);
  }

  /** Ends all instances, and starts them again. Without disks they found a new swarm. */
  private void restartAll() {
    List<String> all = shuffled();
    if (random.nextBoolean()) {
      orchestrator.stop(all);
    } else {
      all.forEach(orchestrator::kill);
    }
    if (!disks && leases == null) {
      forgetState();
    }
    world.advance(millis(3_000));
    boolean inOrder = random.nextBoolean();
    for (String host : all) {
      orchestrator.restart(host);
      world.advance(millis(inOrder ? 10_000 : 100));
    }
    if (!disks) {
      startInstances(Math.max(0, Math.min(3, MAX_INSTANCES - all.size())));
    }
  }

  /** Kills or cuts off an instance in the milliseconds in which others hand over. */
  private void disturbHandover() {
    orchestrator.awaitReady(startInstances(random.nextInt(3)));
    List<String> all = shuffled();
    if (all.size() < 3) {
      return;
    }
    List<Shutdown> shutdowns = new ArrayList<>();
    all.subList(0, 1 + random.nextInt(all.size() - 2))
        .forEach(host -> shutdowns.add(orchestrator.terminate(host)));
    world.advance(Duration.ofNanos(random.nextLong(60_000_000)));
    List<String> running = all.stream().filter(host -> world.process(host) != null).toList();
    SimulatedProcess commander = checker.commander();
    String victim =
        commander != null && random.nextBoolean()
            ? commander.host()
            : running.get(random.nextInt(running.size()));
    if (random.nextBoolean()) {
      orchestrator.kill(victim);
    } else {
      running.forEach(other -> world.cut(victim, other));
      running.forEach(other -> world.cut(other, victim));
      world.advance(millis(15_000));
      running.forEach(other -> world.heal(victim, other));
    }
    orchestrator.await(shutdowns);
    world.advance(Duration.ofSeconds(1));
    resetIfNeeded();
  }

  /** Cuts and heals random links and pauses instances while the voters change. */
  private void disturbLinks() {
    List<String> all = orchestrator.instances();
    for (int round = 0; round < 25; round++) {
      String one = all.get(random.nextInt(all.size()));
      String other = all.get(random.nextInt(all.size()));
      switch (random.nextInt(7)) {
        case 0 -> world.cutOneWay(one, other);
        case 1 -> world.reject(one, other);
        case 2 -> all.forEach(each -> world.cut(one, each));
        case 3 -> all.forEach(each -> world.heal(one, each));
        case 4 -> world.stall(one, other, millis(6_000));
        case 5 -> resizeOrDisturbStore(one);
        default -> {
          if (disks) {
            orchestrator.kill(one);
            orchestrator.restart(one);
          }
        }
      }
      world.advance(millis(random.nextBoolean() ? 20 : 3_000));
    }
    all.forEach(one -> all.forEach(other -> world.heal(one, other)));
    if (leases != null) {
      leases.setLostAnswers(0);
    }
    // Stalls and calls that time out must not reach into a step without faults.
    world.advance(Duration.ofSeconds(7));
  }

  /**
   * A firewall makes the leader look dead, while it goes on. Before its lease has ended, the others
   * restart, change their voters, pass on the command, or lose their next leader in the same way.
   */
  private void refuseLeaders() {
    ensureInstances(3);
    refuseLeader();
    for (int round = 0; round < 8; round++) {
      world.advance(millis(random.nextBoolean() ? 60 : 1_500));
      String one = shuffled().getFirst();
      switch (random.nextInt(7)) {
        case 0 -> refuseLeader();
        case 1 -> resizeOrDisturbStore(one);
        case 2 -> startInstances(orchestrator.instances().size() < MAX_INSTANCES ? 1 : 0);
        case 3 -> world.heal(one, shuffled().getFirst());
        case 4 -> world.requireProcess(one).input(CoreInput.TIMER, DeploymentScenario::yieldTerm);
        default -> {
          if (disks) {
            changeLease();
            orchestrator.kill(one);
            orchestrator.restart(one);
          }
        }
      }
    }
    world.advance(millis(25_000));
    List<String> all = orchestrator.instances();
    all.forEach(one -> all.forEach(other -> world.heal(one, other)));
    world.advance(Duration.ofSeconds(7));
  }

  /** Some instances may stay with that leader. */
  private void refuseLeader() {
    List<String> all = shuffled();
    for (String leader : all) {
      if (world.requireProcess(leader).core().topology().leads()) {
        all.stream()
            .filter(other -> !other.equals(leader) && random.nextInt(6) > 0)
            .forEach(other -> world.refuse(other, leader));
        return;
      }
    }
  }

  /** Makes a leader release its term, as it does for a promotion. */
  private static void yieldTerm(SwarmCore core, Now now) {
    Mandate mandate = core.topology().mandate(now);
    mandate.outbid(mandate.ownTerm(now) + 1);
  }

  private void resizeOrDisturbStore(String host) {
    if (leases == null) {
      int wanted = 1 + random.nextInt(5);
      admin(
          host,
          (admin, now) -> {
            if (world.requireProcess(host).core().topology().leader() != null) {
              admin.resize(now, wanted, why -> {});
            }
          });
    } else if (random.nextInt(3) == 0) {
      leases.delete();
      forgetState();
    } else {
      leases.touch();
      leases.setLostAnswers(random.nextDouble(0.3));
    }
  }

  /** Without any memory of the last term, only right clocks make the next one higher. */
  private void forgetState() {
    service.forgetState();
    if (service.stepsClocks()) {
      checker.forgetToken();
    }
  }

  // What an operator does and sees.

  private void resetIfNeeded() {
    if (!world.advanceUntil(this::isSettled, Duration.ofSeconds(80))
        && orchestrator.instances().stream().allMatch(this::reportsLostMajority)) {
      resets++;
      forgetState();
      admin(shuffled().get(0), VoterAdmin::reset);
    }
  }

  private boolean reportsLostMajority(String host) {
    return world.requireProcess(host).core().problems().all().stream()
        .anyMatch(problem -> problem.text().matches(".*(voters reset|join-only).*"));
  }

  private void admin(String host, BiConsumer<VoterAdmin, Now> request) {
    world
        .requireProcess(host)
        .input(
            CoreInput.of(CoreInput.Kind.PROMOTE, host),
            (core, now) -> request.accept(core.topology().voterAdmin(now), now));
  }

  private void require(@Nullable String failure) {
    if (failure != null && !service.addsFaults()) {
      throw new AssertionError(failure);
    }
  }

  /** Waits until all instances are ready and connected, and follow one commander. */
  void settle() {
    if (!world.advanceUntil(this::isSettled, SETTLED_WITHIN)) {
      throw new AssertionError("the swarm is stuck " + orchestrator.describe());
    }
    world.advance(millis(1_000).plusMillis(200));
  }

  private boolean isSettled() {
    SimulatedProcess commander = checker.commander();
    List<String> all = orchestrator.instances();
    if (commander == null || !all.contains(commander.host())) {
      return false;
    }
    Voters seats = commander.core().topology().voters();
    int present = seats.seats().size() - seats.missing().size();
    return present == Math.min(seats.wanted(), all.size())
        && all.stream().allMatch(host -> follows(host, commander, all));
  }

  private boolean follows(String host, SimulatedProcess commander, List<String> all) {
    SwarmCore core = world.requireProcess(host).core();
    return orchestrator.isReady(host)
        && Objects.equals(core.topology().commander(), commander.core().topology().commander())
        && all.stream()
            .allMatch(other ->
                other.equals(host) || core.monitor().members().isReachable(world.nodeOn(other)));
  }

  /** Returns how many instances may fail now. */
  int tolerated() {
    SimulatedProcess commander = checker.commander();
    int others = orchestrator.instances().size() - 1;
    if (leases != null || commander == null) {
      return leases == null ? 0 : Math.min(2, others);
    }
    Voters seats = commander.core().topology().voters();
    return Math.max(0, (seats.seats().size() - 1) / 2 - seats.missing().size());
  }

  /** Processes that start from now on have another lease. */
  private void changeLease() {
    world.setLease(Duration.ofSeconds(List.of(2, 5, 8).get(random.nextInt(3))));
  }

  void setCutOffFromLeases(List<String> hosts, boolean cutOff) {
    if (leases != null) {
      hosts.forEach(host -> leases.setCutOff(host, cutOff));
    }
  }

  void ensureInstances(int least) {
    startInstances(Math.max(0, least - orchestrator.instances().size()));
    settle();
  }

  private List<String> startInstances(int number) {
    List<String> started = new ArrayList<>();
    for (int i = 0; i < number; i++) {
      if (random.nextInt(3) == 0) {
        changeLease();
      }
      started.add(orchestrator.start());
      world.advance(millis(random.nextBoolean() ? 10 : 1_000));
    }
    return started;
  }

  private List<String> shuffled() {
    List<String> all = new ArrayList<>(orchestrator.instances());
    for (int i = all.size() - 1; i > 0; i--) {
      Collections.swap(all, i, random.nextInt(i + 1));
    }
    return all;
  }

  /** Returns the instances in random order, in most cases with the commander first. */
  List<String> commanderFirst() {
    List<String> all = shuffled();
    SimulatedProcess commander = checker.commander();
    if (commander != null && random.nextInt(4) > 0 && all.remove(commander.host())) {
      all.add(0, commander.host());
    }
    return all;
  }

  private Duration millis(int most) {
    return Duration.ofMillis(random.nextInt(most));
  }
}
