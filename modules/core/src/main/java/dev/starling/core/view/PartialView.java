package dev.starling.core.view;

import dev.starling.core.api.Right;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.dial.Connector;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.ViewMessage;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.port.SlownessView;
import dev.starling.core.port.Timed;
import dev.starling.core.topology.TopologyManager;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the number of connections of a node constant in a large swarm. The node connects to a few
 * neighbors, publishes these links, and learns of all other members from their links. It connects
 * to such a member when it has messages for it, or when no path leads to it any more. See {@code
 * docs/internals/protocols/views.md}.
 *
 * <p>In a small swarm this protocol sends nothing. It starts when this node knows too many nodes
 * for a full mesh, or when a member uses it. Not thread-safe.
 */
public final class PartialView implements PeerListener, Timed {

  private final String self;
  private final long creation;
  private final ViewConfig config;
  private final int maxMembers;
  private final Connector connector;
  private final NodeMonitor monitor;
  private final TacticalOverlay overlay;
  private final CommsManager comms;
  private final TopologyManager topology;
  private final RandomGenerator random;
  private final LongSupplier ownIncarnation;
  private final SlownessView slowness;
  private final ProtocolEffects effects;
  private final Demand demand = new Demand();
  private final Connections connections;
  private @Nullable ActiveView active;

  /**
   * Creates the view of a node that starts.
   *
   * @param creation the creation of this node in the distribution protocol
   * @param disconnect closes a connection that neither side needs
   */
  public PartialView(
      String self,
      long creation,
      ViewConfig config,
      int maxMembers,
      Connector connector,
      NodeMonitor monitor,
      TacticalOverlay overlay,
      CommsManager comms,
      TopologyManager topology,
      RandomGenerator random,
      LongSupplier ownIncarnation,
      SlownessView slowness,
      BiConsumer<Now, String> disconnect,
      ProtocolEffects effects) {
    this.ownIncarnation = ownIncarnation;
    this.slowness = slowness;
    this.self = self;
    this.creation = creation;
    this.config = config;
    this.maxMembers = maxMembers;
    this.connector = connector;
    this.monitor = monitor;
    this.overlay = overlay;
    this.comms = comms;
    this.topology = topology;
    this.random = random;
    this.effects = effects;
    this.connections = new Connections(demand, monitor, comms, slowness, disconnect, effects);
  }

  /** Returns whether a node may forward records, changes and messages for others. */
  public static boolean mayTakePart(Set<Right> rights, boolean mayRelay) {
    return rights.contains(Right.LEAD) && rights.contains(Right.WRITE) && mayRelay;
  }

  /** Returns whether the protocol has started. It never stops. */
  public boolean isActive() {
    return active != null;
  }

  /** Returns whether this node knows of other nodes whose records it still expects. */
  public boolean isIncomplete() {
    return active != null && active.isIncomplete();
  }

  /** Keeps the current or next connection to a node open, since calls and monitors depend on it. */
  public void pin(String node) {
    demand.pin(node);
  }

  /** Undoes {@link #pin} for a node that will not be dialed. */
  public void unpin(String node) {
    demand.unpin(node);
  }

  /** From now on this node connects to all members, however many there are. */
  public void connectToAll() {
    demand.wantAll();
  }

  /** Opens a connection to a member, or keeps it open for a while. */
  public void connect(Now now, String node) {
    if (active != null) {
      active.connect(now, node);
    }
  }

  @Override
  public void handleNotReached(Now now, String node, DialFailure failure, long dialedNanos) {
    demand.unpin(node);
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (!greeting.supports(Feature.VIEWS) || !mayTakePart(greeting.rights(), greeting.mayRelay())) {
      return;
    }
    String node = greeting.node();
    if (config.isEnabled()) {
      connections.add(now, node, greeting.peer().creation());
    }
    if (active != null) {
      active.handleConnected(node);
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    demand.unpin(node);
    connections.remove(node);
    handleChanged(node);
  }

  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    if (event instanceof SwarmEvent.NodeDown down) {
      handleChanged(down.node());
    }
  }

  @Override
  public void handleRightsChanged() {
    if (active != null) {
      active.handleRightsChanged();
    }
  }

  /** Another protocol has learned something about a node that may contradict its record. */
  public void handleChanged(String node) {
    if (active != null) {
      active.changed(node);
    }
  }

  /** A message of a connected member. */
  public void handleMessage(Now now, String from, ViewMessage message) {
    if (connections.handleHeard(from)) {
      start(now).handleMessage(now, from, message);
    } else if (message instanceof ViewMessage.Close) {
      effects.send(from, new ViewMessage.Keep());
    }
  }

  @Override
  public void handleLeave(Now now) {
    if (active != null) {
      active.handleLeave();
    }
  }

  private ActiveView start(Now now) {
    if (active == null) {
      long incarnation = ownIncarnation.getAsLong();
      MemberRecord first =
          new MemberRecord(
              self,
              incarnation,
              creation,
              incarnation,
              null,
              LongList.EMPTY,
              LongList.EMPTY,
              false);
      active =
          new ActiveView(
              now,
              config,
              new MemberTable(first, maxMembers),
              connections,
              demand,
              connector.selection(),
              monitor,
              overlay,
              topology,
              new MemberReports(demand, connector, monitor, comms, topology, random),
              ownIncarnation,
              slowness,
              effects);
      comms.setDistantMembers(active);
      connector.selection().deferStrangers();
      connections.nodes().forEach(active::handleConnected);
    }
    return active;
  }

  @Override
  public void advance(Now now) {
    if (active != null || connector.expectsAtLeast(config.maxFullMesh())) {
      start(now).advance(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return active == null ? Long.MAX_VALUE : active.untilNextNanos(now);
  }
}
