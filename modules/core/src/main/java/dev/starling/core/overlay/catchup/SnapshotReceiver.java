package dev.starling.core.overlay.catchup;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.Checksum;
import dev.starling.core.message.OverlayMessage.Detail;
import dev.starling.core.message.OverlayMessage.KnownWrite;
import dev.starling.core.overlay.store.CollisionLimit;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a snapshot of another member, from what that member sends and what this node holds.
 *
 * <p>The source leaves out what this node has seen. That hides removals, so it adds a checksum of
 * the whole range. If the rebuilt range has another one, this node asks for the checksums of its
 * parts, and at last for the dots of a small part.
 *
 * <p><b>Invariant.</b> A range for which no request is open has exactly the writes of the snapshot,
 * except some that the store of this node has replaced and that the merge would drop anyway.
 */
final class SnapshotReceiver {
  /** Maximum number of inspections that the source has yet to answer. */
  static final int MAX_ASKED = 256;

  /** So many dots cost about as much as finding one difference by checksums. */
  private static final int DOTS_PER_DIFFERENCE = 32;

  /** A range of which an answer is due. The detail is null for the answer to a fetch. */
  private record Request(HashRange range, @Nullable Detail detail) {}

  final String source;

  private final ReceivedRanges received;

  /** The store of this node as it was described to the source. */
  private final CausalStore<OverlayKey, Value.Dictionary> described;

  private final Deque<Request> asked = new ArrayDeque<>();
  private final Deque<OverlayMessage.Inspect> unasked = new ArrayDeque<>();
  private long exchange;
  private @Nullable VersionVector vector;

  /**
   * Starts an attempt.
   *
   * @param exchange the number of a fetch
   */
  SnapshotReceiver(
      String source,
      long exchange,
      ReceivedRanges received,
      CausalStore<OverlayKey, Value.Dictionary> local) {
    this.source = source;
    this.exchange = exchange;
    this.received = received;
    this.described = local;
    asked.add(new Request(HashRange.ALL, null));
  }

  long exchange() {
    return exchange;
  }

  /** Returns the message that starts this attempt. */
  OverlayMessage request() {
    return new OverlayMessage.Fetch(exchange, received.held(described.vector()));
  }

  /** Returns the next inspection that may be sent; null if there is none. */
  OverlayMessage.@Nullable Inspect pollInspection() {
    OverlayMessage.Inspect inspect = asked.size() < MAX_ASKED ? unasked.poll() : null;
    if (inspect != null) {
      asked.add(new Request(HashRange.of(inspect.from(), inspect.next()), inspect.detail()));
    }
    return inspect;
  }

  boolean isComplete() {
    return asked.isEmpty() && unasked.isEmpty();
  }

  /** Returns whether a node with that vector has all changes of the snapshot. */
  boolean isObsolete(VersionVector local) {
    return vector != null && local.covers(vector);
  }

  /**
   * Adds a range. Ignores it if it is not the next one.
   *
   * @param checksum of the whole range if writes were left out; otherwise null
   * @param local the store of this node. It supplies values that the sender left out, unless they
   *     were replaced in the meantime
   * @return whether the range was added
   * @throws IllegalArgumentException if it contradicts the request or the vector of the snapshot
   */
  boolean take(
      OverlayMessage.Range range,
      @Nullable Checksum checksum,
      CausalStore<OverlayKey, Value.Dictionary> local) {
    if (!isNext(range.exchange(), range.from())) {
      return false;
    }
    VersionVector theirs = vector == null ? range.vector() : vector;
    vector = theirs;
    Request request = asked.remove();
    HashRange part = HashRange.of(range.from(), range.next());
    if (part.end() > request.range().end() || (checksum != null && request.detail() != null)) {
      throw new IllegalArgumentException(part + " does not answer " + request);
    } else if (part.end() < request.range().end()) {
      asked.addFirst(
          new Request(new HashRange(part.end(), request.range().end()), request.detail()));
    }
    List<Write<OverlayKey, Value.Dictionary>> writes = arrived(range, part, theirs);
    boolean allFound = addKnown(range, part, local, writes);
    if (checksum != null) {
      addLeftOut(range, part, theirs, writes);
      compare(part, checksum, writes);
    } else if (!allFound && request.detail() != Detail.VALUES) {
      inspect(part, Detail.VALUES);
    }
    received.put(part, theirs, writes, local.vector());
    return true;
  }

