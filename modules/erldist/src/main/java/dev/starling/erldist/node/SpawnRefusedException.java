package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;

/** Thrown when the peer refuses to spawn the process for a remote call. */
public final class SpawnRefusedException extends CallException {
  private static final long serialVersionUID = 1L;

  SpawnRefusedException(Atom reason) {
    super("the called node refused to spawn: " + reason.name() + cure(reason));
  }

  private static String cure(Atom reason) {
    return reason.equals(Atoms.SYSTEM_LIMIT)
        ? "; it is running too many calls or processes, so this call has not run. Make fewer calls"
            + " at a time and repeat it, or give that node a larger heap or process limit"
        : "";
  }
}
