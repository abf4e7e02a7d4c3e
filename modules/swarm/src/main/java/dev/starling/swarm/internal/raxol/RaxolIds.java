package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKey;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.raxol.RaxolState.Register;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The ids of entities and annotations on Raxol nodes. There {@code :unit} and {@code "unit"} are
 * two ids; here they are one. An id that a Raxol node has written replaces one that only Starling
 * has.
 */
final class RaxolIds {
  private final Map<OverlayKey, Set<Term>> ofRaxol = new HashMap<>();
  private final Map<OverlayKey, Term> ofStarling = new HashMap<>();
  private final Replaced replaced;

  /** Receives each id that overlays must delete. */
  interface Replaced {
    /**
     * Takes one such id.
     *
     * @param hasReturned whether an overlay has it again, although Raxol has written another one
     */
    void accept(OverlayKey key, Term id, boolean hasReturned);
  }

  RaxolIds(Replaced replaced) {
    this.replaced = replaced;
  }

  /** Notes a register of an overlay. Returns false if its id has been replaced. */
  boolean note(OverlayKey key, Term id, Register register) {
    if (register.stamp() >= RaxolClock.START) {
      ofRaxol.computeIfAbsent(key, any -> new LinkedHashSet<>()).add(id);
      Term own = ofStarling.remove(key);
      if (own != null && !own.equals(id)) {
        replaced.accept(key, own, false);
      }
      return true;
    }
    boolean isInUse = of(key, id).contains(id);
    if (!isInUse) {
      replaced.accept(key, id, ofRaxol.containsKey(key));
    }
    return isInUse;
  }

  /**
   * Notes the id in a value of the shared state. An atom replaces a text that only Starling has:
   * the node that shares another overlay may have had it from Raxol.
   */
  void noteShared(OverlayKey key, Term id) {
    Term own = id instanceof Atom ? ofStarling.replace(key, id) : null;
    if (own != null && !own.equals(id)) {
      replaced.accept(key, own, false);
    }
  }

  /** Returns the ids of an entry. If it has none yet, it gets {@code proposal}. */
  Set<Term> of(OverlayKey key, Term proposal) {
    Set<Term> ids = ofRaxol.get(key);
    return ids != null ? ids : Set.of(ofStarling.computeIfAbsent(key, any -> proposal));
  }

  void retain(Set<OverlayKey> keys) {
    ofRaxol.keySet().retainAll(keys);
    ofStarling.keySet().retainAll(keys);
  }
}