  /** Same as the other {@code take} for checksums. */
  boolean take(OverlayMessage.Checksums checksums) {
    if (!isNext(checksums.exchange(), checksums.from())) {
      return false;
    }
    Request request = asked.remove();
    if (request.detail() != Detail.CHECKSUMS) {
      throw new IllegalArgumentException("checksums do not answer " + request);
    }
    for (int i = 0; i < OverlayMessage.Checksums.PARTS; i++) {
      HashRange part = request.range().part(i);
      compare(part, checksums.parts().get(i), received.writesIn(part));
    }
    return true;
  }

  private boolean isNext(long answered, int from) {
    return answered == exchange && !asked.isEmpty() && asked.element().range().first() == from;
  }

  private static List<Write<OverlayKey, Value.Dictionary>> arrived(
      OverlayMessage.Range range, HashRange part, VersionVector theirs) {
    // All keys of one hash code are in the same range.
    CollisionLimit collisions = new CollisionLimit(CausalStore.empty());
    boolean allFit =
        CollisionLimit.surelyAllows(
            range.writes().stream().map(Write::key).toList(), CausalStore.empty());
    List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>(range.writes().size());
    for (Write<OverlayKey, Value.Dictionary> write : range.writes()) {
      long hash = HashRange.hashOf(write);
      if (!theirs.contains(write.dot()) || hash < part.from() || hash >= part.end()) {
        throw new IllegalArgumentException(write.dot() + " is not in " + part + " of " + theirs);
      }
      if (allFit || collisions.allows(write.key())) {
        writes.add(write);
      }
    }
    return writes;
  }

  /** Adds the writes that are listed without values. Returns false if a value is needed. */
  private boolean addKnown(
      OverlayMessage.Range range,
      HashRange part,
      CausalStore<OverlayKey, Value.Dictionary> local,
      List<Write<OverlayKey, Value.Dictionary>> writes) {
    if (range.known().isEmpty()) {
      return true;
    }
    Map<Dot, Write<OverlayKey, Value.Dictionary>> held = new HashMap<>();
    received.writesIn(part).forEach(write -> held.put(write.dot(), write));
    boolean allFound = true;
    for (KnownWrite known : range.known()) {
      described.writes(known.key()).forEach(write -> held.put(write.dot(), write));
      local.writes(known.key()).forEach(write -> held.put(write.dot(), write));
      Write<OverlayKey, Value.Dictionary> write = held.get(known.dot());
      if (write != null) {
        writes.add(write);
      } else {
        allFound &= local.vector().contains(known.dot());
      }
    }
    return allFound;
  }

  /** Adds what this node holds of the keys that are not listed, if the source has seen it. */
  private void addLeftOut(
      OverlayMessage.Range range,
      HashRange part,
      VersionVector theirs,
      List<Write<OverlayKey, Value.Dictionary>> writes) {
    Set<OverlayKey> listed = new HashSet<>();
    range.writes().forEach(write -> listed.add(write.key()));
    range.known().forEach(known -> listed.add(known.key()));
    List<Write<OverlayKey, Value.Dictionary>> held = received.writesIn(part);
    new HashRange(Math.max(part.from(), received.end()), part.end())
        .writesIn(described)
        .forEach(held::add);
    for (Write<OverlayKey, Value.Dictionary> write : held) {
      if (theirs.contains(write.dot()) && !listed.contains(write.key())) {
        writes.add(write);
      }
    }
  }

  private void compare(
      HashRange range, Checksum theirs, List<Write<OverlayKey, Value.Dictionary>> writes) {
    Checksum ours = HashRange.checksum(writes);
    if (!ours.equals(theirs)) {
      long differences = Math.max(Math.abs(ours.count() - theirs.count()), 1);
      boolean small =
          theirs.count() <= differences * DOTS_PER_DIFFERENCE
              || range.width() < OverlayMessage.Checksums.PARTS;
      inspect(range, small ? Detail.DOTS : Detail.CHECKSUMS);
    }
  }

  private void inspect(HashRange range, Detail detail) {
    OverlayMessage.Inspect last = unasked.peekLast();
    boolean joins =
        last != null
            && detail != Detail.CHECKSUMS
            && last.detail() == detail
            && last.next() != 0
            && last.next() == range.first();
    int from = joins ? unasked.removeLast().from() : range.first();
    unasked.add(new OverlayMessage.Inspect(exchange, from, range.next(), detail));
  }

  /** Returns the snapshot. Valid once, when it is complete. */
  CausalStore<OverlayKey, Value.Dictionary> store() {
    return vector == null ? CausalStore.empty() : received.drainTo(vector);
  }
}
