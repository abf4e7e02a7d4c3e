package dev.starling.core.view;

import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.port.Now;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides when this node publishes a new record. Each version is sent to every member. */
final class OwnRecord {
  /** Minimum time between two versions, unless the change is urgent. */
  private static final long GAP_NANOS = 500_000_000;

  private final Member self;
  private long highestVersion;
  private long publishedNanos;
  private boolean postponed;

  OwnRecord(Now now, Member self) {
    this.self = self;
    this.highestVersion = self.record.version();
    this.publishedNanos = now.nanos() - GAP_NANOS;
  }

  /** Another node has a version under this name. An earlier process may have used higher ones. */
  void handleVersion(long version) {
    highestVersion = Math.max(highestVersion, version);
  }

  /**
   * Publishes a new record if anything has changed.
   *
   * @param linkFailed whether a link has stopped working, which others must learn at once
   */
  void update(
      Now now,
      long incarnation,
      MemberRecord.@Nullable Seniority seniority,
      LongList neighbors,
      LongList bridges,
      boolean linkFailed) {
    postponed = false;
    MemberRecord last = self.record;
    if (highestVersion == last.version()
        && incarnation == last.incarnation()
        && Objects.equals(seniority, last.seniority())
        && neighbors.equals(last.neighbors())
        && bridges.equals(last.bridges())) {
      return;
    }
    boolean urgent = linkFailed || hasOtherTerm(seniority);
    if (!urgent && now.nanos() - publishedNanos < GAP_NANOS) {
      postponed = true;
      return;
    }
    publishedNanos = now.nanos();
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
    return postponed ? publishedNanos + GAP_NANOS - now.nanos() : Long.MAX_VALUE;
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
