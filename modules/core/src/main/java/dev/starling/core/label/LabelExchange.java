package dev.starling.core.label;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.MemberGap;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.slice.Fanout;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the labels of each process known to all members. See {@code
 * docs/internals/protocols/labels.md}.
 *
 * <p>A process sends its record on each of its connections. A node that knows a member only through
 * others <i>follows</i> the peers on the paths to it, and these forward every record that is new to
 * them. Connections lose nothing, so nothing is repeated. Without labels, nothing is sent at all.
 *
 * <p>Not thread-safe.
 */
public final class LabelExchange implements Protocol {

  /** The monitor reports no change of a path, so paths are checked at this interval. */
  private static final long LOOK_NANOS = 500_000_000;

  /** Rounds of sending have a limited rate. Changes in between are combined. */
  private static final MemberGap ROUNDS = new MemberGap(10_000_000, 100_000, 420_000_000);

  private static final long GAP_NANOS_PER_OWN_BYTE = 10_000;
  private static final long BURST_NANOS = 100_000_000;
  private static final int MAX_MESSAGE_WEIGHT = 64 << 10;

  /** Later messages could overtake a hello of several fragments. */
  private static final int MAX_HELLO_WEIGHT = 4 << 10;

  /** Receivers still copy the labels that a change leaves out, so a part of them counts. */
  private static final int PARTS_OF_UNCHANGED = 16;

  private static final int MAX_MISSING = 1_024;

  private static final class Peer {
    final String node;

    /** Whether it has the right to forward the records of others. */
    final boolean forwards;

    /** Whether this node has sent it a message, and whether it has sent one. */
    boolean greeted;

    boolean heard;

    /** Whether this node follows it, and whether it follows this node. */
    boolean followed;

    boolean follows;

    /** The nodes whose whole record it was asked for and has not sent yet, and since when. */
    final Map<String, Long> missingSinceNanos = new HashMap<>();

    Peer(String node, boolean forwards) {
      this.node = node;
      this.forwards = forwards;
    }
  }

  private final Membership members;
  private final PeerView sessions;
  private final LabelTable table;
  private final LeafLabels ofLeaves;
  private final ProtocolEffects effects;
  private final long patienceNanos;
  private final Map<String, Peer> peers = new LinkedHashMap<>();

  /**
   * The peers are divided into these two. Restricted leaves get only the records of ordinary nodes.
   */
  private final Map<String, Peer> unrestricted = new LinkedHashMap<>();

  private final Fanout restricted;

  /** The peers that are not {@link Peer#greeted}. */
  private int ungreeted;

  private final Comparisons comparisons;
  private final List<Consumer<LabelSnapshot>> listeners = new ArrayList<>();

  /** The nodes whose records the next round sends. */
  private Set<String> unsent = new TreeSet<>();

  /**
   * Those that the current round has yet to send, and the records from which their changes start.
   */
  private Set<String> sending = new TreeSet<>();

  private LabelSnapshot sentBefore;

  /** The records as of the last round, from which the changes of the next one start. */
  private LabelSnapshot sent;

  private boolean roundWanted;
  private boolean memberCameUp;

  /** Whether any label is known to exist. Before that, there are no rounds. */
  private boolean inUse;

  private long allowedNanos;
  private long lookedNanos;

  /** The highest number of members with labels that a peer has named, and when it did. */
  private long expected;

  private long expectedNanos;

  /** Creates the exchange of a process without labels. */
  public LabelExchange(
      String self,
      long creation,
      HealthConfig health,
      Membership members,
      PeerView sessions,
      ProtocolEffects effects) {
    this.members = members;
    this.table = new LabelTable(LabelRecord.empty(self, creation), members, sessions);
    this.sessions = sessions;
    this.restricted = new Fanout(sessions.slices());
    this.sent = table.snapshot();
    this.sentBefore = sent;
    this.comparisons = new Comparisons(table, (node, records) -> send(peer(node), records));
    this.effects = effects;
    this.ofLeaves = new LeafLabels(sessions, effects);
    // A member behind a relay is listed after suspect-after.
    HealthConfig times = sessions.isLeaf() ? HealthConfig.DEFAULT : health;
    this.patienceNanos = times.suspectAfter().toNanos() + 3 * times.pingInterval().toNanos();
  }

  /** Returns the labels of this process and of the members that are not down. */
  public LabelSnapshot snapshot() {
    return table.snapshot();
  }

  /** Returns the labels of the other members, also of those that are down and may return. */
  public Collection<LabelRecord> includingDown() {
    return table.includingDown();
  }

  /** Returns the record of another member with all labels, whether or not they are granted. */
  public @Nullable LabelRecord announcedBy(String node) {
    return table.announcedBy(node);
  }

