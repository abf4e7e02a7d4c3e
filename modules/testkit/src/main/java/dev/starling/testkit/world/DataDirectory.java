package dev.starling.testkit.world;

import dev.starling.journal.JournalException.Reason;
import dev.starling.testkit.disk.VirtualDisk;
import java.util.Map;
import java.util.SplittableRandom;

/** The data directory of one node, and the current faults of its disk. */
final class DataDirectory {
  private static final int PAGE_BYTES = 512;
  private static final long DAY_MILLIS = 86_400_000;
  private static final long GOOD_NANOS = 2_000_000;

  /** Free space that a full disk still has. */
  private static final long LITTLE_BYTES = 300;

  final VirtualDisk disk;
  private final SplittableRandom random;
  private Map<String, byte[]> saved = Map.of();
  private long slowNanos = GOOD_NANOS;

  /** Wall clock time of the last start with this disk, in milliseconds since the epoch. */
  private long usedMillis;

  DataDirectory(SplittableRandom random) {
    this.random = random;
    this.disk = new VirtualDisk(random.split(), PAGE_BYTES);
  }

  /** Applies the rule of {@link Disks#plantForgettingOfOld}, and stores the time of this start. */
  boolean isConsideredTooOld(long wallMillis) {
    boolean old = usedMillis > 0 && wallMillis - usedMillis > DAY_MILLIS;
    usedMillis = wallMillis;
    return old;
  }

  /** Returns how long the next sync takes, in nanoseconds. */
  long latencyNanos() {
    return 1 + random.nextLong(slowNanos);
  }

  /** Sets the maximum duration of a sync. */
  void slowDown(long mostNanos) {
    slowNanos = mostNanos;
  }

  void fill() {
    long used = disk.files().values().stream().mapToLong(bytes -> bytes.length).sum();
    disk.resize(used + LITTLE_BYTES);
  }

  void save() {
    saved = disk.files();
  }

  void restore() {
    disk.restore(saved);
  }

  /** Makes one of the next five operations fail. */
  void failSoon() {
    disk.failAt(disk.operations() + random.nextInt(5), Reason.IO);
  }

  /** Ends all faults of the disk. Its contents do not change. */
  void heal() {
    slowNanos = GOOD_NANOS;
    disk.resize(Long.MAX_VALUE);
    disk.setReadOnly(false);
    disk.failAt(Long.MAX_VALUE, Reason.IO);
  }
}
