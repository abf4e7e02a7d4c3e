package dev.starling.core.restricted.leaf;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Mark;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.message.LongList;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.restricted.EntryHash;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Scope;
import dev.starling.crdt.Dot;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The leaf's end of one feed, downward: compares its entries with the base's, and takes values. */
final class Download {

  /** Pages begin small, so that even a short contact on a narrow link completes one. */
  private static final int FIRST_PAGE_HASHES = 64;

  /** Beyond this many processes, the keys of a leaf are moved to one round of one of them. */
  private static final int MAX_PROCESSES = 8;

  /** Beyond these, the values of one turn are shown in parts. */
  private static final int MAX_HELD_ITEMS = 4_096;

  private static final long MAX_HELD_BYTES = 1 << 20;

  private final FeedParts parts;
  private final LeafStore store;
  private final Conversion conversion;
  private final BaseClock clock;
  private final ConnectedPeer base;
  private final Scope scope;
  private final boolean hasDisk;
  private final long[] digests;

  /** The keys that are yet to be compared, ascending. */
  private final Deque<OverlayKey> keys = new ArrayDeque<>();

  /** The entries of the present page about which the base has said nothing yet. */
  private final Map<OverlayKey, Listed> page = new LinkedHashMap<>();

  /** The keys that the leaf has kept as they are, although the base has said otherwise. */
  private final Set<OverlayKey> waiting = new LinkedHashSet<>();

  /** The values that wait for the end of their turn, because it may have transactions. */
  private List<Item> held = new ArrayList<>(0);

  private long heldBytes;
  private final FeedMessage.Open request;
  private final Doubts doubts;
  private long beganMillis;
  private Standing standing = Standing.BEHIND;
  private boolean comparing = true;
  private @Nullable String lackOfMemory;
  private long fullHeapBytes;
  private int pageHashes = FIRST_PAGE_HASHES;
  private @Nullable OverlayKey pageEnd;

  /** Whether this comparison continues an earlier one, and so leaves out the first keys. */
  private boolean resumed;

  private boolean reachedEnd;
  private int setAside;

  private record Listed(Dot dot, long hash) {}

  Download(
      Now now,
      FeedParts parts,
      LeafStore store,
      Conversion conversion,
      BaseClock clock,
      Bases.Base offered,
      long feed) {
    this.parts = parts;
    this.store = store;
    this.conversion = conversion;
    this.clock = clock;
    this.base = offered.peer;
    this.scope = offered.scope;
    this.hasDisk = offered.hasDisk;
    List<Write<OverlayKey, Value.Dictionary>> readable = new ArrayList<>();
    parts.store().forEach(readable::add);
    readable.removeIf(write -> !scope.mayRead(write.key()));
    this.digests =
        new long[Math.min(FeedMessage.MAX_BUCKETS, 1 + (int) Math.sqrt(readable.size()))];
    for (var write : readable) {
      digests[EntryHash.bucket(write.key(), digests.length)] += hash(now, write);
    }
    readable.stream().map(Write::key).sorted().forEach(keys::add);
    List<Mark> marks = store.marks();
    List<Mark> asked =
        store.rounds().processes().stream()
            .filter(process -> marks.stream().noneMatch(process::isOfSameProcess))
            .limit(FeedMessage.MAX_ASKED)
            .toList();
    this.request =
        new FeedMessage.Open(
            feed,
            offered.offers,
            marks,
            LongList.wrap(digests),
            conversion.past(),
            asked,
            store.beganMillis());
    this.doubts = new Doubts(store, conversion, markOf(0));
  }

  /** After a restart, the base must tell the remaining life of an entry again. */
  private long hash(Now now, Write<OverlayKey, Value.Dictionary> write) {
    return EntryHash.of(write) + (parts.writes().isLifeEstimated(now, write) ? 1 : 0);
  }

  FeedMessage.Open request() {
    return request;
  }

  /** Returns when the data of the base began; 0 unless they include those of this leaf. */
  long beganMillis() {
    return standing == Standing.COVERS ? beganMillis : 0;
  }

  /** Returns a key that waits until the base has more of the history; null if none does. */
  @Nullable OverlayKey waitingKey() {
    return waiting.stream().filter(doubts::includes).findFirst().orElse(null);
  }

  Scope scope() {
    return scope;
  }

  Doubts doubts() {
    return doubts;
  }

  Standing standing() {
    return standing;
  }

  boolean isComparing() {
    return comparing;
  }

  /** Returns why values were dropped; null if none were. */
  @Nullable String lackOfMemory() {
    return lackOfMemory;
  }

