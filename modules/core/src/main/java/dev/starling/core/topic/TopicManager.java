package dev.starling.core.topic;

import dev.starling.core.api.DownReason;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Right;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.comms.TopicChannel;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.Ending;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.Protocol;
import dev.starling.core.value.OverlayLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes to the subscribers of topics, and receives for those of this node. See {@code
 * docs/internals/protocols/topics.md}.
 *
 * <p>Not thread-safe.
 */
public final class TopicManager implements Protocol {
  /** The limits of a value. They leave room for its {@link Envelope} in a message. */
  public static final OverlayLimits LIMITS =
      new OverlayLimits(
          CommsConfig.DEFAULT.maxMessageBytes() - 1_024, OverlayLimits.DEFAULT.maxDepth() - 1, 0);

  /** How long a new subscription waits for a member to confirm it. */
  public static final long ANNOUNCE_NANOS = 5_000_000_000L;

  /** For this time after a member has connected, its labels may still be on their way. */
  private static final long NEWCOMER_NANOS = 1_000_000_000;

  private static final int MAX_STREAMS = 32_768;

  private static final long MAX_BATCH_BYTES = 16 << 10;

  private final String self;
  private final PeerView peers;
  private final Membership members;
  private final BooleanSupplier joined;
  private final Audience audience;
  private final AbsentSubscribers absent;
  private final Streams streams;
  private final SilentReaders silent;
  private final Confirmations confirmations;
  private final TopicChannel channel;
  private final Gaps gaps;
  private final RestrictedTopics restricted;
  private final JoinGaps joinGaps;

  /** The last number of each received stream. Those that were used last come last. */
  private final Map<Received, Long> received = new LinkedHashMap<>(16, 0.75f, true);

  /** The same for restricted leaves, whose streams must not displace those of other nodes. */
  private final Map<Received, Long> ofRestricted = new LinkedHashMap<>(16, 0.75f, true);

  /** Members that have connected since the last publication, with the time. */
  private final Map<String, Long> newcomers = new LinkedHashMap<>();

  private final Deque<Held> held = new ArrayDeque<>(0);

  private final NavigableSet<Timeout> timeouts =
      new TreeSet<>(
          (a, b) -> Long.signum(a.endNanos == b.endNanos ? a.id - b.id : a.endNanos - b.endNanos));

  /** The gaps that publishers have named during the present input. */
  private final List<Named> named = new ArrayList<>(0);

  private long timers;
  private Subscribers subscribers = new Subscribers() {};

  private record Timeout(long endNanos, long id, Publication message) {}

  /** Publications that wait for the subscriptions of some newcomers. */
  private static final class Held {
    final Deque<Publication> messages = new ArrayDeque<>();
    boolean released;
  }

  private record Named(String from, Envelope gap) {}

  private record Received(String from, long to, long stream) {}

  /** The subscribers of this process. Called within an input, so they must only queue. */
  public interface Subscribers {
    /**
     * Returns whether the topic has subscribers, and each has taken all values.
     *
     * @param via the neighbor that has relayed them; null if none has
     */
    default boolean take(
        String topic, String from, @Nullable String via, Priority priority, List<Value> values) {
      return false;
    }

    /**
     * The same for values of this node.
     *
     * @param heapBytes their total size, or {@link Publication#UNMEASURED}
     */
    default boolean takeOwn(
        String topic, String from, Priority priority, List<Value> values, long heapBytes) {
      return take(topic, from, null, priority, values);
    }

    /** See {@link TopicChannel.Receiver#spareBytes}. */
    default long spareBytes() {
      return 0;
    }

    /** Messages of a topic were lost on their way to this node. */
    default void lost(String topic, String from, Priority priority, long count) {}

    /**
     * Messages may be missing, and nobody can count them.
     *
     * @param topic null for all topics
     */
    default void mayHaveMissed(@Nullable String topic, String why) {}
  }

