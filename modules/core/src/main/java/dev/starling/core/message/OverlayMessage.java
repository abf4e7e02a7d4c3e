package dev.starling.core.message;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages that replicate the shared state. */
public sealed interface OverlayMessage extends Message {
  @Override
  default Feature feature() {
    return Feature.OVERLAY;
  }

  @Override
  default Lane lane() {
    return Lane.STATE;
  }

  /**
   * The sender's version vector. The receiver sends the changes that are missing in it.
   *
   * @param full whether {@code vector} is complete; otherwise it contains only the entries that
   *     changed since the last state
   * @param digest hash of all current values of the sender
   * @param clockMillis the sender's wall clock, in milliseconds since the epoch; for a leaf, the
   *     confirmed time of the swarm
   * @param survey the number in the {@link StateRequest} that this answers; 0 for none
   * @param copy how much the answer to a survey proves
   * @param unadoptable whether the sender may have retired more changes than it has reported before
   */
  record State(
      boolean full,
      VersionVector vector,
      long digest,
      long clockMillis,
      long survey,
      Completeness copy,
      boolean unadoptable)
      implements OverlayMessage {
    /** Stands for the survey in a state that is sent because its receiver is silent. */
    public static final long TO_SILENT = 1L << 62;

    /** Creates a state whose retirements may be adopted. */
    public State(
        boolean full,
        VersionVector vector,
        long digest,
        long clockMillis,
        long survey,
        Completeness copy) {
      this(full, vector, digest, clockMillis, survey, copy, false);
    }

    /** Creates a state that answers no survey. */
    public State(boolean full, VersionVector vector, long digest, long clockMillis) {
      this(full, vector, digest, clockMillis, 0, Completeness.PARTIAL);
    }

    @Override
    public void check(MessageCheck check) {
      check.vector(vector);
      check.clock("clock", clockMillis);
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * A complete {@link State} with a digest in place of its vector. A receiver with another vector
   * answers with {@link StateRequest}.
   *
   * @param vectorDigest {@link VersionVector#digest} of the sender's vector
   */
  record Summary(long vectorDigest, long digest, long clockMillis) implements OverlayMessage {
    @Override
    public void check(MessageCheck check) {
      check.clock("clock", clockMillis);
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * Requests the complete {@link State}, without the parts of its vector that the sender has.
   *
   * @param groups the digests of the entries of groups of names
   * @param beginnings the digests of the oldest entries of single names
   */
  record Outline(List<Long> groups, List<Long> beginnings) implements OverlayMessage {
    public static final int MAX_DIGESTS = 65_536;

    public Outline {
      groups = List.copyOf(groups);
      beginnings = List.copyOf(beginnings);
    }

    @Override
    public void check(MessageCheck check) {
      check.range("groups", groups.size(), 0, MAX_DIGESTS);
      check.range("beginnings", beginnings.size(), 0, MAX_DIGESTS);
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * A {@link State}, {@link Fetch}, {@link Range} or {@link News} with short forms of its vectors.
   *
   * @param message the message with empty vectors
   * @param vectors one for each of those, in their order
   */
  record Abridged(OverlayMessage message, List<VectorPatch> vectors) implements OverlayMessage {
    public Abridged {
      vectors = List.copyOf(vectors);
    }

    @Override
    public void check(MessageCheck check) {
      message.check(check);
      int expected = message instanceof Fetch fetch ? fetch.held().size() : 1;
      check.range("vectors", vectors.size(), expected, expected);
      vectors.forEach(patch -> check.vector(patch.news()));
    }

    @Override
    public @Nullable Right right() {
      return message.right();
    }
  }

  /**
   * Requests the complete {@link State} of the receiver.
   *
   * @param survey a number that the answer repeats; 0 for none
   * @param urgent whether atomic calls wait for all that the answer shows
   */
  record StateRequest(long survey, boolean urgent) implements OverlayMessage {
    /** Creates a request that is not urgent. */
    public StateRequest(long survey) {
      this(survey, false);
    }

    /** Creates a request that belongs to no survey. */
    public StateRequest() {
      this(0);
    }

    @Override
    public void check(MessageCheck check) {}

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * Changes of the shared state.
   *
   * @param number number of this message on this connection; the receiver answers with {@link Ack}
   *     or {@link Nack}
   * @param more whether the sender has more changes for the receiver
   * @param packed whether the delta may be sent as one binary instead of terms
   * @param casual whether nobody waits for the acknowledgement
   */
  record Changes(
      long number,
      boolean more,
      Delta<OverlayKey, Value.Dictionary> delta,
      boolean packed,
      boolean casual)
      implements OverlayMessage {
    public Changes(
        long number, boolean more, Delta<OverlayKey, Value.Dictionary> delta, boolean packed) {
      this(number, more, delta, packed, false);
    }

    public Changes(long number, boolean more, Delta<OverlayKey, Value.Dictionary> delta) {
      this(number, more, delta, false);
    }

    /** Returns the shortest form. */
    public Changes toPacked() {
      return new Changes(number, more, delta, true, casual);
    }

    @Override
    public void check(MessageCheck check) {
      check.count("seq", number);
      check.delta(delta);
    }

    @Override
    public Right right() {
      return Right.WRITE;
    }
  }

  /**
   * The changes with that number were applied.
   *
   * @param goOn false if the sender of this message is receiving state from another member; it will
   *     send its {@link State} when it is ready for more
   * @param dropped true if they were not applied, because their sender has no right to write
   * @param term the highest one in which it has voted for another node or won; 0 if it does not say
   */
  record Ack(long number, boolean goOn, boolean dropped, long term) implements OverlayMessage {
    public Ack(long number, boolean goOn) {
      this(number, goOn, false, 0);
    }

    @Override
    public void check(MessageCheck check) {
      check.term("term", term);
      check.count("seq", number);
    }

    @Override
    public Lane lane() {
      return Lane.SIGNAL;
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * The changes with that number depend on others that are missing. {@code vector} says which ones
   * were applied. A long one has only the news since the last state.
   */
  record Nack(long number, VersionVector vector) implements OverlayMessage {
    @Override
    public void check(MessageCheck check) {
      check.count("seq", number);
      check.vector(vector);
    }

    @Override
    public Lane lane() {
      return Lane.SIGNAL;
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * The sender no longer has some changes that the receiver lacks. Asks it to pull a snapshot with
   * {@link Fetch}.
   */
  record Offer() implements OverlayMessage {
    @Override
    public void check(MessageCheck check) {}

    @Override
    public Right right() {
      return Right.WRITE;
    }
  }

  /**
   * A part of a snapshot: the current values of a range of keys.
   *
   * @param exchange identifies the transfer
   * @param vector version vector of the snapshot in the first range; empty in the others
   * @param from the first hash of the range
   * @param next the first hash after the range; 0 if the range is the last one
   * @param known writes that the receiver has seen, without their values
   * @param writes all other writes
   * @param packed whether the writes may be sent as one binary instead of terms
   */
  record Range(
      long exchange,
      VersionVector vector,
      int from,
      int next,
      List<KnownWrite> known,
      List<Write<OverlayKey, Value.Dictionary>> writes,
      boolean packed)
      implements OverlayMessage {
    public Range {
      known = List.copyOf(known);
      writes = List.copyOf(writes);
    }

    public Range(
        long exchange,
        VersionVector vector,
        int from,
        int next,
        List<KnownWrite> known,
        List<Write<OverlayKey, Value.Dictionary>> writes) {
      this(exchange, vector, from, next, known, writes, false);
    }

    /** Returns the shortest form. */
    public Range toPacked() {
      return new Range(exchange, vector, from, next, known, writes, true);
    }

    @Override
    public void check(MessageCheck check) {
      check.range("exchange", exchange, 0, Long.MAX_VALUE);
      check.vector(vector);
      known.forEach(write -> check.dot(write.dot()));
      check.writes(writes);
    }

    @Override
    public Right right() {
      return Right.WRITE;
    }
  }

  /**
   * Requests what differs between a snapshot and what the sender holds. The answer is a sequence of
   * {@link News} and {@link Range} over all hashes.
   *
   * @param exchange identifies the transfer, and is chosen by the sender of this message
   * @param held adjacent ranges from hash 0 to the end; none to end the transfer
   */
  record Fetch(long exchange, List<Held> held) implements OverlayMessage {
    public static final int MAX_HELD = 8;

    public Fetch {
      held = List.copyOf(held);
    }

    @Override
    public void check(MessageCheck check) {
      check.range("exchange", exchange, 1, Long.MAX_VALUE);
      check.range("held", held.size(), 0, MAX_HELD);
      held.forEach(range -> check.vector(range.vector()));
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * A range of hashes in which a node holds the writes of a store with that vector.
   *
   * @param next the first hash after the range; 0 if the range is the last one
   */
  record Held(int next, VersionVector vector) {}

  /**
   * A part of a snapshot without the keys of which the receiver has seen every write.
   *
   * @param checksum of all writes in the range, including those that were left out
   */
  record News(Range range, Checksum checksum) implements OverlayMessage {
    @Override
    public void check(MessageCheck check) {
      range.check(check);
      check.count("count", checksum.count());
    }

    @Override
    public Right right() {
      return Right.WRITE;
    }
  }

  /** The number of the writes in a range of hashes, and a digest of them. */
  record Checksum(long count, long digest) {}

  /** Requests more about a range of a snapshot, whose checksum did not match. */
  record Inspect(long exchange, int from, int next, Detail detail) implements OverlayMessage {
    @Override
    public void check(MessageCheck check) {
      check.range("exchange", exchange, 1, Long.MAX_VALUE);
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /** What {@link Inspect} requests. */
  enum Detail {
    /** The {@link Checksums} of the range. */
    CHECKSUMS,
    /** A {@link Range} in which all writes count as known. */
    DOTS,
    /** A {@link Range} with the values that the last {@link State} of the requester lacked. */
    VALUES
  }

  /** The checksums of the equally wide parts of the range that begins at {@code from}. */
  record Checksums(long exchange, int from, List<Checksum> parts) implements OverlayMessage {
    public static final int PARTS = 16;

    public Checksums {
      parts = List.copyOf(parts);
    }

    @Override
    public void check(MessageCheck check) {
      check.range("exchange", exchange, 1, Long.MAX_VALUE);
      check.range("parts", parts.size(), PARTS, PARTS);
      parts.forEach(part -> check.count("count", part.count()));
    }

    @Override
    public Right right() {
      return Right.WRITE;
    }
  }

  /** Asks the receiver to forward all changes of some replicas, and no longer those of others. */
  record Follow(List<Replica> start, List<Replica> stop) implements OverlayMessage {
    public static final int MAX_REPLICAS = 1_024;

    public Follow {
      start = List.copyOf(start);
      stop = List.copyOf(stop);
    }

    @Override
    public void check(MessageCheck check) {
      check.range("start", start.size(), 0, MAX_REPLICAS);
      check.range("stop", stop.size(), 0, MAX_REPLICAS);
      start.forEach(replica -> check.incarnation("incarnation", replica.incarnation()));
      stop.forEach(replica -> check.incarnation("incarnation", replica.incarnation()));
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * Between a leaf and a base: names the node from which the sender expects changes. A leaf means
   * all changes, and a base those of that leaf.
   */
  record Supplier(String node) implements OverlayMessage {
    @Override
    public void check(MessageCheck check) {}

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * How long some entries live. Sent immediately before the message that contains these entries,
   * and for the entries that expire next on a new connection.
   */
  record RemainingLives(List<RemainingLife> lives) implements OverlayMessage {
    public RemainingLives {
      lives = List.copyOf(lives);
    }

    @Override
    public void check(MessageCheck check) {
      for (RemainingLife life : lives) {
        check.stamp("stamp", life.stamp());
        check.range("remaining", life.millis(), 0, SharedEntry.MAX_TTL.toMillis());
      }
    }

    @Override
    public Right right() {
      return Right.WRITE;
    }
  }

  /**
   * How long an entry lives.
   *
   * @param stamp the timestamp of its write
   * @param millis remaining life, in milliseconds
   */
  record RemainingLife(OverlayKey key, long stamp, long millis) {}

  /** A current write that the receiver has seen. */
  record KnownWrite(OverlayKey key, Dot dot) {}
}
