package dev.starling.core.message;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The grants and shared data between a restricted leaf and its base. See {@code
 * docs/internals/protocols/restricted-leaves.md}.
 */
public sealed interface FeedMessage extends Message {
  int MAX_ITEMS = 256;
  int MAX_MARKS = 16;
  int MAX_ASKED = 32;
  int MAX_BUCKETS = 256;
  int MAX_HASHES = 1_024;

  @Override
  default Lane lane() {
    return Lane.STATE;
  }

  /** A message of the leaf. The base checks each key against the grants. */
  sealed interface Up extends FeedMessage {
    @Override
    default @Nullable Right right() {
      return null;
    }
  }

  /** A message of the base. */
  sealed interface Down extends FeedMessage {
    @Override
    default @Nullable Right right() {
      return Right.WRITE;
    }
  }

  /** Names the data that one process of a base had in one of its rounds. */
  record Mark(String node, long creation, long round) {
    public boolean isOfSameProcess(Mark that) {
      return creation == that.creation && node.equals(that.node);
    }
  }

  /** Whether a base has all data that have fed a leaf, best first. */
  enum Standing {
    COVERS,
    /** It lacks some, which another node may still have. */
    BEHIND,
    /** It lacks some, and no longer expects them. */
    GONE
  }

  /**
   * A value or a removal.
   *
   * @param stamp for a removal, that of the removed value
   * @param value null for a removal
   * @param lifeMillis what is left of its time to live; 0 if it has none
   * @param origin for a leaf that was a replica: the dot of the value, with a hash for its node
   */
  record Item(
      OverlayKey key,
      long stamp,
      Value.@Nullable Dictionary value,
      long lifeMillis,
      @Nullable Dot origin) {
    public static Item removal(OverlayKey key, long stamp) {
      return new Item(key, stamp, null, 0, null);
    }

    /** Returns whether a store shows exactly this value, or lacks the key of this removal. */
    public boolean isIn(CausalStore<OverlayKey, Value.Dictionary> store) {
      return is(store.write(key));
    }

    /** The same for the newest write of this key, which is null if the key has none. */
    public boolean is(@Nullable Write<OverlayKey, Value.Dictionary> write) {
      return write == null ? value == null : write.stamp() == stamp && write.value().equals(value);
    }

    void check(MessageCheck check) {
      check.range("stamp", stamp, 0, HybridClock.MAX_STAMP);
      check.range("life", lifeMillis, 0, SharedEntry.MAX_TTL.toMillis());
    }
  }

  /**
   * Tells the grants, and ends the feed if there is one.
   *
   * @param refusal why the base cannot feed the leaf now; empty if it can
   * @param durable whether the base has a data directory
   */
  record Offer(List<String> grants, String refusal, long clockMillis, boolean durable)
      implements Down {
    @Override
    public @Nullable Right right() {
      return null;
    }

    @Override
    public void check(MessageCheck check) {
      check.clock("clock", clockMillis);
    }
  }

  /**
   * Begins a feed.
   *
   * @param feed repeated in all answers
   * @param offers how many offers the leaf has read on this connection
   * @param digests of the leaf's entries, by the hash of their keys
   * @param past null unless the leaf was a replica: the last changes that it has of ordinary nodes
   * @param asked rounds of further processes, on which only single keys depend
   * @param beganMillis when the data that have fed the leaf began; 0 if no base had them on disk,
   *     or the leaf does not know
   */
  record Open(
      long feed,
      long offers,
      List<Mark> marks,
      LongList digests,
      @Nullable VersionVector past,
      List<Mark> asked,
      long beganMillis)
      implements Up {

    /** Returns the processes of {@link Opened#has}, in its order. */
    public List<Mark> named() {
      return Stream.concat(marks.stream(), asked.stream()).toList();
    }

    @Override
    public void check(MessageCheck check) {
      check.range("the number of marks", marks.size(), 0, MAX_MARKS);
      check.range("the length of asked", asked.size(), 0, MAX_ASKED);
      check.range("the number of digests", digests.size(), 1, MAX_BUCKETS);
      check.range("the length of vector", past == null ? 0 : past.size(), 0, MAX_MARKS);
    }
  }

