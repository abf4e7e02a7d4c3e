package dev.starling.swarm.internal.beam;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import org.jspecify.annotations.Nullable;

/** The events of a subscription to {@code {via, Topic}}, which name the relay of each message. */
final class Via {
  static final Atom TAG = Atom.of("via");

  private Via() {}

  static Term wrap(@Nullable String relay, Term event) {
    return TupleTerm.of(TAG, relay == null ? Atom.NIL : Atom.of(relay), event);
  }
}
