package dev.starling.testkit.world;

import dev.starling.journal.JournalException.Reason;
import dev.starling.testkit.disk.VirtualDisk;
import java.util.List;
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

  /** The folder of the outbox. */
  final VirtualDisk outbox;

  /** Counts the processes that have opened it. */
  int starts;

  private final SplittableRandom random;
  private Map<String, byte[]> saved = Map.of();
  private Map<String, byte[]> savedOutbox = Map.of();
  private long slowNanos = GOOD_NANOS;

  /** The virtual time before which no operation ends. */
  private long stalledUntilNanos;

  /** Wall clock time of the last start with this disk, in milliseconds since the epoch. */
  private long usedMillis;

  DataDirectory(SplittableRandom random) {
    this.random = random;
    this.disk = new VirtualDisk(random.split(), PAGE_BYTES);
    this.outbox = new VirtualDisk(random, PAGE_BYTES);
  }

  List<VirtualDisk> folders() {
    return List.of(disk, outbox);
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

  void stallUntil(long nanos) {
    stalledUntilNanos = nanos;
  }

  /** Runs an operation after a time, or at the end of a stall that includes that moment. */
  void after(World world, long nanos, Runnable operation) {
    world
        .eventQueue()
        .after(
            nanos,
            () -> {
              long leftNanos = stalledUntilNanos - world.nowNanos();
              if (leftNanos > 0) {
                after(world, leftNanos, operation);
              } else {
                operation.run();
              }
            });
  }

  void fill() {
    for (VirtualDisk folder : folders()) {
      long used = folder.files().values().stream().mapToLong(bytes -> bytes.length).sum();
      folder.resize(used + LITTLE_BYTES);
    }
  }

  void save() {
    saved = disk.files();
    savedOutbox = outbox.files();
  }

  void restore() {
    disk.restore(saved);
    outbox.restore(savedOutbox);
  }

  /** Makes one of the next five operations fail. */
  void failSoon() {
    int ahead = random.nextInt(5);
    folders().forEach(folder -> folder.failAt(folder.operations() + ahead, Reason.IO));
  }

  /** Ends all faults of the disk. Its contents do not change. */
  void heal() {
    slowNanos = GOOD_NANOS;
    for (VirtualDisk folder : folders()) {
      folder.resize(Long.MAX_VALUE);
      folder.setReadOnly(false);
      folder.failAt(Long.MAX_VALUE, Reason.IO);
    }
  }
}
