package dev.starling.core.overlay.retirement;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.store.GapNotes;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Notes the changes of earlier incarnations that are still missing when those of a later one
 * arrive. The earlier ones would otherwise look complete as soon as their node is forgotten. A note
 * is an entry of the store, so it survives restarts and reaches each node that could retire them.
 */
public final class Gaps {
  /** A note names the oldest incarnations with missing changes, and the latest. */
  private static final int MAX_INCARNATIONS = 64;

  private static final Value AWAITED = Value.of("awaited");

  /** Writes to the store. */
  public interface Writer {
    /** Writes a note, or removes it if it is null. Runs {@code refused} if the disk fails. */
    void write(Now now, OverlayKey key, Value.@Nullable Dictionary note, Runnable refused);
  }

  private final OverlayReplica replica;
  private final OverlayMembers members;
  private final Writer writer;

  /** The notes that could not be written yet, by node. */
  private final Map<String, NavigableMap<Long, Long>> unwritten = new TreeMap<>();

  public Gaps(OverlayReplica replica, OverlayMembers members, Writer writer) {
    this.replica = replica;
    this.members = members;
    this.writer = writer;
  }

  /** A delta is about to be applied. The note must reach the disk first. */
  public void beforeDelta(Now now, SyncPeer from, Delta<?, ?> delta) {
    if (from.isBase()) {
      return;
    }
    List<Delta.Span> spans = delta.spans();
    VersionVector after = null;
    for (int i = 0; i < spans.size(); i++) {
      if (spans.get(i).after() == 0) {
        after = after == null ? delta.vectorAfter(replica.vector()) : after;
        if (after == null) {
          return;
        }
        note(now, from, spans.get(i).replica().node(), after);
      }
    }
  }

  /** A member has connected. Changes of its own that it has lost are no longer awaited. */
  public void handleFirstState(Now now, SyncPeer peer) {
    String node = peer.node();
    NavigableMap<Long, Long> awaited = awaited(node);
    if (awaited.entrySet().removeIf(last -> !has(peer.theirVector(), node, last))) {
      write(now, node, awaited);
    }
    note(now, peer, node, replica.vector());
  }

  private void note(Now now, SyncPeer from, String node, VersionVector ours) {
    long earlier = ours.latestIncarnation(node).orElse(0) - 1;
    // A node that joins lacks the whole past of each member, and has nothing of it to retire.
    if (node.equals(replica.node())
        || ours.isSameUpTo(from.theirVector(), node, earlier)
        || (!from.isLeaf() && VersionVector.EMPTY.isSameUpTo(ours, node, earlier))) {
      return;
    }
    NavigableMap<Long, Long> before = awaited(node);
    NavigableMap<Long, Long> awaited = new TreeMap<>(before);
    from.theirVector()
        .forEachNewerThan(
            ours,
            (start, known, upTo) -> {
              if (start.node().equals(node) && start.incarnation() <= earlier) {
                awaited.merge(start.incarnation(), upTo, Math::max);
              }
            });
    while (awaited.size() > MAX_INCARNATIONS) {
      awaited.remove(awaited.lowerKey(awaited.lastKey()));
    }
    if (!awaited.equals(before)) {
      write(now, node, awaited);
    }
  }

  /** Returns whether changes of an incarnation, or of an earlier one of its node, are missing. */
  boolean existUpTo(Replica last) {
    return awaited(last.node()).floorKey(last.incarnation()) != null;
  }

  /** This node retires incarnations of a node. Removes a note that has served its purpose. */
  void handleRetiring(Now now, String node) {
    if (replica.staged().get(keyOf(node)) != null && awaited(node).isEmpty()) {
      write(now, node, new TreeMap<>());
    }
  }

  void retry(Now now) {
    if (!unwritten.isEmpty()) {
      List.copyOf(unwritten.keySet()).forEach(node -> write(now, node, awaited(node)));
    }
  }

  /** Returns the last counter of each incarnation that any note names, unless it has arrived. */
  private NavigableMap<Long, Long> awaited(String node) {
    NavigableMap<Long, Long> awaited = new TreeMap<>();
    if (unwritten.containsKey(node)) {
      awaited.putAll(unwritten.get(node));
    }
    for (Write<OverlayKey, Value.Dictionary> note : replica.staged().writes(keyOf(node))) {
      if (note.value().entries().get(AWAITED) instanceof Value.Sequence rows) {
        for (Value row : rows.elements()) {
          if (row instanceof Value.Tuple pair
              && pair.elements().size() == 2
              && pair.elements().get(0) instanceof Value.Int incarnation
              && pair.elements().get(1) instanceof Value.Int counter) {
            awaited.merge(incarnation.value().longValue(), counter.value().longValue(), Math::max);
          }
        }
      }
    }
    awaited.entrySet().removeIf(last -> has(replica.vector(), node, last));
    return awaited;
  }

  private static boolean has(VersionVector vector, String node, Map.Entry<Long, Long> last) {
    return vector.get(Replica.of(node, last.getKey())) >= last.getValue();
  }

  private void write(Now now, String node, NavigableMap<Long, Long> awaited) {
    unwritten.remove(node);
    if (members.isLeaf() || !members.mayWriteItself()) {
      return;
    }
    List<Value> rows = new ArrayList<>();
    awaited.forEach((start, counter) -> rows.add(Value.tuple(Value.of(start), Value.of(counter))));
    writer.write(
        now,
        keyOf(node),
        rows.isEmpty() ? null : new Value.Dictionary(Map.of(AWAITED, new Value.Sequence(rows))),
        () -> unwritten.put(node, awaited));
  }

  private static OverlayKey keyOf(String node) {
    byte[] name = node.getBytes(StandardCharsets.UTF_8);
    boolean fits = name.length <= SharedKey.MAX_KEY_BYTES;
    return new OverlayKey(
        OverlayKind.ANNOTATION, GapNotes.PREFIX + (fits ? node : UUID.nameUUIDFromBytes(name)));
  }
}
