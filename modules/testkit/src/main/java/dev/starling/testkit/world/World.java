package dev.starling.testkit.world;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.Vote;
import dev.starling.core.port.LeasePort;
import dev.starling.core.port.StateJournal;
import dev.starling.core.slice.Slices;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.view.ViewConfig;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.disk.StoredSwarm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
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
import org.jspecify.annotations.Nullable;

/**
 * Several simulated processes on one virtual clock. Each node receives the gossip heartbeats of the
 * nodes that can reach it, or knows all nodes from the start.
 *
 * <p>{@link Observer}s check every process. {@link #advance} throws the {@link AssertionError} of a
 * violated rule.
 */
public final class World {
  private static final long SECOND_NANOS = 1_000_000_000;

  private record Leaf(HealthConfig health, OverlayConfig overlay, List<String> bases) {}

  final NodeSetups setups = new NodeSetups(this);
  private final WorldSettings settings;
  private final SplittableRandom random;
  private final Trace trace;
  private final EventQueue eventQueue = new EventQueue();
  private final Network network;
  private final Heartbeats heartbeats;
  private final Map<String, HostSchedule> hostSchedules = new HashMap<>();
  private long turnNanos = 1;
  private final Map<String, @Nullable SimulatedProcess> processes = new TreeMap<>();
  private final Map<String, String> twins = new TreeMap<>();
  private final Set<String> hidden = new TreeSet<>();
  private final Map<String, HostClock> clocks = new HashMap<>();
  private final Map<String, Role> roles = new HashMap<>();
  private final Map<String, Leaf> leaves = new HashMap<>();
  private final Disks disks;
  private final Set<List<String>> rejected = new HashSet<>();
  private final Set<String> left = new HashSet<>();
  private final Set<Long> alive = new HashSet<>();
  private final Map<String, Long> diedNanos = new HashMap<>();
  private Rights rights = Rights.ALL;
  private Function<String, ViewConfig> views = node -> ViewConfig.DEFAULT;
  private Tampering tampering = new Tampering() {};
  private Collection<String> staticHosts = processes.keySet();
  private HealthConfig health = HealthConfig.DEFAULT;
  private @Nullable Duration lease;
  private @Nullable Function<SimulatedProcess, LeasePort> leases;
  private boolean joinOnly;
  private boolean pacing = true;
  private Slices slices = Slices.DEFAULT;
  private String swarmName = "";
  private TopologyConfig topology;
  private long creations;
  private long interruptions;
  private long skippedMillis;

  /** Creates a world without nodes. */
  public World(WorldSettings settings) {
    this.settings = settings;
    this.topology = settings.topology();
    this.random = new SplittableRandom(settings.seed());
    this.trace = new Trace(settings.printed());
    this.disks = new Disks(this, settings, random);
    this.network = new Network(this, random.split());
    this.heartbeats = new Heartbeats(this, random);
    eventQueue.after(SECOND_NANOS, this::inspectEachSecond);
  }

  /**
   * Lets each node collect its frames and timers, and handle them once in each period. Nodes also
   * share the objects of equal messages. This speeds up the simulation of a large swarm. Call it
   * before any node starts.
   */
  public void collectInputs(Duration period) {
    turnNanos = period.toNanos();
    network.codec.shareMessages();
  }

  /**
   * Adds to the settings of a node from its next start on. Of the settings of this world, it then
   * takes only the quorum, role, pacing, rights, and whether it is hidden.
   */
  public void configure(String node, Consumer<SwarmBuilder> change) {
    setups.add(node, change);
  }

  /**
   * Drops all dials to a node. Those from a node with NAT and the same host name reach the dialer's
   * own host.
   */
  public void nat(String node) {
    network.routers.set(node, Routers.Verdict.DROPPED);
  }

  /** Refuses all dials to a node. */
  public void firewall(String node) {
    network.routers.set(node, Routers.Verdict.REJECTED);
  }

  /** Sets whether the links of nodes that start from now on have a window. */
  public void setPacing(boolean pacing) {
    this.pacing = pacing;
  }

  /** Sets the size of steps for the nodes that start from now on. */
  public void setSlices(Slices slices) {
    this.slices = slices;
  }

  Slices slices() {
    return slices;
  }

  boolean pacing() {
    return pacing;
  }

  HostSchedule scheduleOf(String node) {
    return hostSchedules.computeIfAbsent(node, host -> HostSchedule.of(host, turnNanos));
  }