  /**
   * Creates a manager without subscribers.
   *
   * @param joined whether this node has members, and knows the subscriptions of all
   */
  public TopicManager(
      CommsManager comms,
      LabelExchange labels,
      Membership members,
      PeerView peers,
      BooleanSupplier joined,
      LongSupplier random) {
    this.self = labels.snapshot().own().node();
    this.peers = peers;
    this.members = members;
    this.joined = joined;
    this.restricted =
        new RestrictedTopics(
            peers, members, labels, (topic, why) -> subscribers.mayHaveMissed(topic, why));
    this.channel = comms.topics();
    this.absent = new AbsentSubscribers(labels, members, comms, this::handleChanged);
    this.audience = new Audience(labels, absent, peers);
    this.silent = new SilentReaders(peers::silentNanos);
    this.streams =
        new Streams(channel, audience, silent, absent, comms.ledger(), random, peers.slices());
    this.gaps =
        new Gaps(members, node -> peers.grantsOf(node) == null && peers.takesPartInMessages(node));
    this.joinGaps = new JoinGaps(audience);
    this.confirmations = new Confirmations(channel, labels, members, peers);
    labels.watch(node -> {
      absent.handleLabels(node);
      handleChanged(node);
    });
    labels.listen(snapshot -> handleAudienceChanged());
    channel.deliverTo(new FromOthers());
  }

  /** Sets the subscribers of this process. Call before the first input. */
  public void deliverTo(Subscribers local) {
    subscribers = local;
  }

  /**
   * Returns the heap up to which values may be published together. No critical message can overtake
   * a critical batch, so that one is no larger than a piece of the slowest link.
   */
  public long batchBytes(String topic, Priority priority) {
    if (priority != Priority.CRITICAL) {
      return MAX_BATCH_BYTES;
    }
    // A newcomer may turn out to be a subscriber before the batch leaves.
    long bytes = held.isEmpty() ? MAX_BATCH_BYTES : 0;
    for (String node : newcomers.keySet()) {
      bytes = Math.min(bytes, criticalBatchBytes(node));
    }
    for (Audience.Subscriber each : audience.of(topic)) {
      bytes = each.live() ? Math.min(bytes, criticalBatchBytes(each.node())) : bytes;
    }
    return bytes;
  }

  /** Only a Starling node with a connection gets batches. */
  private long criticalBatchBytes(String node) {
    return peers.isGreeted(node) ? channel.pieceBytes(node) : 0;
  }

  /** Sends values that are together within the {@link #LIMITS} to all subscribers. */
  public void publish(Now now, Publication message) {
    if (!newcomers.isEmpty()) {
      try {
        awaitNewcomers(now, message.topic);
      } catch (RuntimeException | Error e) {
        message.fail(e);
        throw e;
      }
    }
    if (held.isEmpty()) {
      send(now, message);
    } else {
      held.getLast().messages.add(message);
    }
  }

  private void awaitNewcomers(Now now, String topic) {
    newcomers.values().removeIf(nanos -> now.nanos() - nanos >= NEWCOMER_NANOS);
    List<String> recent =
        newcomers.keySet().stream().filter(node -> audience.isGranted(node, topic)).toList();
    recent.forEach(newcomers::remove);
    Held batch = new Held();
    confirmations.request(
        now,
        recent,
        NEWCOMER_NANOS,
        (then, missing) -> {
          batch.released = true;
          sendReleased(then);
        });
    if (!batch.released) {
      held.add(batch);
    }
  }

  private void sendReleased(Now now) {
    while (!held.isEmpty() && held.element().released) {
      Publication next = held.element().messages.poll();
      if (next == null) {
        held.remove();
      } else {
        send(now, next);
      }
    }
  }

  /** This node leaves. Tells the subscribers about the last messages that were dropped. */
  @Override
  public void handleLeave(Now now) {
    held.forEach(batch -> batch.released = true);
    sendReleased(now);
    streams.handleLeave(now);
  }

  private void send(Now now, Publication message) {
    try {
      makeCopies(now, message);
    } catch (RuntimeException | Error e) {
      message.fail(e);
      throw e;
    }
  }