  /**
   * Answers {@link Open}.
   *
   * @param related whether the base has any part of the leaf's history
   * @param differing the indexes of the digests that differ
   * @param own for a leaf that was a replica: those of its own changes that the base has
   * @param has unless it covers the marks: the base's last round of each {@linkplain Open#named
   *     named} process, or 0
   * @param beganMillis when the data of the base began; 0 if it does not tell
   */
  record Opened(
      long feed,
      long round,
      Standing standing,
      boolean related,
      LongList differing,
      VersionVector own,
      long clockMillis,
      Room room,
      LongList has,
      long beganMillis)
      implements Down {
    @Override
    public void check(MessageCheck check) {
      check.range("the length of has", has.size(), 0, MAX_MARKS + MAX_ASKED);
      check.range("the length of differing", differing.size(), 0, MAX_BUCKETS);
      check.count("round", round);
      check.vector(own);
      check.clock("clock", clockMillis);
      room.check(check);
    }
  }

  /**
   * Lists the next entries of the leaf whose digests differ, in the order of their keys.
   *
   * @param last the last key of this page; null if it reaches to the end
   * @param hashes if there are none, the base skips the keys up to {@code last} without an answer
   */
  record Page(@Nullable OverlayKey last, LongList hashes) implements Up {
    @Override
    public void check(MessageCheck check) {
      check.range("the number of hashes", hashes.size(), 0, MAX_HASHES);
    }
  }

  /**
   * Carries the newest values of keys.
   *
   * @param lacked null unless this ends a {@link Page}: its hashes that the base does not have
   * @param more whether a transaction may go on in the next message, so that the items should wait
   */
  record Values(
      long feed,
      long round,
      List<Item> items,
      @Nullable LongList lacked,
      long clockMillis,
      Room room,
      boolean more)
      implements Down {
    @Override
    public void check(MessageCheck check) {
      check.count("round", round);
      items.forEach(item -> item.check(check));
      check.clock("clock", clockMillis);
      room.check(check);
    }
  }

  /**
   * Asks the base to write. The next such message follows only after {@link Written}.
   *
   * @param series a random number of the process that has numbered the items
   * @param numbers one for each item, ascending
   * @param awaited whether a caller waits for the answer
   * @param sure the numbers of the removals whose values this base has seen, although it is behind
   */
  record Writes(long series, LongList numbers, List<Item> items, boolean awaited, LongList sure)
      implements Up {
    @Override
    public void check(MessageCheck check) {
      check.range("the length of sure", sure.size(), 0, items.size());
      check.range("the number of items", items.size(), 1, MAX_ITEMS);
      check.range("the length of numbers", numbers.size(), items.size(), items.size());
      for (int i = 0; i < numbers.size(); i++) {
        check.range(
            "numbers", numbers.get(i), i == 0 ? 1 : numbers.get(i - 1) + 1, MessageCheck.MAX_COUNT);
      }
      items.forEach(item -> item.check(check));
    }
  }

  /**
   * Confirms that the last {@link Writes} are on the base's disk, or had lost to later values.
   *
   * @param delayed the exceptions: their numbers, and the room that each needs in bytes
   */
  record Written(long feed, long round, Map<Long, Long> delayed, long clockMillis, Room room)
      implements Down {
    @Override
    public void check(MessageCheck check) {
      check.count("round", round);
      delayed.values().forEach(bytes -> check.count("delayed", bytes));
      check.clock("clock", clockMillis);
      room.check(check);
    }
  }

  /** Asks for {@link Kept} once enough nodes have all that the base has now. */
  record Keep(Ack ack) implements Up {
    @Override
    public void check(MessageCheck check) {}
  }

  /** Answers {@link Keep}. */
  record Kept(long feed, Ack ack) implements Down {
    @Override
    public void check(MessageCheck check) {}
  }

  /** Ends the feed, because the leaf turns to another base. */
  record Close() implements Up {
    @Override
    public void check(MessageCheck check) {}
  }
}