  /** Returns the grants of this node; null unless it is a restricted leaf. Thread-safe. */
  public @Nullable Grants ownGrants() {
    return sessions.ownGrants();
  }

  @Override
  public void handleRightsChanged() {
    table.handleRightsChanged();
    if (ownGrants() != null) {
      report();
    }
  }

  /** Calls a listener with each new snapshot, within the input that causes it. */
  public void listen(Consumer<LabelSnapshot> listener) {
    listeners.add(listener);
  }

  /** Adds one who learns the name of each member whose record or status may have changed. */
  public void watch(Consumer<String> watcher) {
    table.watch(watcher);
  }

  /**
   * Replaces the labels of this process.
   *
   * @param own derived from {@link LabelSnapshot#own}; ignored unless its version is higher
   */
  public void announce(Now now, LabelRecord own) {
    if (own.version() > snapshot().own().version()) {
      table.setOwn(own);
      unsent.add(own.node());
      wantRound(now);
      report();
    }
  }

  /** The program sends to a node, or to a pattern of names. Call it before the message leaves. */
  public void handleSending(String to) {
    restricted.catchUp(to);
  }

  /** The same for the subscribers of a topic. */
  public void handlePublishing(String topic) {
    if (restricted.isBusy()) {
      snapshot().holders(LabelKind.TOPIC, topic).keySet().forEach(this::handleSending);
    }
  }

  /** Returns whether peers know members with labels that this node still waits for. */
  public boolean isIncomplete(Now now) {
    return table.appearances() < expected && now.nanos() - expectedNanos < patienceNanos;
  }

  /** Returns the record for a hello, so that a peer lists this node and its labels at once. */
  public @Nullable LabelRecord forHello() {
    LabelRecord own = snapshot().own();
    return own.version() > 0 && own.weight() <= MAX_HELLO_WEIGHT ? own : null;
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    handleConnected(now, greeting.node(), greeting.mayRelay(), greeting.hello().labels());
  }

  /**
   * A member with this feature is connected.
   *
   * @param forwards whether it has the right to forward the records of others
   * @param record from its hello
   */
  private void handleConnected(
      Now now, String node, boolean forwards, @Nullable LabelRecord record) {
    if (record != null && record.node().equals(node)) {
      table.put(now, record);
      wantRound(now);
    }
    if (!peers.containsKey(node)) {
      Peer peer = new Peer(node, forwards && !sessions.isLeaf(node));
      peers.put(node, peer);
      ungreeted++;
      if (sessions.grantsOf(node) == null) {
        unrestricted.put(node, peer);
      } else {
        restricted.add(node);
      }
    }
    greet(now, peer(node));
  }

  private Peer peer(String node) {
    return Objects.requireNonNull(peers.get(node));
  }

  /** A connection ended. */
  @Override
  public void handleDisconnected(Now now, String node) {
    Peer ended = peers.remove(node);
    unrestricted.remove(node);
    restricted.remove(node);
    comparisons.cancel(node);
    ungreeted -= ended == null || ended.greeted ? 0 : 1;
    ofLeaves.handleDisconnected(node);
    if (ended != null && ended.heard && ownGrants() != null) {
      peers.values().forEach(this::askAgain);
    }
  }

  /** The copies of a restricted leaf may come from a base that has filtered them by old grants. */
  private void askAgain(Peer base) {
    effects.send(base.node, new LabelMessage.Missing(base.node));
    if (base.followed) {
      effects.send(base.node, new LabelMessage.Follow(table.hashes()));
    }
  }

  /** Called before a message is relayed, so that its target knows the tags of its origin. */
  public void handleRelayed(String origin, String target) {
    restricted.catchUp(target);
    ofLeaves.handleRelayed(origin, target);
  }

