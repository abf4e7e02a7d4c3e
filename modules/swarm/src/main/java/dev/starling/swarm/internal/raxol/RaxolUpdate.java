package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKind;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.beam.RaxolRecords;
import dev.starling.swarm.internal.raxol.RaxolState.Register;

/**
 * A write of an entity or annotation, for overlays.
 *
 * @param id Raxol's id of the entry
 * @param atMillis when it was written, since the epoch
 */
record RaxolUpdate(OverlayKind kind, Term id, Register register, long atMillis) {
  static final Atom UPDATE_ENTITY = Atom.of("update_entity");
  static final Atom ADD_ANNOTATION = Atom.of("add_annotation");

  /** Returns the operation for the overlay with this clock, which shows old entities as stale. */
  Term toTerm(RaxolClock clock) {
    if (kind != OverlayKind.ENTITY) {
      return TupleTerm.of(ADD_ANNOTATION, id, register.toTerm());
    }
    Term value = register.value();
    if (value instanceof MapTerm record) {
      Term updated = IntegerTerm.of(clock.fromEpochMillis(atMillis));
      value = RaxolRecords.with(RaxolRecords.with(record, "id", id), "last_updated", updated);
    }
    return TupleTerm.of(
        UPDATE_ENTITY, id, new Register(value, register.stamp(), register.node()).toTerm());
  }
}
