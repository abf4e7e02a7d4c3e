package dev.starling.testkit;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.LabelKind;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.SwarmException;
import dev.starling.testkit.check.HealthChecker;
import dev.starling.testkit.world.Bottlenecks;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import dev.starling.testkit.world.WorldSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A swarm in memory whose nodes, network and time are controlled by a test. Nodes discover each
 * other by gossip wherever the network allows it.
 *
 * <p>Methods that take the name of a node throw {@link IllegalArgumentException} if that node was
 * not added.
 */
public final class VirtualSwarm {
  /** Starling's own tests have this resource. Those of users keep the checks that they had. */
  private static final boolean STRICT =
      ClassLoader.getSystemResource("starling-strict-checks.txt") != null;

  private final EventHubs hubs = new EventHubs();
  private final World world;
  private boolean checksHealth = true;

  /** Creates a swarm without nodes. All random decisions depend only on {@code seed}. */
  public VirtualSwarm(long seed) {
    this(seed, false);
  }

  /**
   * Creates a swarm without nodes.
   *
   * @param staticHosts whether every node knows all names from the start instead of learning them
   *     by gossip
   */
  public VirtualSwarm(long seed, boolean staticHosts) {
    this(seed, staticHosts, TopologyConfig.DEFAULT);
    world.leaveQuorumUnchosen();
  }

  /**
   * Creates a swarm without nodes.
   *
   * @param staticHosts whether every node knows all names from the start instead of learning them
   *     by gossip
   * @param quorum the number of nodes that a commander needs
   */
  public VirtualSwarm(long seed, boolean staticHosts, Quorum quorum) {
    this(seed, staticHosts, TopologyConfig.DEFAULT.withQuorum(quorum));
  }

  private VirtualSwarm(long seed, boolean staticHosts, TopologyConfig topology) {
    world =
        new World(
            new WorldSettings(
                seed,
                staticHosts,
                false,
                OverlayConfig.DEFAULT,
                topology,
                false,
                false,
                List.of(this::healthChecker, hubs::observe)));
  }

  private Observer healthChecker(SimulatedProcess process) {
    return checksHealth ? new HealthChecker(process, STRICT) : new Observer() {};
  }

  /**
   * The tests of users are checked only with default settings, and where each node can be dialed.
   */
  private void stopCheckingHealth() {
    if (STRICT || !checksHealth) {
      return;
    }
    checksHealth = false;
    for (String node : world.nodes()) {
      SimulatedProcess process = world.process(node);
      if (process != null) {
        process.dismiss(HealthChecker.class);
      }
    }
  }

  World world() {
    return world;
  }

  /** Adds nodes without starting them. */
  public void add(String... nodes) {
    world.add(nodes);
  }

  /** Returns the names of all added nodes, running or not. */
  public Set<String> nodes() {
    return Collections.unmodifiableSet(new TreeSet<>(world.nodes()));
  }

  /** Returns the interfaces that an application on that node uses. */
  public VirtualNode node(String node) {
    return new VirtualNode(world, hubs, known(node));
  }

  /**
   * Configures a node as a real one, from its next start on. Several calls add up.
   *
   * <p>With a {@code dataDirectory}, the node has a disk in memory that outlasts its restarts; the
   * path is not used. The strategies {@code epmd} and {@code gossip} replace the discovery of this
   * swarm. Cookies, addresses, ports, {@code busyPolling} and {@code handOverOnShutdown} have no
   * effect.
   *
   * @param settings runs now and at each start, and must not call {@link SwarmBuilder#start}
   * @throws IllegalArgumentException if a real node would refuse the settings, or they cannot be
   *     simulated: TLS, another strategy, a store for leases, a listener executor, {@code
   *     Fsync.OS}, another name, or a cookie that another node would refuse
   */
  public void configure(String node, Consumer<SwarmBuilder> settings) {
    world.configure(known(node), settings);
    stopCheckingHealth();
  }

  /**
   * Puts a node behind a router with NAT: it can dial others, but dials to it time out, and no
   * gossip passes. Another such node whose name has the same host, as {@code a@192.168.8.100} and
   * {@code b@192.168.8.100}, has the same private address behind another router, and reaches its
   * own host instead.
   */
  public void nat(String node) {
    world.nat(known(node));
    stopCheckingHealth();
  }

  /** Puts a node behind a firewall: it can dial others, but dials to it are refused. */
  public void firewall(String node) {
    world.firewall(known(node));
    stopCheckingHealth();
  }

  /** Hides the node from {@code nodes()} in Erlang, from its next start on. */
  public void hide(String node) {
    world.hide(known(node));
  }

