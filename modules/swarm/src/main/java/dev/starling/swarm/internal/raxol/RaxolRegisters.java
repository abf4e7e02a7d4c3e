package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.beam.RaxolRecords;
import dev.starling.swarm.internal.raxol.RaxolState.Register;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The newest register of each entity and annotation that Raxol nodes have. */
final class RaxolRegisters {
  /**
   * The stamp of an entry that is new to Raxol, in microseconds. Each BEAM node's monotonic clock
   * starts at about -576,460,752,303,423, and a later write there must have a higher stamp.
   */
  private static final long FIRST_STAMP = -1_000_000_000_000_000L;

  private final Atom self;
  private final Map<OverlayKey, Register> registers = new HashMap<>();

  RaxolRegisters(Atom self) {
    this.self = self;
  }

  @Nullable Register get(OverlayKey key) {
    return registers.get(key);
  }

  void forEach(BiConsumer<OverlayKey, Register> action) {
    registers.forEach(action);
  }

  void retain(Set<OverlayKey> keys) {
    registers.keySet().retainAll(keys);
  }

  void clear() {
    registers.clear();
  }

  /** Keeps a register of a Raxol node, and returns true, unless a newer one is known. */
  boolean merge(OverlayKey key, Register register) {
    Register known = registers.get(key);
    boolean isNewer = known == null || register.isNewerThan(known);
    if (isNewer) {
      registers.put(key, register);
    }
    return isNewer;
  }

  /** Returns a register with a value that replaces the present one on all Raxol nodes. */
  Register replace(OverlayKey key, Term value) {
    Register known = registers.get(key);
    Register next =
        known == null
            ? new Register(value, FIRST_STAMP, self)
            : new Register(value, known.stamp() + 1, known.node());
    registers.put(key, next);
    return next;
  }

  /** Returns whether Raxol nodes do not have this value of an entry, as far as this node knows. */
  boolean differs(OverlayKey key, Value.Dictionary value) {
    Register known = registers.get(key);
    return known == null || !RaxolRecords.shared(known.value()).equals(RaxolRecords.of(key, value));
  }

  /** Returns a newer register if the value of an entry has changed here; null if it has not. */
  @Nullable Register change(OverlayKey key, Value.Dictionary value) {
    return differs(key, value) ? replace(key, RaxolRecords.of(key, value)) : null;
  }

  /** Marks an entry as removed. Returns null if Raxol nodes do not have it, or it is marked. */
  @Nullable Register remove(OverlayKey key) {
    Register known = registers.get(key);
    return known != null
            && known.value() instanceof MapTerm record
            && !RaxolRecords.isRemoved(record)
        ? replace(key, RaxolRecords.removed(key.kind(), record, self))
        : null;
  }
}
