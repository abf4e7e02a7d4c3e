package dev.starling.core.monitor;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.port.Contact;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One node in the {@link NodeMonitor}. It has two phases, which change independently: its {@link
 * NodeStatus}, and the {@link Contact} on its connection.
 */
final class MonitoredNode {

  final String node;
  final long creation;
  final long joinedAtMillis;
  final long joinedNanos;

  /**
   * Members that asked this node for a probe, and wait for the next answer. At most {@link
   * IndirectProbes.MAX_PROBERS}.
   */
  final List<String> probers = new ArrayList<>();

  final Pings pings;
  final Silence silence;
  final Address address = new Address();
  final DeadlineQueue.Place place = new DeadlineQueue.Place();
  final MemberList.Position position = new MemberList.Position();

  /** Whether a slow peer has named it at the start, and it has not answered this node since. */
  boolean isOnlyNamed;

  private PeerKind kind;
  private NodeStatus status = NodeStatus.HEALTHY;
  private Contact contact = Contact.ANSWERING;

  /** The member that has last heard it; null if that is this node. */
  private @Nullable String via;

  /** The first node on a path of working links to it, possibly itself; null if none is known. */
  private @Nullable String firstHop;

  /** Whether others rely on the link to it, so that it is pinged in every interval. */
  private boolean alwaysWatched;

  private long downSinceNanos;

  /**
   * How many members of its kind were live, including itself, when it fell silent, became suspect
   * or went down, whichever is least. Its replacement can join in between.
   */
  private int liveBeforeDown;

  private OptionalLong incarnation = OptionalLong.empty();
  private OptionalLong highestIncarnation = OptionalLong.empty();
  private @Nullable NodeHealth snapshot;

  MonitoredNode(String node, long creation, PeerKind kind, Deadlines deadlines, Now now) {
    this.kind = kind;
    this.node = node;
    this.creation = creation;
    this.joinedAtMillis = now.epochMillis();
    this.joinedNanos = now.nanos();
    this.pings = new Pings(now);
    this.silence = new Silence(now, deadlines);
  }

  PeerKind kind() {
    return kind;
  }

  void showsKind(PeerKind shown) {
    kind = shown;
  }

  Deadlines deadlines() {
    return silence.pace();
  }

  NodeStatus status() {
    return status;
  }

  /** Changes the status. {@code live} counts those of its kind that were live beside it. */
  void become(Now now, NodeStatus to, IntSupplier live) {
    if (status == NodeStatus.HEALTHY) {
      liveBeforeDown = live.getAsInt();
    } else if (to == NodeStatus.DOWN) {
      liveBeforeDown = Math.min(liveBeforeDown, live.getAsInt());
    }
    status = to;
    if (to == NodeStatus.DOWN) {
      downSinceNanos = now.nanos();
      firstHop = null;
      via = null;
      probers.clear();
    }
  }

  long downSinceNanos() {
    return downSinceNanos;
  }

  int liveBeforeDown() {
    return liveBeforeDown;
  }

  Contact contact() {
    return contact;
  }

  boolean isConnected() {
    return contact != Contact.NONE;
  }

  boolean isUnanswered() {
    return contact == Contact.UNANSWERED || contact == Contact.SILENT;
  }

  void connected() {
    address.handleReached();
    contact = isConnected() ? contact : Contact.ANSWERING;
  }

  /** Changes the contact of a connected member. Returns whether it was another one. */
  boolean changeContact(Contact to) {
    Contact from = contact;
    contact = to;
    return from != to;
  }

  @Nullable String via() {
    return via;
  }

  /** It has answered that member, or with null this node. */
  void heardBy(@Nullable String member) {
    via = member;
    if (member == null) {
      address.handleReached();
      isOnlyNamed = false;
    }
  }

  @Nullable String firstHop() {
    return firstHop;
  }

  void setFirstHop(@Nullable String hop) {
    firstHop = hop;
  }

  boolean isAlwaysWatched() {
    return alwaysWatched;
  }

  void setAlwaysWatched(boolean watched) {
    alwaysWatched = watched;
  }

  boolean isDown() {
    return status == NodeStatus.DOWN;
  }

  /** Returns whether a path through other members proves that it is alive. */
  boolean hasPath() {
    return firstHop != null && !firstHop.equals(node);
  }

  /** Returns whether it is connected and answers the pings of this node. */
  boolean isReachable() {
    return isConnected() && via == null && status == NodeStatus.HEALTHY;
  }

  /** Takes over what is remembered from the previous process with the same node name. */
  void follow(MonitoredNode previous) {
    highestIncarnation = previous.highestIncarnation;
  }

  /**
   * Ignores an incarnation below an earlier one of the same node name: the node is about to choose
   * a higher one.
   */
  void identified(long received) {
    if (received >= highestIncarnation.orElse(received)) {
      highestIncarnation = OptionalLong.of(received);
      incarnation = highestIncarnation;
    }
    changed();
  }

  /** Returns the highest incarnation that any process with this node name had. */
  OptionalLong highestIncarnation() {
    return highestIncarnation;
  }

  void disconnected() {
    contact = Contact.NONE;
    alwaysWatched = false;
    via = hasPath() ? firstHop : via;
    pings.abandon();
    changed();
  }

  void changed() {
    snapshot = null;
  }

  NodeHealth snapshot(long nowNanos) {
    NodeHealth current = snapshot;
    if (current == null) {
      current =
          new NodeHealth(
              node,
              kind,
              status,
              incarnation,
              creation,
              isConnected(),
              via,
              joinedAtMillis,
              silence.lastSeenMillis(),
              pings.rtt(),
              pings.shownLoss(nowNanos));
      snapshot = current;
    }
    return current;
  }
}
