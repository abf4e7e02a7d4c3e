package dev.starling.core.topology;

import dev.starling.core.message.Profile.Beginning;
import dev.starling.core.message.Profile.Notes;
import dev.starling.core.port.Now;
import dev.starling.core.problem.DiskWatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link Notes} that this node announces. */
final class OwnNotes {
  private final long leaseNanos;
  private @Nullable Long refusingSinceNanos;
  private @Nullable Long patientUntilNanos;
  private long diskDoubtNanos;
  private boolean diskFails;
  private boolean diskWaits;
  private boolean patient;
  private boolean slow;
  private @Nullable List<Integer> jobs = List.of();
  private Beginning beginning = Beginning.NONE;

  OwnNotes(long leaseNanos) {
    this.leaseNanos = leaseNanos;
  }

  Notes get() {
    return new Notes(diskFails, diskWaits, patient, slow, jobs, beginning);
  }

  boolean diskFails() {
    return diskFails;
  }

  boolean diskWaits() {
    return diskWaits;
  }

  /** Returns whether the disk does not work now, however briefly. */
  boolean diskRefuses() {
    return refusingSinceNanos != null;
  }

  /** See {@link DiskWatch#doubtNanos}. */
  long diskDoubtNanos() {
    return diskDoubtNanos;
  }

  /** Returns whether the notes have changed. */
  boolean follow(Now now, DiskWatch disk) {
    boolean waited = diskWaits;
    diskWaits = disk.isWaitingLong(now);
    diskDoubtNanos = disk.doubtNanos(now);
    return diskWaits != waited;
  }

  boolean isSlow() {
    return slow;
  }

  void setBeginning(Beginning announced) {
    beginning = announced;
  }

  void setJobs(List<Integer> hashes) {
    jobs = hashes.size() > Notes.MAX_JOBS ? null : hashes;
  }

  /** This node begins to leave, and is patient for that long. Only the first call counts. */
  void beginPatience(Now now, long nanos) {
    if (patientUntilNanos == null) {
      patientUntilNanos = now.nanos() + nanos;
      patient = nanos > 0;
    }
  }

  /**
   * Follows the time, the disk and the timers. A single failed write moves no seat.
   *
   * @return whether the notes have changed
   */
  boolean advance(Now now, boolean diskRefuses, boolean isSlow) {
    if (!diskRefuses) {
      refusingSinceNanos = null;
    } else if (refusingSinceNanos == null) {
      refusingSinceNanos = now.nanos();
    }
    boolean fails = refusingSinceNanos != null && now.nanos() - refusingSinceNanos >= leaseNanos;
    boolean waits = patientUntilNanos != null && patientUntilNanos - now.nanos() > 0;
    boolean changed = fails != diskFails || waits != patient || isSlow != slow;
    diskFails = fails;
    patient = waits;
    slow = isSlow;
    return changed;
  }

  /** The disk needs no timer, since an election decides at least once in each ping interval. */
  long untilNextNanos(Now now) {
    return patient && patientUntilNanos != null ? patientUntilNanos - now.nanos() : Long.MAX_VALUE;
  }
}
