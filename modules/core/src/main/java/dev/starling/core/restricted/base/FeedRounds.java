package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.Message;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.store.GapNotes;
import dev.starling.core.port.Now;
import dev.starling.core.port.Timed;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Scope;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the writes of all restricted leaves of a base together, and feeds them from the result.
 * One round is on its way to the disk at a time. Changes are found by comparing two stores, which
 * skips their common parts.
 */
final class FeedRounds implements Timed {
  private static final long GAP_NANOS = 100_000_000;
  private static final int MAX_COMPARED_KEYS = 20_000;
  private static final int MAX_WAITING_KEYS = 1 << 20;

  private record Request(Scope scope, FeedMessage.Open open) {}

  private final FeedParts parts;
  private final BaseHistory history;
  private final Predicate<Now> mayWrite;
  private final Consumer<Now> failed;
  private final KeyIndex index = new KeyIndex();
  private final Map<String, ServedFeed> feeds = new LinkedHashMap<>();
  private final Map<String, Request> requests = new LinkedHashMap<>();
  private final Map<ServedFeed, FeedMessage.Writes> batches = new LinkedHashMap<>();
  private final NavigableSet<ServedFeed> turns =
      new TreeSet<>(
          (a, b) ->
              a.turnNanos == b.turnNanos
                  ? a.node.compareTo(b.node)
                  : Long.signum(a.turnNanos - b.turnNanos));

  /** The store that the index and the quotas describe. */
  private CausalStore<OverlayKey, Value.Dictionary> scanned;

  /** The store of the last round that is on disk. */
  private CausalStore<OverlayKey, Value.Dictionary> stored;

  /** The keys with readers that differ between these two, with their last timestamp. */
  private Map<OverlayKey, Long> changed = new LinkedHashMap<>();

  private long storedRound;
  private long allowedNanos;
  private boolean storing;

  /**
   * Indexes the store.
   *
   * @param failed must end all feeds, because the disk has refused a round
   */
  FeedRounds(
      Now now,
      FeedParts parts,
      BaseHistory history,
      Predicate<Now> mayWrite,
      Consumer<Now> failed) {
    this.parts = parts;
    this.history = history;
    this.mayWrite = mayWrite;
    this.failed = failed;
    this.scanned = parts.store();
    this.stored = scanned;
    this.allowedNanos = now.nanos();
    scanned.forEachKey(index::add);
  }

  @Nullable ServedFeed feedOf(String node) {
    return feeds.get(node);
  }

  List<ServedFeed> feeds() {
    return List.copyOf(feeds.values());
  }

  boolean isOpen(ServedFeed feed) {
    return feeds.get(feed.node) == feed;
  }

  void open(String node, Scope scope, FeedMessage.Open open) {
    requests.put(node, new Request(scope, open));
  }

  void close(String node) {
    requests.remove(node);
    ServedFeed feed = feeds.remove(node);
    if (feed != null) {
      index.unwatch(feed);
      batches.remove(feed);
      turns.remove(feed);
    }
  }

  void write(Now now, ServedFeed feed, FeedMessage.Writes batch) {
    batches.putIfAbsent(feed, batch);
    allowedNanos = batch.awaited() ? now.nanos() : allowedNanos;
  }

  @Nullable Message poll(Now now, String node, int maxBytes) {
    ServedFeed feed = feeds.get(node);
    return feed == null ? null : feed.poll(now, stored, storedRound, maxBytes);
  }

  @Override
  public long untilNextNanos(Now now) {
    return Math.min(untilRoundNanos(now), untilTurnNanos(now));
  }

  private long untilRoundNanos(Now now) {
    boolean idle =
        requests.isEmpty() && batches.isEmpty() && scanned.digest() == parts.store().digest();
    return storing || idle ? Long.MAX_VALUE : allowedNanos - now.nanos();
  }

  private long untilTurnNanos(Now now) {
    return turns.isEmpty() ? Long.MAX_VALUE : turns.first().turnNanos - now.nanos();
  }

  @Override
  public void advance(Now now) {
    if (untilRoundNanos(now) <= 0) {
      allowedNanos = now.nanos() + GAP_NANOS;
      if (mayWrite.test(now)) {
        begin(now);
      }
    }
    while (untilTurnNanos(now) <= 0) {
      Objects.requireNonNull(turns.pollFirst()).beginTurn(now);
    }
  }

