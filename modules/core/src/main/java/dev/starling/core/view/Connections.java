package dev.starling.core.view;

import dev.starling.core.comms.CommsManager;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.NameHash;
import dev.starling.core.message.ViewMessage;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.port.SlownessView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The connections to members that use partial views. Selects those that this node publishes as
 * links, and closes those that neither side needs.
 */
final class Connections {
  /**
   * Minimum time for which a link is still published when it is no longer needed. Other nodes must
   * learn of the links that replace it first.
   */
  private static final long UNLINK_AFTER_NANOS = 10_000_000_000L;

  private static final long UNLINK_EVERY_NANOS = 15_000_000_000L;
  private static final long CLOSE_AFTER_NANOS = 15_000_000_000L;
  private static final long ASK_AGAIN_NANOS = 60_000_000_000L;

  private enum Link {
    NONE,
    NEIGHBOR,
    BRIDGE
  }

  private static final class Connection {
    final String node;
    final long id;
    final long processId;
    Link link = Link.NONE;

    /** Whether this node has asked to close it, and waits for the answer. */
    boolean closing;

    long nextAskNanos;

    /** Whether the other node shares its records. It does not if it denies this node a right. */
    boolean heard;

    /** Whether it may be published. A slow peer has more time to answer for that. */
    boolean works;

    /** Whether it answers in time, so that messages need no other path. */
    boolean answers;

    boolean linkNeeded;

    /** When it was opened, or was last needed as a link. */
    long neededNanos;

    Connection(Now now, String node, long creation) {
      this.node = node;
      this.id = NameHash.of(node);
      this.processId = NameHash.ofProcess(id, creation);
      this.neededNanos = now.nanos();
      this.nextAskNanos = now.nanos();
    }
  }

  private final Map<String, Connection> connections = new LinkedHashMap<>();
  private final Demand demand;
  private final NodeMonitor monitor;
  private final CommsManager comms;
  private final SlownessView slowness;
  private final BiConsumer<Now, String> disconnect;
  private final ProtocolEffects effects;

  /** The connections that are links, or become links when they work. */
  private final List<Connection> watched = new ArrayList<>();

  private boolean linkFailed;

  /** Unneeded links are withdrawn together, since every member receives each new record. */
  private @Nullable Long unlinkNanos;

  Connections(
      Demand demand,
      NodeMonitor monitor,
      CommsManager comms,
      SlownessView slowness,
      BiConsumer<Now, String> disconnect,
      ProtocolEffects effects) {
    this.slowness = slowness;
    this.disconnect = disconnect;
    this.demand = demand;
    this.monitor = monitor;
    this.comms = comms;
    this.effects = effects;
  }

  void add(Now now, String node, long creation) {
    connections.putIfAbsent(node, new Connection(now, node, creation));
  }

  void remove(String node) {
    Connection connection = connections.remove(node);
    if (connection != null) {
      linkFailed |= connection.link != Link.NONE;
      watched.remove(connection);
    }
  }

  /** A node has sent a message of this protocol. Returns false if it may not take part. */
  boolean handleHeard(String node) {
    Connection connection = connections.get(node);
    if (connection != null) {
      connection.heard = true;
    }
    return connection != null;
  }

  Set<String> nodes() {
    return connections.keySet();
  }

  /** Returns how much longer than usual to wait for news, which slow nodes pass on late. */
  long patienceNanos() {
    long longest = slowness.patienceNanos();
    for (String node : connections.keySet()) {
      longest = Math.max(longest, slowness.patienceNanos(node));
    }
    return longest;
  }

