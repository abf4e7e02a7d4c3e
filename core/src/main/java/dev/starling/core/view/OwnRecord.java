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
   * @return false if a change has to wait
   */
  boolean update(
      Now now,
      long incarnation,
      MemberRecord.@Nullable Seniority seniority,
      LongList neighbors,
      LongList bridges,
      boolean linkFailed) {
    MemberRecord last = self.record;
    if (highestVersion == last.version()
        && incarnation == last.incarnation()
        && Objects.equals(seniority, last.seniority())
        && neighbors.equals(last.neighbors())
        && bridges.equals(last.bridges())) {
      return true;
    }
    boolean urgent = linkFailed || hasOtherTerm(seniority);
    if (!urgent && now.nanos() - publishedNanos < GAP_NANOS) {
      return false;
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
    return true;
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
