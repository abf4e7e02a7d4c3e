package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.Message;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.store.LeaderWriters;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Scope;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the writes of all restricted leaves of a base together, and feeds them from the result.
 * One round is under way at a time.
 */
final class FeedRounds implements Timed {
  private static final long GAP_NANOS = 100_000_000;

  /** What the rounds need of the server. */
  interface Host {
    boolean mayWrite(Now now);

    /** Returns whether the last offer to a leaf still holds. If not, this closes its feed. */
    boolean isCurrent(String node);

    /** A feed {@linkplain ServedFeed#needsLook needs a look}. */
    void watch(String node);

    /** Must end all feeds, because the disk has refused a round. */
    void handleFailed(Now now);
  }

  private enum Phase {
    BETWEEN_ROUNDS,
    /** The round is on its way to the disk. */
    STORING,
    /** It is stored. The leaves get their answers once all its changes are in the logs. */
    LOGGING
  }

  private final FeedParts parts;
  private final BaseHistory history;
  private final Host host;
  private final ChangeLogs logs = new ChangeLogs();
  private final KeyIndex index = new KeyIndex(logs);
  private final StoreScan scan;
  private final FeedTurns turns;
  private final Map<String, ServedFeed> feeds = new HashMap<>();
  private final Map<ServedFeed, FeedMessage.Writes> batches = new LinkedHashMap<>();

  /** The requests without an answer. Each is first unprepared, then prepared, then in a round. */
  private final Map<String, FeedRequest> requests = new HashMap<>();

  private final Set<FeedRequest> unprepared = new LinkedHashSet<>();
  private final Set<FeedRequest> prepared = new LinkedHashSet<>();
  private final Queue<Consumer<Now>> answers = new ArrayDeque<>();
  private Phase phase = Phase.BETWEEN_ROUNDS;

  /** The store of the last round that is on disk. */
  private CausalStore<OverlayKey, Value.Dictionary> stored;

  private long storedRound;

  /** The number of the last round that has begun. */
  private long round;

  /** When the next round may begin. */
  private long allowedNanos;

  /** When the work that a step has left may go on. */
  private long resumeNanos;

  FeedRounds(Now now, FeedParts parts, BaseHistory history, Host host) {
    this.parts = parts;
    this.history = history;
    this.host = host;
    this.stored = parts.store();
    this.scan = new StoreScan(index, stored, parts.slices());
    this.turns = new FeedTurns(parts, logs, this::feedOf, host::watch);
    this.allowedNanos = now.nanos();
    this.resumeNanos = now.nanos();
  }

  @Nullable ServedFeed feedOf(String node) {
    return feeds.get(node);
  }

  boolean isOpen(ServedFeed feed) {
    return host.isCurrent(feed.node) && feeds.get(feed.node) == feed;
  }

  /** The leaf must have no feed, and no other request. */
  void open(String node, Scope scope, FeedMessage.Open open) {
    FeedRequest request = new FeedRequest(node, scope, open, new GrantedKeys(index, scope));
    requests.put(node, request);
    unprepared.add(request);
  }

  void close(String node) {
    FeedRequest request = requests.remove(node);
    if (request != null) {
      unprepared.remove(request);
      prepared.remove(request);
      request.keys.release();
    }
    ServedFeed feed = feeds.remove(node);
    if (feed != null) {
      batches.remove(feed);
      turns.remove(feed);
      feed.close();
    }
  }

  void write(Now now, ServedFeed feed, FeedMessage.Writes batch) {
    batches.putIfAbsent(feed, batch);
    allowedNanos = batch.awaited() ? now.nanos() : allowedNanos;
  }

  /** Does what a feed has waited for without an input. */
  void look(Now now, ServedFeed feed) {
    feed.look(now);
    turns.schedule(feed);
  }

  @Nullable Message poll(Now now, String node, int maxBytes) {
    ServedFeed feed = feeds.get(node);
    if (feed == null || !host.isCurrent(node)) {
      return null;
    }
    return turns.poll(now, feed, stored, phase != Phase.LOGGING, storedRound, maxBytes);
  }

  @Override
  public long untilNextNanos(Now now) {
    boolean hasRest = !scan.isComplete() || phase == Phase.LOGGING || !unprepared.isEmpty();
    return Math.max(
        resumeNanos - now.nanos(),
        hasRest ? 0 : Math.min(untilRoundNanos(now), turns.untilNextNanos(now)));
  }

  private long untilRoundNanos(Now now) {
    boolean idle =
        prepared.isEmpty()
            && batches.isEmpty()
            && !scan.hasUnlogged()
            && stored.digest() == parts.store().digest();
    return phase != Phase.BETWEEN_ROUNDS || idle ? Long.MAX_VALUE : allowedNanos - now.nanos();
  }

