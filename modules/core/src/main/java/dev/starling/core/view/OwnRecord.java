package dev.starling.core.view;

import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.port.Now;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides when this node publishes a new record. Each version is sent to every member. */
final class OwnRecord {
  /** Minimum time between two versions, and before the first one, unless a change is urgent. */
  private static final long GAP_NANOS = 500_000_000;

  private final Member self;
  private long highestVersion;
  private boolean published;

  /** Earliest time for the next version; null until the record first changes. */
  private @Nullable Long allowedNanos;

  private boolean postponed;

  OwnRecord(Member self) {
    this.self = self;
    this.highestVersion = self.record.version();
  }

  /** Returns whether there is a first version that other nodes may receive. */
  boolean isPublished() {
    return published;
  }

  /** Another node has a version under this name. An earlier process may have used higher ones. */
  void handleVersion(long version) {
    highestVersion = Math.max(highestVersion, version);
  }

  /**
   * Publishes a new record if anything has changed.
   *
   * @param urgent whether others must learn of a change at once
   * @param patienceNanos positive on a slow node, which combines more changes in one version
   */
  void update(
      Now now,
      long incarnation,
      MemberRecord.@Nullable Seniority seniority,
      LongList neighbors,
      LongList bridges,
      boolean urgent,
      long patienceNanos) {
    postponed = false;
    MemberRecord last = self.record;
    if (highestVersion == last.version()
        && incarnation == last.incarnation()
        && Objects.equals(seniority, last.seniority())
        && neighbors.equals(last.neighbors())
        && bridges.equals(last.bridges())) {
      return;
    }
    if (allowedNanos == null) {
      allowedNanos = now.nanos() + GAP_NANOS;
    }
    if (!urgent && !hasOtherTerm(seniority) && allowedNanos - now.nanos() > 0) {
      postponed = true;
      return;
    }
    allowedNanos = now.nanos() + GAP_NANOS + patienceNanos / 2;
    published = true;
    self.offered = false;
    self.record =
        new MemberRecord(
            last.node(),
            incarnation,
            last.creation(),
            ++highestVersion,
            seniority,
            neighbors,
            bridges,
            false);
  }

  /** Returns the nanoseconds until a postponed change is due; {@link Long#MAX_VALUE} if none is. */
  long untilDueNanos(Now now) {
    return postponed && allowedNanos != null ? allowedNanos - now.nanos() : Long.MAX_VALUE;
  }

  /** Returns whether this node has taken or given up the command since its last record. */
  boolean hasOtherTerm(MemberRecord.@Nullable Seniority seniority) {
    return seniority != null && seniority.term() != self.record.term();
  }

  void handleLeave() {
    MemberRecord last = self.record;
    self.record =
        new MemberRecord(
            last.node(),
            last.incarnation(),
            last.creation(),
            ++highestVersion,
            null,
            LongList.EMPTY,
            LongList.EMPTY,
            true);
  }
}
