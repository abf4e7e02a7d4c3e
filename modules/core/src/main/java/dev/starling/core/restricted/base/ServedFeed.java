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
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The base's end of one feed: what the leaf has yet to get, and how much room it has. */
final class ServedFeed {
  private static final long FULL_PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

  /** A leaf whose turn takes longer lags, and gets the rest of that turn key by key. */
  private static final long WHOLE_TURN_NANOS = Duration.ofSeconds(5).toNanos();

  /** A comparison passes over this many keys for about the cost of sending one. */
  private static final int VISITS_PER_UNIT = 16;

  final String node;
  final LogReader changes;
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
  private final GrantedKeys keys;
  private final BitSet differing = new BitSet();

  private @Nullable OpenPage page;
  private @Nullable OverlayKey cursor;
  private @Nullable Long fullNanos;
  private boolean owesRoom;

  /** Whether the present turn has sent nothing yet. If it stays empty, the next need not wait. */
  private boolean isTurnUnused;

  private long turnBegunNanos;

  /** Null between turns, and while the leaf compares or lags. */
  private @Nullable Basis basis;

  /** Whether the leaf keeps values back until a further message. */
  private boolean owesEnd;

  /**
   * The store in which the last turn began. While transactions wait, the leaf gets its values,
   * since later ones could be parts of those.
   *
   * @param written the keys that the leaf has written since, for which that store is too old
   * @param isWhole whether the turn itself may have transactions, so that it must show as a whole
   */
  private record Basis(
      CausalStore<OverlayKey, Value.Dictionary> store, Set<OverlayKey> written, boolean isWhole) {}

  /**
   * What a leaf asks for, and how the store of a round stands to that.
   *
   * @param relied changes that follow all writes which bases have confirmed to the leaf
   */
  record Start(FeedRequest request, Standing standing, LongList lastRounds, List<Dot> relied) {
    static Start of(Now now, FeedRequest request, BaseHistory history) {
      Standing standing = history.standing(now, request.open);
      return new Start(
          request,
          standing,
          standing == Standing.COVERS ? LongList.EMPTY : history.lastRounds(request.open),
          history.dotsOf(request.open));
    }
  }

  /** Compares the digests of a leaf with those of the round that has just been stored. */
  ServedFeed(Now now, FeedParts parts, ChangeLogs logs, Start start) {
    this.parts = parts;
    this.keys = start.request().keys;
    this.node = start.request().node;
    this.scope = start.request().scope;
    this.open = start.request().open;
    this.standing = start.standing();
    this.lastRounds = start.lastRounds();
    this.confirmed = new HashMap<>();
    this.appliedKey = Notes.APPLIED.key(Grants.canonical(node));
    this.changes =
        new LogReader(node, logs, keys.readable.stream().map(region -> region.log).toList());
    start.relied().forEach(this::relyOn);
    this.turnNanos = now.nanos();
    long[] digests = keys.takeDigests(open.digests().size());
    for (int i = 0; i < digests.length; i++) {
      differing.set(i, digests[i] != open.digests().get(i));
    }
  }

  void close() {
    changes.close();
    keys.release();
  }

  void relyOn(Dot change) {
    confirmed.merge(change.replica(), change, (a, b) -> a.counter() > b.counter() ? a : b);
  }

  LongList differing() {
    return LongList.wrap(differing.stream().asLongStream().toArray());
  }

  /** Returns what the writable entries leave of the quota, including the staged ones. */
  Room room() {
    long quotaBytes = scope.grants.quotaBytes();
    long namedBytes = keys.namedBytes();
    long common = toRoom(quotaBytes - (keys.writableBytes() - namedBytes));
    return new Room(scope.hasBothParts() ? toRoom(quotaBytes - namedBytes) : common, common);
  }

  private long toRoom(long unusedBytes) {
    return fullNanos != null ? 0 : Math.min(MessageCheck.MAX_COUNT - 1, Math.max(0, unusedBytes));
  }

  void handleStoreFull(Now now) {
    fullNanos = now.nanos();
  }

  /** Gives up a whole turn that is late, and lets the leaf try a full store again after a pause. */
  void look(Now now) {
    dropBasisIfLate(now);
    if (fullNanos != null && now.nanos() - fullNanos >= FULL_PAUSE_NANOS) {
      fullNanos = null;
      owesRoom = true;
      parts.links().wake(node, Lane.STATE);
    }
  }

  /** Returns whether changes were dropped, and the leaf has got all else. It must compare again. */
  boolean needsComparison() {
    return changes.hasMissed() && differing.isEmpty();
  }

  /** Returns whether this feed waits for something of which no input tells it. */
  boolean needsLook() {
    return standing == Standing.BEHIND
        || fullNanos != null
        || holdsNextTurn()
        || !keeps.isEmpty()
        || changes.hasMissed();
  }

