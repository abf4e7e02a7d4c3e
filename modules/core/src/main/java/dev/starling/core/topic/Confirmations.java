package dev.starling.core.topic;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.comms.TopicChannel;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.message.CommsMessage.TopicSync;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Timed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Finds out when other nodes and this one know each other's subscriptions. Labels spread without
 * acknowledgements, so this class asks, again and again until the answer is yes.
 */
final class Confirmations implements Timed {
  /** Bounds the traffic of a subscription in a large swarm. */
  private static final int MAX_ASKED = 128;

  /** Beyond this, the oldest expires early. Its subscription was closed long ago. */
  private static final int MAX_REQUESTS = 4_096;

  private static final long FIRST_PAUSE_NANOS = 10_000_000;
  private static final long LONGEST_PAUSE_NANOS = 320_000_000;

  /** The link of a leaf may be narrow. A question on it is repeated after its answer, or this. */
  private static final long LEAF_PAUSE_NANOS = 2_000_000_000L;

  private final TopicChannel channel;
  private final LabelExchange labels;
  private final Membership members;
  private final PeerView peers;
  private final List<Request> requests = new ArrayList<>();

  /** Members that have let a request expire. They are asked once, but not waited for. */
  private final Set<String> silent = new HashSet<>();

  /** When the members were asked whose answer has yet to cross the link of a leaf. */
  private final Map<String, Long> askedNanos = new HashMap<>();

  private long pauseNanos;
  private long askNanos;

  private record Request(
      long version, SortedSet<String> missing, long endNanos, BiConsumer<Now, Set<String>> done) {}

  Confirmations(TopicChannel channel, LabelExchange labels, Membership members, PeerView peers) {
    this.channel = channel;
    this.labels = labels;
    this.members = members;
    this.peers = peers;
  }

  /**
   * Returns the members that may publish. The distant ones of a large swarm are a sample. Leaves do
   * not ask each other, which would grow with the square of a fleet.
   */
  List<String> publishers(Now now, Predicate<String> mayPublish) {
    int seed = labels.snapshot().own().node().hashCode() | 1;
    return members.snapshot(now).stream()
        .filter(member -> member.kind() == PeerKind.STARLING && member.status() != NodeStatus.DOWN)
        .filter(member -> !(peers.isLeaf() && peers.isLeaf(member.node())))
        .filter(member -> mayPublish.test(member.node()))
        .sorted(
            Comparator.comparing(NodeHealth::connected)
                .reversed()
                .thenComparingInt(member -> member.node().hashCode() * seed))
        .limit(MAX_ASKED)
        .map(NodeHealth::node)
        .toList();
  }

  /**
   * Asks nodes until each has the current labels of this process, and this process has theirs.
   *
   * @param done called once, possibly within this call, with the nodes that did not confirm in time
   */
  void request(Now now, List<String> nodes, long nanos, BiConsumer<Now, Set<String>> done) {
    SortedSet<String> missing = new TreeSet<>(nodes);
    missing.stream().filter(silent::contains).forEach(node -> ask(now, node));
    missing.removeAll(silent);
    if (missing.isEmpty()) {
      done.accept(now, missing);
      return;
    }
    requests.add(
        new Request(labels.snapshot().own().version(), missing, now.nanos() + nanos, done));
    // One question covers all requests of a turn.
    pauseNanos = FIRST_PAUSE_NANOS;
    askNanos = now.nanos();
    if (requests.size() > MAX_REQUESTS) {
      Request oldest = requests.remove(0);
      oldest.done().accept(now, oldest.missing());
    }
  }

  private void ask(Now now, String node) {
    if (peers.isLeaf() || peers.isLeaf(node)) {
      Long before = askedNanos.get(node);
      if (before != null && now.nanos() - before < LEAF_PAUSE_NANOS) {
        return;
      }
      askedNanos.put(node, now.nanos());
    }
    channel.sendUnqueued(node, versions(node, true));
  }

  private TopicSync versions(String node, boolean asks) {
    LabelRecord known = labels.snapshot().of(node);
    return new TopicSync(
        labels.snapshot().own().version(),
        known == null ? 0 : known.creation(),
        known == null ? 0 : known.version(),
        asks);
  }

  void handleMessage(Now now, String from, TopicSync message) {
    if (message.asks()) {
      channel.sendUnqueued(from, versions(from, false));
    }
    silent.remove(from);
    askedNanos.remove(from);
    LabelRecord known = labels.snapshot().of(from);
    if (message.version() <= (known == null ? 0 : known.version())) {
      boolean thisProcess = message.knownCreation() == labels.snapshot().own().creation();
      for (Request request : requests) {
        if (request.version() <= (thisProcess ? message.knownVersion() : 0)) {
          request.missing().remove(from);
        }
      }
      finish(now);
    }
  }

  /** A member is down or has left. */
  void handleGone(Now now, String node) {
    silent.remove(node);
    askedNanos.remove(node);
    requests.forEach(request -> request.missing().remove(node));
    finish(now);
  }

  private void finish(Now now) {
    List<Request> over = new ArrayList<>();
    requests.removeIf(request ->
        (request.missing().isEmpty() || now.nanos() - request.endNanos() >= 0)
            && over.add(request));
    over.forEach(request -> request.done().accept(now, request.missing()));
  }

  /** A node has not confirmed in time, so later requests do not wait for it. */
  void giveUp(String node) {
    if (members.isLive(node)) {
      silent.add(node);
    }
  }

  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) <= 0) {
      SortedSet<String> missing = new TreeSet<>();
      for (Request request : requests) {
        missing.addAll(request.missing());
      }
      missing.forEach(node -> ask(now, node));
      askNanos = now.nanos() + pauseNanos;
      pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
      finish(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    if (requests.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long until = askNanos - now.nanos();
    for (Request request : requests) {
      until = Math.min(until, request.endNanos() - now.nanos());
    }
    return until;
  }
}