  /**
   * Starts nodes, without any earlier state unless they have a data directory. Has no effect on
   * nodes that already run. The virtual time then advances for as long as {@link
   * SwarmBuilder#start} would wait: until all but leaves know their swarm. A join-only node that
   * has not found its swarm by the end of its search goes on waiting, unready, after this call has
   * returned.
   *
   * @throws SwarmException if a node gives up; it is closed then
   */
  public void start(String... nodes) {
    List<VirtualNode> started = new ArrayList<>();
    List<SwarmException> failures = new ArrayList<>();
    for (String node : nodes) {
      try {
        if (!node(node).isAlive()) {
          world.start(node);
          started.add(node(node));
        }
      } catch (SwarmException e) {
        failures.add(e);
      }
    }
    for (VirtualNode node : started) {
      try {
        node.finishStart();
      } catch (SwarmException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }

  /**
   * Sets the role with which the node starts the next time: {@code AUTO}, {@code OBSERVER} or
   * {@code RELAY}.
   */
  public void setRole(String node, Role role) {
    world.setRole(known(node), role);
  }

  /** Sets {@link dev.starling.swarm.SwarmBuilder#pacing} for the nodes that start from now on. */
  public void setPacing(boolean pacing) {
    world.setPacing(pacing);
  }

  /**
   * Adds a tag with which the node starts from now on, like {@link
   * dev.starling.swarm.SwarmBuilder#tag}. If the node runs, it gets the tag at once, too.
   */
  public void tag(String node, String key, String value) {
    Map<String, String> tags =
        LabelKind.TAG.adding(hubs.startTags.getOrDefault(known(node), Map.of()), key, value);
    if (node(node).isAlive()) {
      node(node).setTag(key, value);
    }
    hubs.startTags.put(node, tags);
  }

  /** Kills the process of a node, like {@code kill -9}. */
  public void kill(String node) {
    world.kill(known(node));
  }

  /**
   * Switches the host of a node off until its next start. Unlike {@link #kill}, that tells the
   * others nothing, and its disk loses what was not synced.
   */
  public void cutPower(String node) {
    world.switchOff(known(node));
    stopCheckingHealth();
  }

  /** Shuts a node down cleanly: it announces its departure first. See {@link VirtualNode#close}. */
  public void leave(String node) {
    SimulatedProcess process = world.process(known(node));
    if (process != null && !process.isPaused()) {
      node(node).close();
    }
  }

  /** Suspends the process of a node, like {@code kill -STOP}. */
  public void stop(String node) {
    world.stop(known(node));
  }

  /** Resumes a suspended process, like {@code kill -CONT}. */
  public void resume(String node) {
    world.resume(known(node));
  }

  /** Moves the wall clock of a node's host forward; a negative duration moves it back. */
  public void stepClock(String node, Duration by) {
    world.clockOf(known(node)).step(by.toMillis());
  }

  /** Returns the link between two nodes. Each direction has the whole rate and its own buffer. */
  public VirtualLink link(String a, String b) {
    if (known(a).equals(known(b))) {
      throw new IllegalArgumentException("a link needs two nodes, but both are " + a);
    }
    Bottlenecks all = world.bottlenecks();
    return new VirtualLink(all.link(a, b), all.link(b, a));
  }

  /**
   * Returns the link that joins a node to the network, such as its modem. All connections of the
   * node share it. Each direction has the whole rate and its own buffer.
   */
  public VirtualLink link(String node) {
    Bottlenecks all = world.bottlenecks();
    return new VirtualLink(all.downlink(known(node)), all.uplink(node));
  }

  /**
   * Returns a link that carries everything that these nodes send to each other, such as a radio
   * frequency. All directions share one rate and one buffer.
   */
  public VirtualLink channel(String... nodes) {
    Set<String> members = new TreeSet<>();
    for (String node : nodes) {
      members.add(known(node));
    }
    if (members.size() < 2) {
      throw new IllegalArgumentException("a channel needs two nodes or more, but has " + members);
    }
    return new VirtualLink(world.bottlenecks().channel(members));
  }

  /** Cuts the link between two nodes in both directions. */
  public void cut(String a, String b) {
    world.cut(known(a), known(b));
  }

  /** Cuts the link between two nodes in one direction. */
  public void cutOneWay(String from, String to) {
    world.cutOneWay(known(from), known(to));
  }

  /** Restores the link between two nodes. Data that TCP would have sent again arrives now. */
  public void heal(String a, String b) {
    world.heal(known(a), known(b));
  }

  /** Restores every link, resumes every suspended process and starts every stopped one. */
  public void healAll() {
    world.healAll();
  }

  /** Advances virtual time. */
  public void advance(Duration duration) {
    world.advance(duration);
  }

  /**
   * Advances virtual time until a condition holds, checking it every 100 ms.
   *
   * @return whether the condition held in time
   */
  public boolean advanceUntil(BooleanSupplier condition, Duration atMost) {
    return world.advanceUntil(condition, atMost);
  }

  /** Returns the virtual time since the swarm was created. */
  public Duration elapsed() {
    return Duration.ofNanos(world.nowNanos());
  }

  /** Returns whether all nodes run, and each sees all others as connected and healthy. */
  public boolean isFullyConnected() {
    return world.isFullyConnected();
  }

  /** Describes each pair of nodes that prevents {@link #isFullyConnected} from being true. */
  public List<String> missingLinks() {
    return world.missingLinks();
  }

  /**
   * Returns a hash of everything that happened. It is the same for the same seed and the same
   * calls.
   */
  public String fingerprint() {
    return world.trace().fingerprint();
  }

  private String known(String node) {
    if (!world.nodes().contains(node)) {
      throw new IllegalArgumentException(
          "no node is named " + node + "; there are " + world.nodes());
    }
    return node;
  }
}
