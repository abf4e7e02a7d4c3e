package dev.starling.core.message;

import dev.starling.crdt.VersionVector;
import java.util.List;

/**
 * A version vector, as its difference from one that the receiver has.
 *
 * @param selection which parts of the basis it contains; see {@code
 *     docs/internals/protocols/vectors.md}
 * @param news its other entries
 * @param digest of the whole vector
 */
public record VectorPatch(Basis basis, List<Integer> selection, VersionVector news, long digest) {
  public VectorPatch {
    selection = List.copyOf(selection);
  }

  /** The vector to which a patch refers. */
  public enum Basis {
    /** The one that the receiver has described in its outline. */
    OUTLINE,
    /** That of the receiver's first abridged state on this connection. */
    FIRST,
    /** That of the sender's previous state on this connection; empty if there was none. */
    PREVIOUS
  }
}
