package dev.starling.swarm.internal.loop;

import dev.starling.core.slice.NameMap;
import org.jspecify.annotations.Nullable;

/**
 * The value of a counter: its stored shares, and the changes of this node that are not stored yet.
 * {@link SharedIndex} guards the changes; any thread may read {@link #value}.
 */
final class CounterTotal {
  private NameMap<Long> shares = NameMap.empty();
  private long stored;

  private int drafts;
  private int removals;

  /** Rises with each draft of a removal, which hides the additions before it. */
  private int epoch;

  /** The sum and the number of the additions among the drafts of the current epoch. */
  private long drafted;

  private int additions;

  private boolean listed;
  private volatile long value;

  long value() {
    return value;
  }

  /** Sets a stored share, or removes it if the total is null. */
  void setShare(String key, @Nullable Long total) {
    Long before = shares.get(key);
    stored += (total == null ? 0 : total) - (before == null ? 0 : before);
    shares = shares.with(key, total);
  }

  /** Adds the draft of an addition, or of a removal if the amount is null. Returns its epoch. */
  int addDraft(@Nullable Long amount) {
    drafts++;
    if (amount == null) {
      removals++;
      epoch++;
      drafted = 0;
      additions = 0;
    } else {
      drafted += amount;
      additions++;
    }
    return epoch;
  }

  void dropDraft(@Nullable Long amount, int itsEpoch) {
    drafts--;
    if (amount == null) {
      removals--;
    } else if (itsEpoch == epoch) {
      drafted -= amount;
      additions--;
    }
  }

  /** Makes the changes so far visible. Returns whether {@link #exists} has changed. */
  boolean publish() {
    value = (removals > 0 ? 0 : stored) + drafted;
    boolean before = listed;
    listed = exists();
    return listed != before;
  }

  /** Returns whether readers see a counter of this name. */
  boolean exists() {
    return additions > 0 || (removals == 0 && !shares.isEmpty());
  }

  boolean isUnused() {
    return drafts == 0 && shares.isEmpty();
  }
}