  /** An event of the monitor. */
  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    if (event instanceof SwarmEvent.NodeUp up) {
      table.handleUp(now, up.node());
      if (table.lost.take(up.node()) && !peers.containsKey(up.node())) {
        askFor(up.node());
      }
      memberCameUp = true;
      roundWanted |= inUse;
    } else if (event instanceof SwarmEvent.StatusChange change) {
      table.touch(change.node());
    } else if (event instanceof SwarmEvent.NodeForgotten forgotten) {
      table.touch(forgotten.node());
      ofLeaves.handleGone(forgotten.node());
    }
  }

  private void askFor(String node) {
    for (Peer peer : unrestricted.values()) {
      if (peer.followed) {
        effects.send(peer.node, new LabelMessage.Missing(node));
      }
    }
  }

  /** A message of a connected member. */
  public void handleMessage(Now now, String from, LabelMessage message) {
    Peer peer = peers.get(from);
    if (peer == null) {
      return;
    }
    restricted.catchUp(from);
    if (message instanceof LabelMessage.Records records) {
      handleRecords(now, peer, records);
    } else if (message instanceof LabelMessage.Change change) {
      handleChange(now, peer, change);
    } else if (message instanceof LabelMessage.Missing missing) {
      LabelRecord record = sent.of(missing.node());
      if (record != null && record.version() > 0) {
        send(peer, List.of(record));
      }
    } else if (message instanceof LabelMessage.Follow follow) {
      peer.follows = true;
      compare(now, peer, table.differingGroups(follow.known()));
    } else {
      peer.follows = false;
    }
  }

  private void compare(Now now, Peer peer, long groups) {
    if (restricted.contains(peer.node)) {
      send(peer, table.inGroups(table.ordinary(now), groups));
    } else if (members.hasManyLeaves()) {
      comparisons.start(peer.node, groups);
    } else {
      send(peer, table.inGroups(snapshot().others().keySet(), groups));
    }
  }

  private void handleChange(Now now, Peer peer, LabelMessage.Change change) {
    String node = change.changed().node();
    if (!(peer.forwards || node.equals(peer.node)) || table.apply(now, change)) {
      return;
    }
    Long sinceNanos = peer.missingSinceNanos.get(node);
    if (sinceNanos == null || now.nanos() - sinceNanos >= patienceNanos) {
      if (peer.missingSinceNanos.size() >= MAX_MISSING) {
        peer.missingSinceNanos.clear();
      }
      peer.missingSinceNanos.put(node, now.nanos());
      effects.send(peer.node, new LabelMessage.Missing(node));
    }
  }

  private void handleRecords(Now now, Peer peer, LabelMessage.Records message) {
    for (LabelRecord record : message.records()) {
      peer.missingSinceNanos.remove(record.node());
      if (peer.forwards || record.node().equals(peer.node)) {
        table.put(now, record);
      }
    }
    if (!peer.heard) {
      peer.heard = true;
      wantRound(now);
    }
    if (peer.forwards && message.members() > expected) {
      expectedNanos = isIncomplete(now) ? expectedNanos : now.nanos();
      expected = message.members();
    }
  }

  private void wantRound(Now now) {
    if (!inUse) {
      inUse = true;
      allowedNanos = now.nanos() - BURST_NANOS;
    }
    roundWanted = true;
  }

  /** Called after each input. */
  @Override
  public void settle(Now now) {
    if (!inUse) {
      return;
    }
    LabelSnapshot before = snapshot();
    List<String> fresh = table.refresh();
    roundWanted |=
        (!fresh.isEmpty() && unsent.addAll(fresh)) || now.nanos() - lookedNanos >= LOOK_NANOS;
    if (roundWanted && allowedNanos - now.nanos() <= 0 && sending.isEmpty()) {
      round(now);
    }
    if (!fresh.isEmpty() || before.others().size() != snapshot().others().size()) {
      report();
    }
  }

  @Override
  public void advance(Now now) {
    ofLeaves.advance(now);
    if (inUse && isBusy()) {
      table.advance();
      comparisons.advance();
      restricted.advance();
      if (!sending.isEmpty()) {
        allowedNanos += sendSlice(now);
      }
    }
  }

  private boolean isBusy() {
    return !sending.isEmpty() || restricted.isBusy() || comparisons.isBusy() || table.isBusy();
  }

  /** Returns the nanoseconds until there is something to send. */
  @Override
  public long untilNextNanos(Now now) {
    long heldNanos = inUse && isBusy() ? 0 : ofLeaves.untilNextNanos(now);
    return roundWanted ? Math.min(heldNanos, allowedNanos - now.nanos()) : heldNanos;
  }

  private void report() {
    listeners.forEach(listener -> listener.accept(snapshot()));
  }

  private void round(Now now) {
    Set<String> empty = sending;
    sending = unsent;
    unsent = empty;
    sentBefore = sent;
    sent = snapshot();
    long pauseNanos = sending.isEmpty() ? 0 : sendSlice(now);
    follow();
    roundWanted = false;
    lookedNanos = now.nanos();
    allowedNanos = ROUNDS.nextNanos(now, allowedNanos, BURST_NANOS, members.size()) + pauseNanos;
  }

  /** Sends the next records of a round. Returns the pause that they add before the next round. */
  private long sendSlice(Now now) {
    List<LabelRecord> onlyOwn = sending.remove(sent.own().node()) ? List.of(sent.own()) : List.of();
    List<LabelRecord> all = new ArrayList<>(onlyOwn);
    do {
      for (String node : sessions.slices().take(sending)) {
        LabelRecord record = sent.of(node);
        if (record != null) {
          all.add(record);
        }
      }
    } while (!sending.isEmpty() && !members.hasManyLeaves());
    Collection<Peer> prompt = (restricted.isImmediate() ? peers : unrestricted).values();
    Map<String, LabelMessage.Change> changes =
        changesOf(
            !restricted.isImmediate() || prompt.stream().anyMatch(peer -> peer.follows)
                ? all
                : onlyOwn);
    all.forEach(record -> ofLeaves.handleChanged(now, sentBefore.of(record.node()), record));
    List<LabelRecord> ofOrdinary =
        sessions.hasRestricted()
            ? all.stream().filter(record -> sessions.isOrdinary(record.node())).toList()
            : all;
    Consumer<Peer> tell =
        peer -> {
          if (peer.greeted) {
            List<LabelRecord> visible = sessions.grantsOf(peer.node) == null ? all : ofOrdinary;
            sendNews(now, peer, peer.follows ? visible : onlyOwn, changes);
          } else {
            greet(now, peer);
          }
        };
    prompt.forEach(tell);
    if (!restricted.isImmediate()
        && (!ofOrdinary.isEmpty() || (ungreeted > 0 && !restricted.isBusy()))) {
      restricted.announce(node -> tell.accept(peer(node)));
    }
    return weightOfRound(all, changes) * GAP_NANOS_PER_OWN_BYTE;
  }

  /** Returns what the own record has cost. */
  private long weightOfRound(List<LabelRecord> records, Map<String, LabelMessage.Change> changes) {
    for (LabelRecord record : records) {
      if (record.node().equals(sent.own().node())) {
        LabelMessage.Change change = changes.get(record.node());
        return change == null
            ? record.weight()
            : change.changed().weight() + record.weight() / PARTS_OF_UNCHANGED;
      }
    }
    return 0;
  }

  /**
   * Sends the first message of a connection, once this node has a record that the peer may lack.
   */
  private void greet(Now now, Peer peer) {
    LabelRecord own = snapshot().own();
    int others = snapshot().others().size() - (snapshot().others().containsKey(peer.node) ? 1 : 0);
    if (!peer.greeted && (own.version() > 0 || (others > 0 && !sessions.isLeaf()))) {
      peer.greeted = true;
      ungreeted--;
      effects.send(
          peer.node,
          new LabelMessage.Records(
              own.version() > 0 ? List.of(own) : List.of(), table.countHealthy(now, peer.node)));
    }
  }

  /** Follows peers for as long as this node knows a member only through others. */
  private void follow() {
    Set<String> firstHops = members.relays();

    // The record of a new member may have arrived before that member was listed.
    boolean again = memberCameUp && table.lost.takeUnnamed();
    memberCameUp = false;
    LabelMessage.Follow follow = null;
    for (Peer peer : unrestricted.values()) {
      boolean wanted =
          !firstHops.isEmpty()
              && peer.heard
              && peer.forwards
              && (peer.followed || firstHops.contains(peer.node));
      if (wanted && (again || !peer.followed)) {
        follow = follow == null ? new LabelMessage.Follow(table.hashes()) : follow;
        effects.send(peer.node, follow);
        peer.missingSinceNanos.clear();
      } else if (!wanted && peer.followed) {
        effects.send(peer.node, new LabelMessage.Unfollow());
      }
      peer.followed = wanted;
    }
  }

  private Map<String, LabelMessage.Change> changesOf(List<LabelRecord> records) {
    Map<String, LabelMessage.Change> changes = new HashMap<>();
    for (LabelRecord record : records) {
      LabelMessage.Change change = LabelChanges.between(sentBefore.of(record.node()), record);
      if (change != null) {
        changes.put(record.node(), change);
      }
    }
    return changes;
  }

  private void sendNews(
      Now now, Peer peer, List<LabelRecord> records, Map<String, LabelMessage.Change> changes) {
    List<LabelRecord> whole = new ArrayList<>();
    for (LabelRecord record : records) {
      LabelMessage.Change change = changes.get(record.node());
      if (ofLeaves.take(now, peer.node, record, change)) {
        continue;
      }
      if (change == null) {
        whole.add(record);
      } else if (!record.node().equals(peer.node)) {
        effects.send(peer.node, change);
      }
    }
    send(peer, whole);
  }

  private void send(Peer peer, List<LabelRecord> records) {
    List<LabelRecord> part = new ArrayList<>();
    int weight = 0;
    for (LabelRecord record : records) {
      if (!record.node().equals(peer.node)) {
        part.add(record);
        weight += record.weight();
      }
      if (weight >= MAX_MESSAGE_WEIGHT || part.size() == LabelMessage.MAX_RECORDS) {
        effects.send(peer.node, new LabelMessage.Records(part, 0));
        part.clear();
        weight = 0;
      }
    }
    if (!part.isEmpty()) {
      effects.send(peer.node, new LabelMessage.Records(part, 0));
    }
  }
}