  private void dropBasisIfLate(Now now) {
    if (now.nanos() - turnBegunNanos >= WHOLE_TURN_NANOS) {
      basis = null;
    }
  }

  /** Returns whether no further turn may begin, since that would mix it with a transaction. */
  boolean holdsNextTurn() {
    return basis != null && (basis.isWhole || changes.hasAtomicNews());
  }

  /** The base has answered a write of the leaf. */
  void handleWritten(OverlayKey key) {
    if (basis != null) {
      basis.written.add(key);
    }
  }

  /** Begins a turn. The logs must have all changes of the store. */
  void beginTurn(Now now, CausalStore<OverlayKey, Value.Dictionary> store, Slice slice) {
    boolean keepsUp = basis != null || (!changes.isInTurn() && differing.isEmpty());
    boolean isWhole = changes.hasAtomicNews();
    LeafPace pace = parts.peers().leafPace(node);
    turnBegunNanos = now.nanos();
    turnNanos = turnBegunNanos + (pace == null ? 0 : pace.syncInterval().toNanos());
    isTurnUnused = true;
    changes.beginTurn(slice);
    basis = keepsUp && changes.isInTurn() ? new Basis(store, new HashSet<>(), isWhole) : null;
  }

  boolean hasEndedEmptyTurn() {
    return isTurnUnused && !changes.isInTurn();
  }

  void forgetEmptyTurn() {
    isTurnUnused = false;
    turnNanos = turnBegunNanos;
  }

  void handlePage(FeedMessage.Page next) {
    if (page == null && next.last() != null && next.hashes().size() == 0) {
      skipTo(next.last());
    } else if (page == null && !differing.isEmpty()) {
      page = new OpenPage(next);
      parts.links().wake(node, Lane.STATE);
    }
  }

  /** Never goes back, so all pages together visit each key once. */
  private void skipTo(OverlayKey key) {
    cursor = cursor == null || cursor.compareTo(key) < 0 ? key : cursor;
  }

  boolean hasWork() {
    return changes.isInTurn() || page != null || owesRoom || basis != null || owesEnd;
  }

  /**
   * Returns the next values of a stored round. Changes and a comparison share each message. Returns
   * null if the keys that one call may look at have brought nothing to send.
   *
   * @param isLogged false if the store may have transactions of which the logs do not tell yet
   */
  FeedMessage.@Nullable Values poll(
      Now now,
      CausalStore<OverlayKey, Value.Dictionary> store,
      boolean isLogged,
      long round,
      int maxBytes,
      Slice slice) {
    Batch changed = new Batch(maxBytes);
    dropBasisIfLate(now);
    Basis turn = holdsNextTurn() || !isLogged ? basis : null;
    changes.poll(
        slice,
        /* sendsLatest= */ turn == null,
        (key, lastStamp) -> {
          var write = (turn == null || turn.written.contains(key) ? store : turn.store).write(key);
          changed.add(write == null ? Item.removal(key, lastStamp) : toItem(now, write));
          return !changed.isFull();
        });
    isTurnUnused &= changed.items.isEmpty();
    if (!changes.isInTurn()) {
      basis = null;
    }
    boolean more = basis != null && basis.isWhole;
    Batch compared = new Batch(maxBytes);
    LongList lacked = page == null ? null : compare(now, store, page, compared, slice);
    changed.items.addAll(compared.items);
    slice.spend(changed.items.size());
    if (changed.items.isEmpty() && lacked == null && !owesRoom && !(owesEnd && !more)) {
      return null;
    }
    owesRoom = false;
    owesEnd = more;
    return new FeedMessage.Values(
        open.feed(),
        round,
        changed.items,
        lacked,
        parts.writes().clockMillis(now),
        room(),
        owesEnd);
  }

  /** Returns the hashes without a match once the page has ended; otherwise null. */
  private @Nullable LongList compare(
      Now now,
      CausalStore<OverlayKey, Value.Dictionary> store,
      OpenPage listed,
      Batch batch,
      Slice slice) {
    OverlayKey last = listed.last;
    int[] visits = {0};
    int buckets = open.digests().size();
    int mostVisits = Slice.unitsOf(parts.slices()) * VISITS_PER_UNIT;
    boolean hasEnded =
        keys.visit(
            differing,
            buckets,
            cursor,
            last,
            key -> {
              cursor = key;
              var write = differing.get(EntryHash.bucket(key, buckets)) ? store.write(key) : null;
              if (write != null && !listed.match(EntryHash.of(write))) {
                batch.add(toItem(now, write));
              }
              visits[0] += write == null ? 1 : VISITS_PER_UNIT;
              return !batch.isFull() && visits[0] < mostVisits;
            });
    slice.spend(visits[0] / VISITS_PER_UNIT);
    if (!hasEnded) {
      return null;
    }
    page = null;
    if (last == null) {
      differing.clear();
    } else {
      skipTo(last);
    }
    return listed.unmatched();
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