  public EventQueue eventQueue() {
    return eventQueue;
  }

  Network network() {
    return network;
  }

  public Regions regions() {
    return network.regions;
  }

  public Bottlenecks bottlenecks() {
    return network.bottlenecks;
  }

  public Trace trace() {
    return trace;
  }

  OverlayConfig overlayConfig(String host) {
    Leaf leaf = leaves.get(host);
    return leaf == null ? settings.overlay() : leaf.overlay();
  }

  /** Makes a node a leaf from its next start on. Without bases, it discovers as all nodes do. */
  public void setLeaf(String host, HealthConfig health, OverlayConfig overlay, String... bases) {
    leaves.put(host, new Leaf(health, overlay, List.of(bases)));
  }

  boolean isLeaf(String host) {
    return leaves.containsKey(host);
  }

  CommsConfig commsConfig() {
    return settings.comms();
  }

  TopologyConfig topologyConfig(String node) {
    return topology.withRole(roles.getOrDefault(node, Role.AUTO));
  }

  /** Sets the role with which the node starts from its next start on. */
  public void setRole(String node, Role role) {
    roles.put(node, role);
  }

  TopologyConfig topologyConfig(SimulatedProcess process) {
    return new TopologyConfig(
        topology.quorum(),
        topologyConfig(process.host).role(),
        topology.discoveryGrace(),
        topology.claimTimeout(),
        setups.choseQuorum,
        lease,
        joinOnly,
        /* discovers= */ true,
        leases == null ? null : leases.apply(process));
  }

  /** Sets the lease of processes that start from now on. */
  public void setLease(Duration length) {
    lease = length;
  }

  /** Sets where processes that start from now on keep the commander's lease; null for voters. */
  public void setLeases(@Nullable Function<SimulatedProcess, LeasePort> ports) {
    leases = ports;
  }

  /** Sets whether processes that start from now on refuse to found a swarm. */
  public void setJoinOnly(boolean only) {
    joinOnly = only;
  }

  /** Lets the quorum of the settings count as a default, under which locks are refused. */
  public void leaveQuorumUnchosen() {
    setups.choseQuorum = false;
  }

  /** Sets the quorum of processes that start from now on. */
  public void setQuorum(Quorum quorum) {
    topology = topology.withQuorum(quorum);
    setups.choseQuorum = true;
  }

  String swarmName() {
    return swarmName;
  }

  /** Sets the swarm name of processes that start from now on; empty for none. */
  public void setSwarmName(String name) {
    swarmName = name;
  }

  ViewConfig viewConfig(String node) {
    return views.apply(node);
  }

  /** Sets the configuration of partial views by node name, for processes that start from now on. */
  public void setViews(Function<String, ViewConfig> byNode) {
    views = byNode;
  }

  /** Sets the static hosts of processes that start from now on. The default is all nodes. */
  public void setStaticHosts(Collection<String> nodes) {
    staticHosts = nodes;
  }

  HealthConfig healthConfig(String host) {
    Leaf leaf = leaves.get(host);
    return leaf == null ? health : leaf.health();
  }

  /** Limits the list of members of processes that start from now on. */
  public void setMaxMembers(int most) {
    health =
        new HealthConfig(
            health.pingInterval(),
            health.suspectAfter(),
            health.downAfter(),
            health.forgetAfter(),
            most);
  }

  /** Sets how long processes that start from now on list a node that is down. */
  public void setForgetAfter(Duration time) {
    health =
        new HealthConfig(
            health.pingInterval(),
            health.suspectAfter(),
            health.downAfter(),
            time,
            health.maxMembers());
  }

  Rights rights() {
    return rights;
  }

  /** Sets the rights of all nodes, for every process that starts from now on. */
  public void setRights(Rights all) {
    rights = all;
  }

  /** Gives the bug to every process that starts from now on. */
  public void plant(Tampering bug) {
    tampering = bug;
  }

  Tampering tampering() {
    return tampering;
  }

  List<Observer> createObservers(SimulatedProcess process) {
    List<Observer> observers = new ArrayList<>();
    settings.observers().forEach(make -> observers.add(make.apply(process)));
    return List.copyOf(observers);
  }

  /** Returns the virtual time in nanoseconds, starting at 0. */
  public long nowNanos() {
    return eventQueue.nowNanos();
  }

