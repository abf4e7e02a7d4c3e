package dev.starling.core.restricted.base;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.message.Lane;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.message.Room;
import dev.starling.core.port.Now;
import dev.starling.core.restricted.Batch;
import dev.starling.core.restricted.EntryHash;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Notes;
import dev.starling.core.restricted.Scope;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The base's end of one feed: what the leaf has yet to get, and how much room it has. */
final class ServedFeed {
  private static final long FULL_PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

  final String node;
  final Scope scope;
  final FeedMessage.Open open;
  final Standing standing;
  final OverlayKey appliedKey;

  /** What the base had of the leaf's history when the feed opened. */
  final LongList lastRounds;

  /** The acknowledgements for which the leaf waits, and whether the base waits for them now. */
  final Map<Ack, Boolean> keeps = new EnumMap<>(Ack.class);

  /** The last changes of bases that such an acknowledgement must cover. */
  final Map<Replica, Dot> confirmed;

  /** Whether the leaf has compared or written. One that comes from another swarm does neither. */
  boolean isInUse;

  /** When the next turn may begin. */
  long turnNanos;

  private final FeedParts parts;
  private final KeyIndex index;
  private final BitSet differing = new BitSet();

  /** The keys for the next turn, each with the timestamp of its last value. */
  private final Map<OverlayKey, Long> changed = new LinkedHashMap<>();

  /** The same for the present turn. */
  private final Map<OverlayKey, Long> due = new LinkedHashMap<>();

  /** What the writable entries leave of the quota, including the staged ones. May be negative. */
  private Room unused;

  private FeedMessage.@Nullable Page page;
  private final Set<Long> unmatched = new LinkedHashSet<>();
  private @Nullable OverlayKey cursor;
  private @Nullable Long fullNanos;
  private boolean owesRoom;
  private boolean overflowed;
  private int comparedKeys;

  /** Compares the digests of a leaf with the staged store. */
  ServedFeed(
      Now now,
      FeedParts parts,
      KeyIndex index,
      BaseHistory history,
      String node,
      Scope scope,
      FeedMessage.Open open) {
    this.parts = parts;
    this.index = index;
    this.node = node;
    this.scope = scope;
    this.open = open;
    this.standing = history.standing(now, open);
    this.lastRounds = standing == Standing.COVERS ? LongList.EMPTY : history.lastRounds(open);
    this.confirmed = new HashMap<>();
    this.appliedKey = Notes.APPLIED.key(Grants.canonical(node));
    history.dotsOf(open).forEach(this::relyOn);
    this.turnNanos = now.nanos();
    this.unused = Room.of(scope.grants.quotaBytes());
    long[] digests = new long[open.digests().size()];
    index.visit(
        scope,
        null,
        null,
        key -> {
          var write = parts.store().write(key);
          if (write != null) {
            digests[EntryHash.bucket(key, digests.length)] += EntryHash.of(write);
            if (scope.mayWrite(key)) {
              handleGrown(key, Scope.bytes(key, write.value()));
            }
            comparedKeys++;
          }
          return true;
        });
    for (int i = 0; i < digests.length; i++) {
      differing.set(i, digests[i] != open.digests().get(i));
    }
  }

  void relyOn(Dot change) {
    confirmed.merge(change.replica(), change, (a, b) -> a.counter() > b.counter() ? a : b);
  }

  int comparedKeys() {
    return comparedKeys;
  }

  LongList differing() {
    return LongList.wrap(differing.stream().asLongStream().toArray());
  }

  /** A writable entry has grown, or shrunk by a negative number. */
  void handleGrown(OverlayKey key, long bytes) {
    unused = unused.minus(scope.partOf(key), bytes);
  }

  Room room() {
    long commonBytes = toRoom(unused.commonBytes());
    return new Room(scope.hasBothParts() ? toRoom(unused.namedBytes()) : commonBytes, commonBytes);
  }

  private long toRoom(long unusedBytes) {
    return fullNanos != null ? 0 : Math.min(MessageCheck.MAX_COUNT - 1, Math.max(0, unusedBytes));
  }

  void handleStoreFull(Now now) {
    fullNanos = now.nanos();
  }

  /** Lets the leaf try a full store again after a pause. */
  void look(Now now) {
    if (fullNanos != null && now.nanos() - fullNanos >= FULL_PAUSE_NANOS) {
      fullNanos = null;
      owesRoom = true;
      parts.links().wake(node, Lane.STATE);
    }
  }