  /** Returns whether a connection that is needed as a link has started to work. */
  boolean hasNewLink(Now now) {
    for (Connection connection : watched) {
      if ((!connection.works && works(now, connection))
          || (!connection.answers && answers(now, connection))) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a link has stopped working, or has not been needed for long. */
  boolean hasObsoleteLink(Now now) {
    for (Connection connection : watched) {
      if ((connection.works && !works(now, connection))
          || (connection.answers && !answers(now, connection))) {
        return true;
      }
    }
    return isUnlinkDue(now);
  }

  private boolean isUnlinkDue(Now now) {
    return unlinkNanos != null && now.nanos() - unlinkNanos >= 0;
  }

  private boolean works(Now now, Connection connection) {
    // A slow node reads all answers late. Each link that it withdrew would cost all nodes a record.
    return connection.heard
        && monitor
            .members()
            .answersPings(now, connection.node, slowness.patienceNanos(connection.node));
  }

  private boolean answers(Now now, Connection connection) {
    return connection.heard
        && monitor.members().answersPings(now, connection.node, slowness.patienceNanos());
  }

  /** Returns whether a link has ended since the last {@link #selectLinks}. */
  boolean hasLostLink() {
    return linkFailed;
  }

  private static boolean hasExpired(Now now, Connection connection) {
    return !connection.linkNeeded && now.nanos() - connection.neededNanos >= UNLINK_AFTER_NANOS;
  }

  /** Selects the links. Returns whether one has failed or was withdrawn since the last call. */
  boolean selectLinks(Now now, MemberTable table) {
    for (Connection connection : connections.values()) {
      connection.answers = answers(now, connection);
      connection.works = works(now, connection);
      if (!connection.works) {
        linkFailed |= connection.link != Link.NONE;
        connection.link = Link.NONE;
      } else if (demand.isNeighbor(connection.node)) {
        connection.link = Link.NEIGHBOR;
      } else if (connection.link == Link.NEIGHBOR) {
        connection.link = Link.BRIDGE;
      }
    }
    // Only connections to other nodes than neighbors can be bridges.
    if (!demand.neighbors().containsAll(nodes())) {
      table.findRings(neighbors());
    }
    watched.clear();
    for (Connection connection : connections.values()) {
      selectBridge(now, connection, table.get(connection.id));
    }
    scheduleUnlink(now);
    boolean failed = linkFailed;
    linkFailed = false;
    return failed;
  }

  private void scheduleUnlink(Now now) {
    if (isUnlinkDue(now)) {
      unlinkNanos = null;
    }
    for (Connection connection : watched) {
      if (unlinkNanos == null && !connection.linkNeeded) {
        unlinkNanos = now.nanos() + UNLINK_EVERY_NANOS;
      }
    }
  }

  private void selectBridge(Now now, Connection connection, @Nullable Member member) {
    if (connection.linkNeeded) {
      connection.neededNanos = now.nanos();
    }
    connection.linkNeeded = demand.isNeighbor(connection.node) || member == null || !member.onRings;
    if (connection.linkNeeded && connection.works && connection.link == Link.NONE) {
      connection.link = Link.BRIDGE;
    } else if (connection.link != Link.NONE && isUnlinkDue(now) && hasExpired(now, connection)) {
      // The connection stays open until others know that it is no longer a link.
      connection.neededNanos = now.nanos() - UNLINK_AFTER_NANOS;
      connection.link = Link.NONE;
      linkFailed = true;
    }
    boolean isWatched = connection.linkNeeded || connection.link != Link.NONE;
    monitor.setAlwaysWatched(now, connection.node, isWatched);
    if (isWatched) {
      watched.add(connection);
    }
  }

  LongList neighbors() {
    return ids(connection -> connection.link == Link.NEIGHBOR);
  }

  LongList bridges() {
    return ids(connection -> connection.link == Link.BRIDGE);
  }

  /** Returns the links that are still published, although their answers are overdue. */
  LongList doubted() {
    return ids(connection -> connection.link != Link.NONE && !connection.answers);
  }

  private LongList ids(Predicate<Connection> which) {
    long[] ids = new long[Math.min(connections.size(), MemberRecord.MAX_LINKS)];
    int count = 0;
    for (Connection connection : connections.values()) {
      if (which.test(connection) && count < ids.length) {
        ids[count++] = connection.processId;
      }
    }
    return LongList.wrap(Arrays.copyOf(ids, count));
  }

  /** Returns the names of the neighbors and bridges. */
  List<String> linked() {
    List<String> nodes = new ArrayList<>();
    for (Connection connection : watched) {
      if (connection.link != Link.NONE) {
        nodes.add(connection.node);
      }
    }
    return nodes;
  }

  /** Asks to close unneeded connections. Messages of users wait for the answer, so none is lost. */
  void closeUnneeded(Now now) {
    for (Connection connection : connections.values()) {
      if (!connection.closing
          && now.nanos() - connection.nextAskNanos >= 0
          && !isNeeded(now, connection)) {
        connection.closing = true;
        connection.nextAskNanos = now.nanos() + ASK_AGAIN_NANOS;
        comms.setClosing(now, connection.node, true);
        effects.send(connection.node, new ViewMessage.Close());
      }
    }
  }

  private boolean isNeeded(Now now, Connection connection) {
    return connection.linkNeeded
        || connection.link != Link.NONE
        || now.nanos() - connection.neededNanos < CLOSE_AFTER_NANOS
        || demand.includes(connection.node)
        || !comms.isIdle(connection.node);
  }

  void handleClose(Now now, String from) {
    if (isNeeded(now, Objects.requireNonNull(connections.get(from)))) {
      effects.send(from, new ViewMessage.Keep());
    } else {
      disconnect.accept(now, from);
    }
  }

  void handleKeep(Now now, String from) {
    Objects.requireNonNull(connections.get(from)).closing = false;
    comms.setClosing(now, from, false);
  }
}