  /** Returns the names of all added nodes, running or not, in ascending order. */
  public Set<String> nodes() {
    return processes.keySet();
  }

  /** Returns the process of a node, which may be suspended; null if none runs. */
  public @Nullable SimulatedProcess process(String node) {
    return processes.get(node);
  }

  /** Returns the process of a node that must run. */
  public SimulatedProcess requireProcess(String node) {
    return Objects.requireNonNull(processes.get(node), () -> node + " does not run");
  }

  /** Returns when a process of that node last ran: now if one runs, 0 if none ever did. */
  public long lastAliveNanos(String node) {
    return processes.get(node) != null ? nowNanos() : diedNanos.getOrDefault(node, 0L);
  }

  /** Returns whether any process of that node was shut down cleanly. */
  public boolean hasLeft(String node) {
    return left.contains(node);
  }

  /**
   * Returns whether {@link #reject} or {@link #refuse} has ever stood between a host and a node.
   */
  public boolean hasRejected(String host, String node) {
    return rejected.contains(List.of(host, node));
  }

  /** Returns the hosts that have run a node. There are several if it has had a twin. */
  public List<String> hostsOf(String node) {
    return processes.keySet().stream().filter(host -> nodeOn(host).equals(node)).toList();
  }

  /** Returns how often a process was suspended or has ended. */
  public long interruptions() {
    return interruptions;
  }

  public boolean isAlive(long creation) {
    return alive.contains(creation);
  }

  /** Adds nodes without starting them. */
  public void add(String... names) {
    for (String name : names) {
      processes.putIfAbsent(name, null);
    }
  }

  /**
   * Adds a second host whose process has the name of {@code node}. All other methods take {@code
   * host} as its name. A dial reaches whichever of them the network allows, the original first.
   */
  public void addTwin(String host, String node) {
    twins.put(host, node);
    add(host);
  }

  /** Returns the node name of the processes of a host. */
  public String nodeOn(String host) {
    return twins.getOrDefault(host, host);
  }

  /** Returns the host that a dial from {@code from} to a node name arrives at. */
  String resolve(String from, String node) {
    if (twins.isEmpty() || (processes.get(node) != null && !network.wire(from, node).isCut())) {
      return node;
    }
    return twins.keySet().stream()
        .filter(host -> node.equals(twins.get(host)) && processes.get(host) != null)
        .filter(host -> !network.wire(from, host).isCut())
        .findFirst()
        .orElse(node);
  }

  /** Makes the node hidden in the sense of the Erlang distribution, from its next start on. */
  public void hide(String node) {
    hidden.add(node);
  }

  boolean isHidden(String node) {
    return hidden.contains(node);
  }

  public HostClock clockOf(String node) {
    return clocks.computeIfAbsent(node, name -> new HostClock(eventQueue, () -> skippedMillis));
  }

  /**
   * Moves all wall clocks forward without simulating the time between. To a running process this
   * looks as if its machine had been in a standby that the system does not report.
   */
  public void skip(Duration calendarTime) {
    log("skip", calendarTime.toString());
    skippedMillis += calendarTime.toMillis();
  }

  /** Returns the disks of all nodes. */
  public Disks disks() {
    return disks;
  }

  /** Starts those of the nodes that do not run, with the state on their disks if they have any. */
  public void start(String... names) {
    for (String name : names) {
      if (processes.get(name) == null) {
        log("start", name);
        startProcess(name, StateJournal.Image.EMPTY);
      }
    }
  }

  /** Starts a node with the copy that {@link Disks#save} made. Has no effect on a running node. */
  public void startFromSavedDisk(String node) {
    if (processes.get(node) == null) {
      StateJournal.Image image = disks.restore(node);
      log("start", node + " with an old disk");
      startProcess(node, image);
    }
  }

