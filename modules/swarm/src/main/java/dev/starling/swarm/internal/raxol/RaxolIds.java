package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKey;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.raxol.RaxolState.Register;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The ids of entities and annotations on Raxol nodes. There {@code :unit} and {@code "unit"} are
 * two ids; here they are one. An id that a Raxol node has written replaces one that only Starling
 * has.
 */
final class RaxolIds {
  private final Map<OverlayKey, Set<Term>> ofRaxol = new HashMap<>();
  private final Map<OverlayKey, Term> ofStarling = new HashMap<>();
  private final BiConsumer<OverlayKey, Term> replaced;

  /**
   * @param replaced receives each id that overlays must delete
   */
  RaxolIds(BiConsumer<OverlayKey, Term> replaced) {
    this.replaced = replaced;
  }

  /** Notes a register of an overlay. Returns false if its id has been replaced. */
  boolean note(OverlayKey key, Term id, Register register) {
    if (register.stamp() >= RaxolClock.START) {
      ofRaxol.computeIfAbsent(key, any -> new LinkedHashSet<>()).add(id);
      Term own = ofStarling.remove(key);
      if (own != null && !own.equals(id)) {
        replaced.accept(key, own);
      }
      return true;
    }
    boolean isInUse = of(key, id).contains(id);
    if (!isInUse) {
      replaced.accept(key, id);
    }
    return isInUse;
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