  private void scan() {
    var before = scanned;
    scanned = parts.store();
    before.forEachDifference(
        scanned,
        key -> {
          if (!GapNotes.isNote(key)) {
            handleChange(key, before.write(key), scanned.get(key));
          }
        });
  }

  private void handleChange(
      OverlayKey key,
      @Nullable Write<OverlayKey, Value.Dictionary> old,
      Value.@Nullable Dictionary value) {
    List<ServedFeed> readers = index.readers(key);
    long growth = Scope.bytes(key, value) - Scope.bytes(key, old == null ? null : old.value());
    for (ServedFeed feed : readers) {
      if (growth != 0 && feed.scope.mayWrite(key)) {
        feed.handleGrown(key, growth);
      }
    }
    if (!readers.isEmpty()) {
      changed.merge(key, old == null ? 0 : old.stamp(), Math::max);
    }
    if (old == null) {
      index.add(key);
    } else if (value == null && readers.isEmpty()) {
      index.remove(key); // With readers, it stays until its removal is stored.
    }
  }

  private void begin(Now now) {
    scan();
    boolean feedsOthers = !changed.isEmpty() || !requests.isEmpty();
    if (!feedsOthers && batches.isEmpty()) {
      stored = scanned; // No leaf can tell them apart, and the old one would hold memory.
      return;
    }
    Map<ServedFeed, Consumer<Now>> answers = new LinkedHashMap<>();
    batches.forEach(
        (feed, batch) -> {
          Map<Long, Long> delayed = new ProxyWriter(parts).stage(now, feed, batch);
          scan();
          answers.put(feed, at -> confirm(at, feed, batch, delayed));
        });
    batches.clear();
    for (int keys = 0; keys < MAX_COMPARED_KEYS && !requests.isEmpty(); ) {
      String node = requests.keySet().iterator().next();
      Request request = Objects.requireNonNull(requests.remove(node));
      ServedFeed feed =
          new ServedFeed(now, parts, index, history, node, request.scope(), request.open());
      feeds.put(node, feed);
      keys += 1 + feed.comparedKeys();
      answers.put(feed, at -> start(at, feed));
    }
    long round = history.stageRound(now, feedsOthers);
    scanned = parts.store();
    storing = true;
    parts
        .writes()
        .store(
            now,
            false,
            new Durability.Callback() {
              @Override
              public void stored(Now at) {
                finish(at, round, answers);
              }

              @Override
              public void refused(Now at, String why) {
                storing = false;
                failed.accept(at);
              }
            });
  }

  private void finish(Now now, long round, Map<ServedFeed, Consumer<Now>> answers) {
    storing = false;
    stored = scanned;
    storedRound = round;
    Set<ServedFeed> touched = new LinkedHashSet<>(answers.keySet());
    changed.forEach(
        (key, lastStamp) -> {
          for (ServedFeed feed : index.readers(key)) {
            feed.handleChanged(key, lastStamp, maxWaitingKeys());
            touched.add(feed);
          }
          if (stored.get(key) == null) {
            index.remove(key);
          }
        });
    changed = new LinkedHashMap<>();
    for (ServedFeed feed : touched) {
      if (isOpen(feed)) {
        answers.getOrDefault(feed, at -> {}).accept(now);
        if (feed.needsTurn()) {
          turns.add(feed);
        }
      }
    }
  }

  /** Keys beyond the size of the store are removed ones, which a comparison finds more cheaply. */
  private int maxWaitingKeys() {
    int share = Math.max(FeedMessage.MAX_ITEMS, MAX_WAITING_KEYS / feeds.size());
    return Math.min(share, stored.size() + FeedMessage.MAX_HASHES);
  }

  private void start(Now now, ServedFeed feed) {
    index.watch(feed);
    VersionVector own =
        feed.open.past() == null
            ? VersionVector.EMPTY
            : stored.vector().byNode().getOrDefault(feed.node, VersionVector.EMPTY);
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
    for (int i = 0; i < batch.items().size(); i++) {
      Item item = batch.items().get(i);
      if (item.isIn(stored) && feed.scope.mayWrite(item.key())) {
        feed.handleKnown(item.key());
      } else if (!delayed.containsKey(batch.numbers().get(i))) {
        feed.handleChanged(item.key(), item.stamp(), maxWaitingKeys());
      }
    }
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
