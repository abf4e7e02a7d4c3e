package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.beam.RaxolRecords;
import dev.starling.swarm.internal.raxol.RaxolState.Register;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The newest register of each entity and annotation that Raxol nodes have. */
final class RaxolRegisters {
  /**
   * The stamp of an entry that is new to Raxol, in microseconds. It is below {@link
   * RaxolClock#START}, since a later write there must have a higher stamp.
   */
  private static final long FIRST_STAMP = -1_000_000_000_000_000L;

  /** A field {@code last_updated} from here on is a time since the epoch, as on the dashboard. */
  private static final long MIN_EPOCH_MILLIS = 1_000_000_000_000L;

  private final Atom self;
  private final RaxolIds ids;
  private final Map<OverlayKey, Known> registers = new HashMap<>();

  /** A register, and when its value was written, since the epoch. */
  private record Known(Register register, long atMillis) {}

  RaxolRegisters(Atom self, RaxolIds.Replaced replaced) {
    this.self = self;
    this.ids = new RaxolIds(replaced);
  }

  @Nullable Register get(OverlayKey key) {
    Known known = registers.get(key);
    return known == null ? null : known.register;
  }

  Set<OverlayKey> keys() {
    return Set.copyOf(registers.keySet());
  }

  void retain(Set<OverlayKey> keys) {
    registers.keySet().retainAll(keys);
    ids.retain(keys);
  }

  /** Reads a register of an overlay; null if it is none, or if its id has been replaced. */
  @Nullable Register read(OverlayKey key, Term id, Term term) {
    Register register = Register.read(term);
    return register != null && ids.note(key, id, register) ? register : null;
  }

  /** Returns the known register of an entry, once for each of its ids. */
  List<RaxolUpdate> updates(OverlayKey key) {
    Known known = registers.get(key);
    if (known == null) {
      return List.of();
    }
    Term given = known.register.value() instanceof MapTerm record ? record.get("id") : null;
    Term proposal =
        given != null && RaxolRecords.text(given).equals(key.id())
            ? given
            : BinaryTerm.utf8(key.id());
    return ids.of(key, proposal).stream()
        .map(id -> new RaxolUpdate(key.kind(), id, known.register, known.atMillis))
        .toList();
  }

  /** Keeps a register of a Raxol node, and returns true, unless a newer one is known. */
  boolean merge(OverlayKey key, Register register, long atMillis) {
    Register known = get(key);
    boolean isNewer = known == null || register.isNewerThan(known);
    if (isNewer) {
      registers.put(key, new Known(register, atMillis));
    }
    return isNewer;
  }

  /** Keeps a value in a register that replaces the present one on all Raxol nodes. */
  void replace(OverlayKey key, Term value, long atMillis) {
    Register known = get(key);
    Register next =
        known == null
            ? new Register(value, FIRST_STAMP, self)
            : new Register(value, known.stamp() + 1, known.node());
    registers.put(key, new Known(next, atMillis));
  }

  /** Same as {@link #replace}, for a value of the shared state, which may state its own time. */
  void replace(OverlayKey key, Value.Dictionary value, long atMillis) {
    ids.noteShared(key, RaxolRecords.id(key.id(), value));
    MapTerm record = RaxolRecords.of(key, value);
    long stated =
        record.get("last_updated") instanceof IntegerTerm time && time.isLong() ? time.small() : 0;
    replace(key, record, stated >= MIN_EPOCH_MILLIS ? Math.min(stated, atMillis) : atMillis);
  }

  /** Returns whether Raxol nodes do not have this value of an entry, as far as this node knows. */
  boolean differs(OverlayKey key, Value.Dictionary value) {
    Register known = get(key);
    return known == null || !RaxolRecords.isSame(key, known.value(), value);
  }

  /** Marks an entry as removed. Returns false if Raxol nodes do not have it, or it is marked. */
  boolean remove(OverlayKey key) {
    Known known = registers.get(key);
    if (known != null
        && known.register.value() instanceof MapTerm record
        && !RaxolRecords.isRemoved(record)) {
      replace(key, RaxolRecords.removed(key.kind(), record, self), known.atMillis);
      return true;
    }
    return false;
  }
}
