package dev.starling.core.lock;

import dev.starling.crdt.VersionVector;
import org.jspecify.annotations.Nullable;

/**
 * What the release of a lock passes on. A whole vector does not fit into a grant, so it names only
 * what the next holder would not get anyway.
 *
 * @param seen all that the next holder must have
 * @param known what it gets through earlier releases in the same slot of {@link ReleasedWrites}
 */
record Bequest(VersionVector seen, VersionVector known) {
  VersionVector news() {
    return GrantData.news(seen, known);
  }

  /** Returns what to name of the secured news; null if the next holder must ask a majority. */
  @Nullable VersionVector toName(@Nullable VersionVector secured) {
    return secured != null
            && secured.size() <= ReleasedWrites.MAX_WRITERS
            && known.coversRetired(seen)
        ? secured
        : null;
  }
}