  /** Returns whether changes were dropped, and the leaf has got all else. It must compare again. */
  boolean needsComparison() {
    return overflowed && differing.isEmpty();
  }

  void handleChanged(OverlayKey key, long lastStamp, int maxKeys) {
    Map<OverlayKey, Long> keys = due.containsKey(key) ? due : changed;
    if (keys.containsKey(key) || changed.size() + due.size() < maxKeys) {
      keys.merge(key, lastStamp, Math::max);
    } else {
      overflowed = true;
    }
  }

  /** The leaf has the present value of a key, because it has written it. */
  void handleKnown(OverlayKey key) {
    changed.remove(key);
    due.remove(key);
  }

  boolean needsTurn() {
    return !changed.isEmpty();
  }

  void beginTurn(Now now) {
    LeafPace pace = parts.peers().leafPace(node);
    if (needsTurn() && pace != null) {
      turnNanos = now.nanos() + pace.syncInterval().toNanos();
      List<OverlayKey> keys = new ArrayList<>(changed.keySet());
      keys.sort(Comparator.comparingLong(this::stampOf));
      keys.forEach(key -> due.put(key, changed.get(key)));
      changed.clear();
      parts.links().wake(node, Lane.STATE);
    }
  }

  /** Orders values as they were written. The time of a removal is not known, so it comes first. */
  private long stampOf(OverlayKey key) {
    var write = parts.store().write(key);
    return write == null ? 0 : write.stamp();
  }

  void handlePage(FeedMessage.Page next) {
    if (page == null && next.last() != null && next.hashes().size() == 0) {
      skipTo(next.last());
    } else if (page == null && !differing.isEmpty()) {
      page = next;
      next.hashes().forEach(unmatched::add);
      parts.links().wake(node, Lane.STATE);
    }
  }

  /** Never goes back, so all pages together visit each key once. */
  private void skipTo(OverlayKey key) {
    cursor = cursor == null || cursor.compareTo(key) < 0 ? key : cursor;
  }

  /** Returns the next values of a stored round. Changes and a comparison share each message. */
  FeedMessage.@Nullable Values poll(
      Now now, CausalStore<OverlayKey, Value.Dictionary> store, long round, int maxBytes) {
    if (due.isEmpty() && page == null && !owesRoom) {
      return null;
    }
    owesRoom = false;
    Batch changes = new Batch(maxBytes);
    for (var each = due.entrySet().iterator(); each.hasNext() && !changes.isFull(); each.remove()) {
      Map.Entry<OverlayKey, Long> next = each.next();
      var write = store.write(next.getKey());
      changes.add(
          write == null ? Item.removal(next.getKey(), next.getValue()) : toItem(now, write));
    }
    Batch compared = new Batch(maxBytes);
    LongList lacked = page == null ? null : compare(now, store, page.last(), compared);
    changes.items.addAll(compared.items);
    return new FeedMessage.Values(
        open.feed(), round, changes.items, lacked, parts.writes().clockMillis(now), room());
  }

  /** Returns the hashes without a match once the page has ended; otherwise null. */
  private @Nullable LongList compare(
      Now now,
      CausalStore<OverlayKey, Value.Dictionary> store,
      @Nullable OverlayKey last,
      Batch batch) {
    index.visit(
        scope,
        cursor,
        last,
        key -> {
          cursor = key;
          var write =
              differing.get(EntryHash.bucket(key, open.digests().size())) ? store.write(key) : null;
          if (write != null && !unmatched.remove(EntryHash.of(write))) {
            batch.add(toItem(now, write));
          }
          return !batch.isFull();
        });
    if (batch.isFull()) {
      return null;
    }
    LongList lacked = LongList.copyOf(unmatched);
    unmatched.clear();
    page = null;
    if (last == null) {
      differing.clear();
    } else {
      skipTo(last);
    }
    return lacked;
  }

  private Item toItem(Now now, Write<OverlayKey, Value.Dictionary> write) {
    Item item = parts.writes().toItem(now, write);
    if (open.past() == null || differing.isEmpty() || !scope.mayWrite(write.key())) {
      return item;
    }
    Replica writer = write.dot().replica();
    Dot origin =
        new Dot(
            Replica.of(EntryHash.ofNode(writer.node()), writer.incarnation()),
            write.dot().counter());
    return new Item(item.key(), item.stamp(), item.value(), item.lifeMillis(), origin);
  }
}
