package dev.starling.core.lock.client;

import dev.starling.core.lock.data.GrantData;
import dev.starling.core.message.NamedWrites;
import dev.starling.crdt.VersionVector;
import org.jspecify.annotations.Nullable;

/**
 * What the release of a lock passes on. A whole vector does not fit into a grant, so it names only
 * what the next holder would not get anyway.
 *
 * @param news the changes that must be secured
 * @param isWhole whether the next holder needs no others. Otherwise it must ask a majority
 */
record ChangesToSecure(VersionVector news, boolean isWhole) {
  /**
   * Finds the news.
   *
   * @param seen all that the next holder must have
   * @param known what it gets through the locks that were released before in the same slot of
   *     {@link dev.starling.core.lock.data.ReleasedWrites}
   */
  static ChangesToSecure of(VersionVector seen, VersionVector known, GrantData data) {
    if (known.coversRetired(seen)) {
      VersionVector news = seen.newerThan(known);
      if (news.size() <= NamedWrites.MAX_WRITERS) {
        return new ChangesToSecure(news, true);
      }
    }
    return new ChangesToSecure(data.unsecured(seen).newerThan(known), false);
  }

  /** Returns what to name of the secured news; null if the next holder must ask a majority. */
  @Nullable VersionVector toName(@Nullable VersionVector secured) {
    return isWhole && secured != null && secured.size() <= NamedWrites.MAX_WRITERS ? secured : null;
  }
}
