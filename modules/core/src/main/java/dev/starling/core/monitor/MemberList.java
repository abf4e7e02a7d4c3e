package dev.starling.core.monitor;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.port.Contact;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.slice.Listing;
import dev.starling.core.slice.Slices;
import dev.starling.core.slice.Walk;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All members by name, and what others would otherwise have to visit all of them for. Each index
 * follows the calls of {@link #changed}.
 */
final class MemberList {
  /** What the indexes have last noted of a member. Pings change none of it. */
  static final class Position {
    /** Null unless the member is in the list. */
    private Listing.@Nullable Row row;

    private NodeStatus status = NodeStatus.DOWN;
    private Contact contact = Contact.NONE;
    private @Nullable String via;
    private @Nullable String firstHop;
  }

  private final Map<String, MonitoredNode> members = new HashMap<>();
  private final NavigableMap<String, MonitoredNode> sorted = new TreeMap<>();
  private final NavigableMap<String, MonitoredNode> connected = new TreeMap<>();
  private final NavigableMap<String, MonitoredNode> withoutLeaves = new TreeMap<>();

  private final Set<MonitoredNode> down = new HashSet<>();

  /** For each relay, how many members that are not down it has heard last. */
  private final Map<String, Integer> relays = new HashMap<>();

  private final Listing<NodeHealth> listing = new Listing<>();
  private final PeerView peers;

  /** The members that the rights do not restrict. It is complete unless the walk is running. */
  private final Map<String, MonitoredNode> unrestricted = new TreeMap<>();

  private final Walk afterRights;
  private Consumer<String> watcher = node -> {};

  /** Null if a member has changed. */
  private @Nullable List<NodeHealth> snapshot;

  MemberList(PeerView peers) {
    this.peers = peers;
    this.afterRights = new Walk(sorted.navigableKeySet(), peers.slices());
  }

  boolean hasManyLeaves() {
    return leaves() > peers.slices().few();
  }

  Slices slices() {
    return peers.slices();
  }

  /** See {@link NodeMonitor#watch}. */
  void watch(Consumer<String> next) {
    watcher = next;
  }

  /** Leaves come and go. They are not missed, and replace nobody. */
  boolean counts(MonitoredNode member, PeerKind kind) {
    return member.kind() == kind && !peers.isLeaf(member.node);
  }

  @Nullable MonitoredNode get(String node) {
    return members.get(node);
  }

  int size() {
    return members.size();
  }

  /** Adds a member. It replaces one with the same name. */
  void put(MonitoredNode member) {
    MonitoredNode replaced = members.get(member.node);
    if (replaced != null) {
      remove(replaced);
    }
    members.put(member.node, member);
    sorted.put(member.node, member);
    applyRights(member.node);
    member.position.row = listing.add(member.node);
    identityChanged(member);
  }

  void remove(MonitoredNode member) {
    Listing.Row row = member.position.row;
    if (row == null) {
      return;
    }
    listing.remove(row);
    member.position.row = null;
    members.remove(member.node);
    sorted.remove(member.node);
    unrestricted.remove(member.node);
    connected.remove(member.node);
    withoutLeaves.remove(member.node);
    down.remove(member);
    countRelay(member.position, -1);
    snapshot = null;
    watcher.accept(member.node);
  }

  /** A member is new, has another incarnation, or has turned out to be a leaf or none. */
  void identityChanged(MonitoredNode member) {
    if (peers.isLeaf(member.node)) {
      withoutLeaves.remove(member.node);
    } else {
      withoutLeaves.put(member.node, member);
    }
    changed(member);
    watcher.accept(member.node);
  }

  void handleRightsChanged() {
    afterRights.start();
    advance();
  }

  boolean isBusy() {
    return afterRights.isRunning();
  }

  void advance() {
    afterRights.next().forEach(this::applyRights);
  }

  private void applyRights(String node) {
    if (peers.grantsOf(node) == null) {
      unrestricted.put(node, Objects.requireNonNull(members.get(node)));
    } else {
      unrestricted.remove(node);
    }
  }

  /** The state of a member has changed. */
  void changed(MonitoredNode member) {
    member.changed();
    Position noted = member.position;
    if (noted.row == null) {
      return;
    }
    noted.row.changed();
    snapshot = null;
    if (noted.status != member.status()
        || noted.contact != member.contact()
        || !Objects.equals(noted.via, member.via())
        || !Objects.equals(noted.firstHop, member.firstHop())) {
      index(member, noted);
    }
  }

  private void index(MonitoredNode member, Position noted) {
    if (member.isConnected()) {
      connected.put(member.node, member);
    } else {
      connected.remove(member.node);
    }
    if (member.isDown()) {
      down.add(member);
    } else {
      down.remove(member);
    }
    countRelay(noted, -1);
    noted.status = member.status();
    noted.contact = member.contact();
    noted.via = member.via();
    noted.firstHop = member.firstHop();
    countRelay(noted, 1);
    watcher.accept(member.node);
  }

  private void countRelay(Position noted, int change) {
    if (noted.via != null && noted.status != NodeStatus.DOWN) {
      relays.merge(noted.via, change, Integer::sum);
      relays.remove(noted.via, 0);
    }
  }

  /** Returns a view of all members, sorted by name. So do the following methods. */
  Collection<MonitoredNode> sorted() {
    return sorted.values();
  }

  Collection<MonitoredNode> withoutLeaves() {
    return withoutLeaves.values();
  }

  Collection<MonitoredNode> mayBeUnrestricted() {
    return isBusy() ? sorted() : unrestricted.values();
  }

  Collection<MonitoredNode> connected() {
    return connected.values();
  }

  NavigableSet<String> names() {
    return sorted.navigableKeySet();
  }

  NavigableSet<String> connectedNames() {
    return connected.navigableKeySet();
  }

  Set<String> relays() {
    return relays.keySet();
  }

  /** Returns the number of leaves, including those that are down. */
  int leaves() {
    return members.size() - withoutLeaves.size();
  }

  /** Returns the number of members that are not down. */
  int live() {
    return members.size() - down.size();
  }

  /** The same for one kind, without leaves. */
  int live(PeerKind kind) {
    int live = 0;
    for (MonitoredNode member : withoutLeaves()) {
      live += counts(member, kind) && !member.isDown() ? 1 : 0;
    }
    return live;
  }

  boolean isSnapshotBehind() {
    return listing.isBehind();
  }

  List<NodeHealth> snapshot(Now now) {
    if (snapshot == null) {
      snapshot =
          listing.read(node -> Objects.requireNonNull(members.get(node)).snapshot(now.nanos()));
    }
    return snapshot;
  }
}