  /** Gives each kind of work a slice of its own, so that writes wait for no comparison. */
  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) > 0) {
      return;
    }
    scan.advance(new Slice(parts.slices()));
    if (scan.isComplete()) {
      prepare();
      if (phase == Phase.LOGGING) {
        finishRound(now);
      } else if (untilRoundNanos(now) <= 0) {
        allowedNanos = now.nanos() + GAP_NANOS;
        if (host.mayWrite(now)) {
          beginRound(now);
        }
      }
    }
    // A turn in the middle of the logging would leave the rest of that round to the next interval.
    if (phase != Phase.LOGGING) {
      turns.beginTurns(now, stored);
    }
    turns.serveQueue(now);
    if (untilNextNanos(now) <= 0) {
      resumeNanos = now.nanos() + Slice.PAUSE_NANOS;
    }
  }

  /** Requests take turns, so a leaf with few keys does not wait for one with many. */
  private void prepare() {
    index.search(new Slice(parts.slices()));
    for (Slice slice = new Slice(parts.slices());
        slice.hasRoom() && !unprepared.isEmpty();
        slice.spend(4)) {
      FeedRequest request = unprepared.iterator().next();
      unprepared.remove(request);
      boolean isReady = request.keys.prepare(request.open.digests().size(), scan.store(), slice);
      (isReady ? prepared : unprepared).add(request);
    }
  }

  private void beginRound(Now now) {
    scan.moveTo(parts.store());
    boolean feedsOthers = scan.hasUnlogged() || !prepared.isEmpty();
    if (!feedsOthers && batches.isEmpty()) {
      if (scan.isComplete()) {
        stored = scan.store(); // No leaf can tell them apart, and the old one would hold memory.
      }
      return;
    }
    stageBatches(now);
    judgeRequests(now);
    if (!batches.isEmpty() || !prepared.isEmpty()) {
      allowedNanos = now.nanos();
    }
    round = history.stageRound(now, feedsOthers || !scan.isComplete());
    scan.moveTo(parts.store());
    phase = Phase.STORING;
    parts
        .writes()
        .store(
            now,
            false,
            new Durability.Callback() {
              @Override
              public void stored(Now at) {
                phase = Phase.LOGGING;
                finishRound(at);
              }

              @Override
              public void refused(Now at, String why) {
                phase = Phase.BETWEEN_ROUNDS;
                answers.clear();
                host.handleFailed(at);
              }
            });
  }

  private void stageBatches(Now now) {
    // Each round waits for the disk, so it takes more writes than one slice would.
    Slice slice = new Slice(2 * Slice.unitsOf(parts.slices()));
    while (slice.hasRoom() && !batches.isEmpty()) {
      ServedFeed feed = batches.keySet().iterator().next();
      FeedMessage.Writes batch = Objects.requireNonNull(batches.remove(feed));
      slice.spend(Slice.LEAF + 2 * batch.items().size());
      if (isOpen(feed)) {
        Map<Long, Long> delayed = new ProxyWriter(parts).stage(now, feed, batch);
        scan.moveTo(parts.store());
        answers.add(at -> confirm(at, feed, batch, delayed));
      }
    }
  }

  private void judgeRequests(Now now) {
    for (Slice slice = new Slice(parts.slices());
        slice.hasRoom() && !prepared.isEmpty();
        slice.spend(Slice.LEAF)) {
      FeedRequest request = prepared.iterator().next();
      prepared.remove(request);
      ServedFeed.Start start = ServedFeed.Start.of(now, request, history);
      answers.add(at -> start(at, start));
    }
  }

  private void finishRound(Now now) {
    if (!scan.isComplete()) {
      return;
    }
    stored = scan.store();
    storedRound = round;
    logs.handleStored(stored.size());
    scan.log(new Slice(parts.slices()));
    if (!scan.hasUnlogged()) {
      phase = Phase.BETWEEN_ROUNDS;
      while (!answers.isEmpty()) {
        answers.remove().accept(now);
      }
    }
  }

  private void start(Now now, ServedFeed.Start start) {
    String node = start.request().node;
    if (!host.isCurrent(node) || !requests.remove(node, start.request())) {
      return;
    }
    ServedFeed feed = new ServedFeed(now, parts, logs, start);
    feeds.put(node, feed);
    turns.schedule(feed);
    VersionVector own = VersionVector.EMPTY;
    if (feed.open.past() != null) {
      var byName = stored.vector().byNode();
      for (String name : List.of(feed.node, LeaderWriters.nameOf(feed.node))) {
        own = own.join(byName.getOrDefault(name, VersionVector.EMPTY));
      }
    }
    parts
        .links()
        .send(
            feed.node,
            new FeedMessage.Opened(
                feed.open.feed(),
                storedRound,
                feed.standing,
                history.isRelated(feed.open),
                feed.differing(),
                own,
                parts.writes().clockMillis(now),
                feed.room(),
                feed.lastRounds,
                history.beganMillis(now)));
  }

  /**
   * The leaf has ignored the values of these keys so far, so it gets those that differ from its
   * own.
   */
  private void confirm(
      Now now, ServedFeed feed, FeedMessage.Writes batch, Map<Long, Long> delayed) {
    if (!isOpen(feed)) {
      return;
    }
    for (int i = 0; i < batch.items().size(); i++) {
      Item item = batch.items().get(i);
      feed.handleWritten(item.key());
      if (item.isIn(stored) && feed.scope.mayWrite(item.key())) {
        feed.changes.handleKnown(item.key());
      } else if (!delayed.containsKey(batch.numbers().get(i))) {
        feed.changes.owe(item.key(), StoreScan.stampOf(stored.write(item.key())), item.stamp());
      }
    }
    turns.schedule(feed);
    parts
        .links()
        .send(
            feed.node,
            new FeedMessage.Written(
                feed.open.feed(),
                storedRound,
                delayed,
                parts.writes().clockMillis(now),
                feed.room()));
  }
}