  private void makeCopies(Now now, Publication message) {
    updateJoined(now);
    joinGaps.handlePublished(now, message.topic);

    streams.publish(now, message);
    if (audience.ownId(message.topic) != Audience.NONE) {
      String from = message.speaker == null ? self : message.speaker;
      boolean taken =
          subscribers.takeOwn(
              message.topic, from, message.priority, message.values, message.heapBytes);
      SendOutcome ifCritical =
          taken ? SendOutcome.DELIVERED : SendOutcome.dropped(SendOutcome.Reason.NOT_TAKEN);
      message
          .copyFor(self, false)
          .complete(message.priority == Priority.CRITICAL ? ifCritical : SendOutcome.SENT);
    }
    if (message.timeoutNanos != Publication.NO_TIMEOUT) {
      startTimer(now, message);
    }
    message.allCopiesMade();
  }

  private void startTimer(Now now, Publication message) {
    Timeout timeout = new Timeout(now.nanos() + message.timeoutNanos, ++timers, message);
    timeouts.add(timeout);
    message.whenReported(() -> timeouts.remove(timeout));
  }

  /**
   * Waits until the members know the current labels of this process, at most {@link
   * #ANNOUNCE_NANOS}.
   *
   * @param done called once, with the members that have not confirmed in time
   */
  public void awaitKnown(Now now, Consumer<Set<String>> done) {
    awaitKnown(now, null, done);
  }

  /** The same without the restricted leaves that cannot publish to a topic, unless that is null. */
  public void awaitKnown(Now now, @Nullable String topic, Consumer<Set<String>> done) {
    confirmations.request(
        now,
        confirmations.publishers(now, node -> topic == null || restricted.mayPublish(node, topic)),
        ANNOUNCE_NANOS,
        (then, missing) -> {
          missing.forEach(confirmations::giveUp);
          done.accept(missing);
        });
  }

  /** Tells for each stream how many critical values each subscribing node has yet to confirm. */
  public void forEachUnconfirmed(ObjIntConsumer<String> action) {
    streams.forEachUnconfirmed(action);
  }

  private void updateJoined(Now now) {
    if (!joinGaps.hasJoined() && joined.getAsBoolean()) {
      joinGaps.handleJoined(now);
    }
  }

  @Override
  public void settle(Now now) {
    audience.noteOwn(now);
    if (!named.isEmpty()) {
      reportGaps(now);
    }
    if (joinGaps.hasPublished()) {
      updateJoined(now);
      joinGaps.tellNew(now, channel);
    }
  }

  private void reportGaps(Now now) {
    for (Named each : named) {
      // A subscription is not owed what was published before it began.
      if (audience.ownAgeMillis(now, each.gap().topic()) >= each.gap().stream()) {
        subscribers.mayHaveMissed(
            each.gap().topic(),
            each.from() + " has published before it knew this node, or as it left");
      }
    }
    named.clear();
  }