  private void startProcess(String name, StateJournal.Image image) {
    NodeSetup setup = setups.forStart(name);
    network.setPower(name, true);
    Disks.Content disk;
    try {
      disk =
          disks.open(
              name,
              image,
              setup == null
                  ? new StoredSwarm(swarmName, "", isLeaf(name))
                  : setup.settings().storedSwarm());
    } catch (IOException e) {
      // A supervisor would restart the process until the disk works again.
      log("cannot start", name + ": " + e.getMessage());
      eventQueue.after(SECOND_NANOS, () -> start(name));
      return;
    }
    long creation = ++creations;
    SimulatedProcess process =
        new SimulatedProcess(
            this, name, setup, creation, disk.kept(), disk.journal(), random.split());
    processes.put(name, process);
    alive.add(creation);
    process.input(
        CoreInput.TIMER,
        (core, now) ->
            core.handle(
                tampering.startOf(now),
                (self, then) -> {
                  self.topology().handleDiscoveryStarted(then);
                  self.advance(then);
                }));
    Leaf leaf = leaves.get(name);
    if (setup != null) {
      process.input(
          CoreInput.of(CoreInput.Kind.WRITE, name),
          (core, now) -> setup.begin(process.node(), core, now));
      if (setup.completesMesh()) {
        new MeshQueries(process, random.split()).start();
      }
    }
    if (setup != null && setup.hasStrategy()) {
      setup.seeds().forEach(process::discoverStatic);
      if (setup.gossips()) {
        heartbeats.sendFrom(process);
      }
    } else if (leaf != null && !leaf.bases().isEmpty()) {
      leaf.bases().forEach(process::discoverStatic);
    } else if (settings.staticHosts()) {
      staticHosts.forEach(process::discoverStatic);
    } else {
      heartbeats.sendFrom(process);
    }
  }

  /**
   * Starts a {@linkplain #addTwin twin} on a new host with a copy of the state of a running
   * process, as on a cloned machine. Only for worlds without disks.
   */
  public void startClone(String host, String original) {
    SwarmCore core = requireProcess(original).core;
    addTwin(host, nodeOn(original));
    log("start", host + " as a clone of " + original);
    startProcess(
        host,
        new StateJournal.Image(core.incarnation(), Vote.NONE, core.overlay().snapshot().store()));
  }

  public void stop(String node) {
    SimulatedProcess process = processes.get(node);
    if (process != null) {
      log("stop", node);
      interruptions++;
      process.pause();
    }
  }

  public void resume(String node) {
    SimulatedProcess process = processes.get(node);
    if (process != null) {
      log("resume", node);
      process.resume();
    }
  }

  /**
   * Delays the handling of each input by a random time of at most {@code most}; zero ends the
   * delays.
   */
  public void slowDown(String node, Duration most) {
    SimulatedProcess process = processes.get(node);
    if (process != null) {
      log("slow", node + " by " + most);
      process.slowDown(most.toNanos());
    }
  }

  /** Kills a process. Data that it passed to the operating system still reaches the disk. */
  public void kill(String node) {
    SimulatedProcess process = processes.put(node, null);
    if (process != null) {
      log("kill", node);
      alive.remove(process.creation);
      diedNanos.put(node, nowNanos());
      interruptions++;
      process.die();
      network.closeConnectionsOf(process);
      disks.kill(node);
    }
  }

  /** Kills a process and cuts the power of its host: data that was not synced may be lost. */
  public void cutPower(String node) {
    kill(node);
    disks.cutPower(node);
  }

  /** Same as {@link #cutPower}, but the host also falls silent until the node starts again. */
  public void switchOff(String node) {
    network.setPower(node, false);
    cutPower(node);
  }

  /** Shuts a node down cleanly. Has no effect on a suspended process. */
  public void leave(String node) {
    SimulatedProcess process = processes.get(node);
    if (process != null && !process.isPaused()) {
      log("leave", node);
      left.add(node);
      process.leave();
      kill(node);
    }
  }

  public void cut(String a, String b) {
    cutOneWay(a, b);
    cutOneWay(b, a);
  }

  public void cutOneWay(String from, String to) {
    log("cut", from + " to " + to);
    network.cut(from, to);
  }

  /** Returns whether at least one direction between two hosts is cut. */
  public boolean isCut(String a, String b) {
    return network.isCut(a, b) || network.isCut(b, a);
  }

  /** Cuts a link with a firewall that resets the connection, and refuses new ones. */
  public void reject(String a, String b) {
    reset(a, b);
    cut(a, b);
    rejected.addAll(List.of(List.of(a, nodeOn(b)), List.of(b, nodeOn(a))));
    network.wire(a, b).reject();
    network.wire(b, a).reject();
  }

  /**
   * Cuts a link with a firewall in front of {@code target}, which looks dead from {@code from}. The
   * target itself hears only silence, and so goes on.
   */
  public void refuse(String from, String target) {
    cut(from, target);
    rejected.add(List.of(from, nodeOn(target)));
    network.wire(from, target).reject();
    halfClose(from, target);
  }