  /** Returns whether a new feed would bring values that this one has left out. */
  boolean needsRepeat() {
    return (resumed && reachedEnd)
        || (!comparing && parts.store().heapBytes() < fullHeapBytes - fullHeapBytes / 16);
  }

  void handleOpened(Now now, FeedMessage.Opened opened) {
    standing = opened.standing();
    beganMillis = opened.beganMillis();
    doubts.handleOpened(request, opened);
    if (standing == Standing.COVERS) {
      store.forgetUnanswered();
      joinProcesses();
    }
    reportLoss(now);
    Set<Long> differing = new HashSet<>();
    opened.differing().forEach(differing::add);
    keys.removeIf(key -> !differing.contains((long) EntryHash.bucket(key, digests.length)));
    if (differing.isEmpty()) {
      finish(now, opened.round());
      store.flush(now);
    } else {
      resume();
      sendPage(now);
    }
  }

  /**
   * Each restart of a base would make the requests longer. A single mark includes all earlier
   * rounds, and once another process covers it, it is unlikely to be lost.
   */
  private void joinProcesses() {
    List<Mark> marks = request.marks();
    if (request.asked().size() >= MAX_PROCESSES
        && marks.size() == 1
        && !marks.get(0).isOfSameProcess(markOf(0))) {
      store.rounds().replace(mark -> !mark.isOfSameProcess(marks.get(0)), marks.get(0));
    }
  }

  /** Otherwise short contacts would be spent on the hashes of the same first keys. */
  private void resume() {
    OverlayKey compared = store.comparedKey();
    if (compared != null) {
      resumed = true;
      keys.removeIf(key -> key.compareTo(compared) <= 0);
      parts.links().send(base.node(), new FeedMessage.Page(compared, LongList.EMPTY));
    }
  }

  private void sendPage(Now now) {
    page.clear();
    List<Long> hashes = new ArrayList<>();
    OverlayKey last = null;
    while (!keys.isEmpty() && hashes.size() < pageHashes) {
      last = keys.remove();
      var write = parts.store().write(last);
      if (write != null) {
        long hash = hash(now, write);
        hashes.add(hash);
        if (store.unconfirmed(last) == null) {
          page.put(last, new Listed(write.dot(), hash));
        }
      }
    }
    pageHashes = Math.min(4 * pageHashes, FeedMessage.MAX_HASHES);
    pageEnd = keys.isEmpty() ? null : last;
    parts.links().send(base.node(), new FeedMessage.Page(pageEnd, LongList.copyOf(hashes)));
  }

  /** Writes of this leaf are about to be confirmed. Values that have arrived before are older. */
  void handleWritten() {
    held.removeIf(item -> {
      Unconfirmed own = store.unconfirmed(item.key());
      return own != null && !own.isDelayed();
    });
  }

  void handleValues(Now now, FeedMessage.Values values) {
    held.addAll(values.items());
    heldBytes += values.items().stream().mapToLong(Scope::weight).sum();
    if (values.more() && held.size() < MAX_HELD_ITEMS && heldBytes < MAX_HELD_BYTES) {
      return;
    }
    Map<OverlayKey, Item> taken = new LinkedHashMap<>();
    Set<OverlayKey> aside = new LinkedHashSet<>();
    for (Item item : withRemovals(values)) {
      Unconfirmed own = store.unconfirmed(item.key());
      waiting.remove(item.key());
      if (own == null && scope.mayRead(item.key()) && takes(now, item, aside)) {
        taken.put(item.key(), prolonged(item));
      } else if (own != null
          && own.isDelayed()
          && item.value() != null
          && item.stamp() > own.stamp()) {
        store.put(store.numbered(own)); // It needs no room to lose.
      }
    }
    store.setAside(aside);
    setAside += aside.size();
    try {
      parts.writes().stage(now, taken.values(), true);
    } catch (OverlayException full) {
      lackOfMemory = full.getMessage();
      taken
          .values()
          .removeIf(item ->
              Scope.bytes(item.key(), item.value())
                  > Scope.bytes(item.key(), parts.store().get(item.key())));
      parts.writes().stage(now, taken.values(), false);
      fullHeapBytes = parts.store().heapBytes();
    }
    Mark round = markOf(values.round());
    for (Item item : taken.values()) {
      if (item.value() == null) {
        doubts.handleRemoved(item.key(), round, 0);
      } else {
        doubts.handleWritten(item.key(), round);
      }
    }
    if (!taken.isEmpty()) {
      mark(now, values.round());
    }
    reportLoss(now);
    if (values.lacked() != null && keys.isEmpty()) {
      finish(now, values.round());
    } else if (values.lacked() != null) {
      store.setComparedKey(pageEnd);
      sendPage(now);
    }
    store.flush(now);
  }

