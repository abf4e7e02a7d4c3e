package dev.starling.swarm.internal.disk;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.message.Vote;
import dev.starling.core.port.StateJournal;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Repairs stored state that earlier releases accepted from peers, but that nodes now reject:
 * implausible terms and incarnations, and names that are too long.
 *
 * <p>The writes of such a replica are kept. They are attributed to a replica whose name is derived
 * from the old one. All nodes derive the same name, so that nodes with the same writes remain
 * equal.
 */
final class ImageRepair {
  private static final int MAX_NAME_BYTES = 255;

  private final VersionVector vector;
  private final long epochMillis;

  private ImageRepair(VersionVector vector, long epochMillis) {
    this.vector = vector;
    this.epochMillis = epochMillis;
  }

  /** Returns the repaired image, or the same one if it is valid. */
  static StateJournal.Image repair(StateJournal.Image image, long epochMillis) {
    CausalStore<OverlayKey, Value.Dictionary> store =
        new ImageRepair(image.store().vector(), epochMillis).repair(image.store());
    boolean isIncarnationValid =
        MessageCheck.isPlausible(Replica.of("", image.incarnation()), epochMillis);
    boolean isVoteValid = MessageCheck.isPlausible(image.vote(), epochMillis);
    return store.equals(image.store()) && isIncarnationValid && isVoteValid
        ? image
        : new StateJournal.Image(
            isIncarnationValid ? image.incarnation() : 0,
            // The node then counts as a voter that lost its votes, and asks the others before it
            // votes.
            isVoteValid ? image.vote() : Vote.NONE,
            store,
            image.locks(),
            image.home(),
            image.aside(),
            image.unconfirmed());
  }

  private CausalStore<OverlayKey, Value.Dictionary> repair(
      CausalStore<OverlayKey, Value.Dictionary> store) {
    Map<Replica, Long> counters = new HashMap<>(vector.toMap());
    Map<String, Long> retired = new HashMap<>(vector.retired());
    boolean isValid = !counters.keySet().removeIf(this::isInvalid);
    isValid &= !counters.values().removeIf(counter -> counter > MessageCheck.MAX_COUNT);
    isValid &=
        !retired.entrySet().removeIf(last -> isInvalid(Replica.of(last.getKey(), last.getValue())));
    if (isValid) {
      return store;
    }
    VersionVector kept = VersionVector.of(counters, retired);
    List<Write<OverlayKey, Value.Dictionary>> writes = store.range(0, Integer.MAX_VALUE);
    Map<Replica, Long> adopted = new HashMap<>(counters);
    for (Write<OverlayKey, Value.Dictionary> write : writes) {
      if (!kept.contains(write.dot())) {
        Dot dot = substitute(write.dot());
        adopted.merge(dot.replica(), Math.max(dot.counter(), knownChanges(write.dot())), Math::max);
      }
    }
    CausalStore.SnapshotBuilder<OverlayKey, Value.Dictionary> result =
        new CausalStore.SnapshotBuilder<>(VersionVector.of(adopted, retired));
    for (Write<OverlayKey, Value.Dictionary> write : writes) {
      Dot dot = kept.contains(write.dot()) ? write.dot() : substitute(write.dot());
      result.add(new Write<>(dot, write.stamp(), write.key(), write.value()));
    }
    return result.toStore();
  }

  private boolean isInvalid(Replica replica) {
    return replica.node().getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES
        || !MessageCheck.isPlausible(replica, epochMillis);
  }

  /** Returns how many changes of the replica were known; 0 if that number is implausible. */
  private long knownChanges(Dot dot) {
    long counter = vector.get(dot.replica());
    return counter <= MessageCheck.MAX_COUNT ? counter : 0;
  }

  private static Dot substitute(Dot dot) {
    boolean isCounterValid = dot.counter() <= MessageCheck.MAX_COUNT;
    String old = isCounterValid ? dot.replica().toString() : dot.toString();
    UUID name = UUID.nameUUIDFromBytes(old.getBytes(StandardCharsets.UTF_8));
    Replica replica = Replica.of("repaired-" + name + "@localhost", 1);
    return new Dot(replica, isCounterValid ? dot.counter() : 1);
  }
}