  public void heal(String a, String b) {
    log("heal", a + " and " + b);
    network.wire(a, b).heal();
    network.wire(b, a).heal();
  }

  /** Sets the maximum random delay of frames between two hosts. */
  public void setLatency(String a, String b, Duration most) {
    network.wire(a, b).setMaxDelay(most.toNanos());
    network.wire(b, a).setMaxDelay(most.toNanos());
  }

  /**
   * Delays everything that {@code from} sends to {@code to} on the current connection until the
   * duration is over.
   */
  public void stall(String from, String to, Duration duration) {
    if (network.stall(from, to, duration)) {
      log("stall", from + " to " + to + " for " + duration);
    }
  }

  /** Resets the socket between two nodes. Their connection resumes if they meet again in time. */
  public void interrupt(String a, String b) {
    if (network.interrupt(a, b)) {
      log("interrupt", a + " and " + b);
    }
  }

  /** Ends the connection between two nodes for good. Data in transit is lost. */
  public void reset(String a, String b) {
    if (network.reset(a, b)) {
      log("reset", a + " and " + b);
    }
  }

  /** Closes one end of a connection. The other end notices only when it sends. */
  public void halfClose(String end, String other) {
    if (network.halfClose(end, other)) {
      log("half-close", end + " of " + other);
    }
  }

  /** Sets the loss, duplication and delay of heartbeats. */
  public void setDatagrams(Datagrams datagrams) {
    log("datagrams", datagrams.toString());
    heartbeats.setDatagrams(datagrams);
  }

  /**
   * Ends all faults of links and disks, resumes and speeds up all processes, and starts those that
   * do not run. Wall clocks stay as they are.
   */
  public void healAll() {
    for (String a : processes.keySet()) {
      for (String b : processes.keySet()) {
        if (a.compareTo(b) < 0) {
          heal(a, b);
        }
      }
    }
    network.resumeAll();
    disks.healAll();
    setDatagrams(Datagrams.GOOD);
    for (String node : processes.keySet()) {
      resume(node);
      SimulatedProcess process = processes.get(node);
      if (process != null && process.maxDelayNanos() > 0) {
        slowDown(node, Duration.ZERO);
      }
    }
    start(processes.keySet().toArray(String[]::new));
  }

  public void advance(Duration duration) {
    eventQueue.runUntil(eventQueue.nowNanos() + duration.toNanos());
  }

  /**
   * Advances time until a condition holds, checking it every 100 ms; returns false if it does not
   * hold in time.
   */
  public boolean advanceUntil(BooleanSupplier condition, Duration atMost) {
    long endNanos = eventQueue.nowNanos() + atMost.toNanos();
    while (!condition.getAsBoolean() && eventQueue.nowNanos() < endNanos) {
      advance(Duration.ofMillis(100));
    }
    return condition.getAsBoolean();
  }

  /** Returns what one node knows about another; empty if it does not know it. */
  public Optional<NodeHealth> health(String observer, String node) {
    SimulatedProcess process = processes.get(observer);
    return process == null
        ? Optional.empty()
        : Optional.ofNullable(process.core.monitor().members().health(process.now(), node));
  }

  /** Returns whether all nodes run and no write waits for a disk. */
  public boolean isEverythingStored() {
    return processes.values().stream()
        .allMatch(process -> process != null && process.isEverythingStored());
  }

  /**
   * Returns whether every node sees all others as healthy, with their current incarnation, and has
   * all connections that it needs.
   */
  public boolean isFullyConnected() {
    return MemberEntries.outdated(this).findAny().isEmpty();
  }

  /** Describes each pair of nodes that prevents {@link #isFullyConnected} from being true. */
  public List<String> missingLinks() {
    return MemberEntries.outdated(this).toList();
  }

  /** Returns the number of messages that all nodes have sent. */
  public long messages() {
    return network.messages();
  }

  /** Returns the total size of these messages, without framing and TCP. */
  public long bytes() {
    return network.bytes();
  }

  private void inspectEachSecond() {
    for (SimulatedProcess process : processes.values()) {
      if (process != null && !process.isPaused()) {
        process.inspect();
      }
    }
    eventQueue.after(SECOND_NANOS, this::inspectEachSecond);
  }

  void log(String what, String whom) {
    trace.log(nowNanos(), "--- " + what + " " + whom);
  }
}