  /** Also if no value differs: removals may be lost, and they have left no trace. */
  private void reportLoss(Now now) {
    if (standing == Standing.GONE && !scope.readable.isEmpty()) {
      String text =
          "%s lacks data that this leaf had, as after the loss or restore of a disk, so some removed keys may return. This leaf repeats its own removals and sends its writable values again if they depend on that data"
              .formatted(base.node());
      String others =
          setAside == 0
              ? ""
              : ". Those that it may only read ("
                  + setAside
                  + ") "
                  + store.describeAside(
                      "\"starling recover\" shows them; write them on a base, unless they were removed on purpose");
      parts.problems().occurred(now, ProblemCause.HISTORY_LOST, "shared data", 1, text + others);
    }
  }

  /** Takes the held values, and the keys that the base lacks as removals older than any value. */
  private List<Item> withRemovals(FeedMessage.Values values) {
    List<Item> items = held;
    held = new ArrayList<>(0);
    heldBytes = 0;
    items.forEach(item -> page.remove(item.key()));
    if (values.lacked() != null) {
      Set<Long> lacked = new HashSet<>();
      values.lacked().forEach(lacked::add);
      page.forEach((key, listed) -> {
        var own = parts.store().write(key);
        if (own != null && own.dot().equals(listed.dot()) && lacked.contains(listed.hash())) {
          items.add(Item.removal(key, -1));
        }
      });
    }
    return items;
  }

  /**
   * Returns whether an item replaces what this leaf has. If not, the leaf may send that instead.
   */
  private boolean takes(Now now, Item item, Set<OverlayKey> aside) {
    var own = parts.store().write(item.key());
    if (item.is(own)) {
      parts.writes().announceLife(now, prolonged(item));
      return false;
    } else if (own == null && conversion.hadSeen(item)) {
      store.send(item.key(), item.stamp());
      return false;
    } else if (standing == Standing.COVERS || !doubts.includes(item.key()) || isNewer(item, own)) {
      return true;
    } else if (standing == Standing.BEHIND) {
      waiting.add(item.key());
      return false;
    }
    long stamp = own == null ? store.rounds().removedStamp(item.key()) : own.stamp();
    if (scope.mayWrite(item.key()) && (own != null || stamp > 0)) {
      store.send(item.key(), stamp);
      return false;
    } else if (own != null && !own.value().equals(item.value())) {
      aside.add(item.key());
    }
    return true;
  }

  /** Returns whether an item would win, whatever the rounds that the base lacks have done. */
  private boolean isNewer(Item item, @Nullable Write<OverlayKey, Value.Dictionary> own) {
    if (own != null) {
      return item.stamp() >= own.stamp();
    }
    long removedStamp = store.rounds().removedStamp(item.key());
    return removedStamp > 0
        ? item.stamp() > removedStamp
        : HybridClock.millisOf(item.stamp())
            > store.fedMillis(mark -> !mark.isOfSameProcess(markOf(0)));
  }

  /** A renewal may wait for its turn at the base, and must not come too late. */
  private Item prolonged(Item item) {
    long lagMillis =
        Objects.requireNonNull(parts.peers().leafPace(base.node())).syncInterval().toMillis()
            + 1_000;
    return item.lifeMillis() == 0
        ? item
        : new Item(item.key(), item.stamp(), item.value(), item.lifeMillis() + lagMillis, null);
  }

  private void finish(Now now, long round) {
    reachedEnd = true;
    comparing = resumed;
    page.clear();
    store.setComparedKey(null);
    if (!resumed && standing != Standing.BEHIND) {
      boolean needsMark = standing == Standing.GONE || store.marks().isEmpty();
      if (standing == Standing.GONE) {
        store.rounds().replace(mark -> !doubts.baseHas(mark), markOf(round));
        store.setBeganMillis(0);
      }
      if (!conversion.isDone()) {
        store.rounds().raiseFloor(markOf(round));
      }
      standing = Standing.COVERS;
      conversion.finish();
      if (needsMark) {
        mark(now, round);
      }
      if (hasDisk) {
        store.setBeganMillis(beganMillis);
      }
    }
  }

  /** The store has come to depend on a round of the base. */
  void mark(Now now, long round) {
    store.mark(now, markOf(round), standing == Standing.COVERS, clock.millis(now));
  }

  Mark markOf(long round) {
    return new Mark(base.node(), base.creation(), round);
  }
}