  /** An event of the monitor. */
  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    if (!audience.isIndexed()
        && (members.hasManyLeaves() || absent.hasManyForgotten(peers.slices()))) {
      audience.startIndex();
      streams.handleIndexed();
    }
    absent.handleMemberChanged(now, event);
    String why = gaps.after(now, event);
    if (why != null) {
      subscribers.mayHaveMissed(null, why);
    }
    restricted.handleMemberChanged(now, event);
    if (event instanceof SwarmEvent.NodeUp up) {
      joinGaps.handleUp(now, up.node());
      if (peers.isGreeted(up.node())) {
        newcomers.put(up.node(), now.nanos());
      }
      handleChanged(up.node());
      if (audience.isIndexed()) {
        dropOldNewcomers(now);
      }
    } else if (event instanceof SwarmEvent.NodeDown down) {
      handleGone(now, down.node());
      if (down.reason() != DownReason.LEFT) {
        streams.handleLost(down.node());
      }
    } else if (event instanceof SwarmEvent.NodeForgotten forgotten) {
      handleGone(now, forgotten.node());
      handleChanged(forgotten.node());
    }
    if (event instanceof SwarmEvent.NodeUp || event instanceof SwarmEvent.NodeForgotten) {
      // The labels of a member that was down end without a new snapshot.
      handleAudienceChanged();
    }
  }

  @Override
  public void handleEnded(Now now, String node, Ending ending) {
    if (ending == Ending.LEFT && absent.remove(node)) {
      handleChanged(node);
      handleAudienceChanged();
    }
  }

  private void handleGone(Now now, String node) {
    newcomers.remove(node);
    joinGaps.handleDown(node);
    confirmations.handleGone(now, node);
  }

  @Override
  public void handleRightsChanged() {
    restricted.handleRightsChanged();
    audience.changed();
    handleAudienceChanged();
  }

  /** Labels, members or their rights have changed. */
  public void handleAudienceChanged() {
    if (!audience.isIndexed()) {
      audience.changed();
      joinGaps.handleAudienceChanged();
      streams.handleAudienceChanged();
    }
  }

  /** The same for one node of a large fleet, where reading all subscribers again takes too long. */
  private void handleChanged(String node) {
    if (audience.isIndexed()) {
      audience.update(node).forEach(topic -> streams.handleChanged(topic, node));
      joinGaps.handleChanged(node);
    }
  }

  /** Otherwise the whole fleet would gather there until the next publication. */
  private void dropOldNewcomers(Now now) {
    Iterator<Long> oldest = newcomers.values().iterator();
    for (int i = 0;
        i < peers.slices().size()
            && oldest.hasNext()
            && now.nanos() - oldest.next() >= NEWCOMER_NANOS;
        i++) {
      oldest.remove();
    }
  }

  @Override
  public void advance(Now now) {
    confirmations.advance(now);
    sendReleased(now); // An error may have interrupted it.
    streams.advance(now);
    silent.advance(now);
    while (untilTimeoutNanos(now) <= 0) {
      timeouts.first().message().report();
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    long until = Math.min(confirmations.untilNextNanos(now), streams.untilNextNanos(now));
    return Math.min(until, Math.min(silent.untilNextNanos(now), untilTimeoutNanos(now)));
  }

  private long untilTimeoutNanos(Now now) {
    return timeouts.isEmpty() ? Long.MAX_VALUE : timeouts.first().endNanos() - now.nanos();
  }

  private final class FromOthers implements TopicChannel.Receiver {
    @Override
    public long spareBytes() {
      return subscribers.spareBytes();
    }

    @Override
    public boolean take(String from, @Nullable String via, Priority priority, Value body) {
      Envelope message = Envelope.of(body);
      if (message == null || message.to() != audience.ownId(message.topic())) {
        return false;
      }
      if (message.isGap()) {
        return named.add(new Named(from, message));
      }
      Received stream = new Received(from, message.to(), message.stream());
      Map<Received, Long> numbers = peers.grantsOf(from) == null ? received : ofRestricted;
      long last = numbers.getOrDefault(stream, message.settled());
      List<Value> values = message.values();
      long lost = message.number() - values.size() - last;
      if (message.number() <= last || lost < 0) {
        return false; // A duplicate, or it was overtaken on another path and counted as lost.
      }
      numbers.put(stream, message.number());
      if (numbers.size() > MAX_STREAMS) {
        numbers.remove(numbers.keySet().iterator().next());
      }
      if (lost > 0) {
        subscribers.lost(message.topic(), from, priority, lost);
      }
      return values.isEmpty() || deliver(from, via, priority, message);
    }

    /** A node that publishes in the name of another one is its relay, and needs that right. */
    private boolean deliver(
        String from, @Nullable String via, Priority priority, Envelope message) {
      String speaker = message.speaker();
      if (speaker == null) {
        return subscribers.take(message.topic(), from, via, priority, message.values());
      }
      // The base of a restricted leaf has checked that, by newer rights.
      if (peers.ownGrants() == null
          && (!peers.rights().mayRelay(from) || !peers.rights().allows(speaker, Right.SEND))) {
        subscribers.lost(message.topic(), from, priority, message.values().size());
        return false;
      }
      return subscribers.take(
          message.topic(), speaker, via == null ? from : via, priority, message.values());
    }

    @Override
    public void handle(Now now, String from, CommsMessage.TopicSync message) {
      confirmations.handleMessage(now, from, message);
    }
  }
}
