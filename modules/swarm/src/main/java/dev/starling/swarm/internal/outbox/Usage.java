package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxException;
import dev.starling.core.outbox.Letter;
import dev.starling.core.problem.Plural;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How much of the outbox the pending messages take, in all and for each receiver. */
final class Usage {
  /** A receiver may have this multiple of the free space, so that some is left for the others. */
  private static final int SHARE = 9;

  /**
   * About what a message, or at most an outcome, takes in the snapshot, the log and the reserve.
   */
  private static final int RECORDS_BYTES = 640;

  /** Half of the space stays free for shared data and other programs, but no more than this. */
  private static final long MAX_SPARED_BYTES = 256L << 20;

  /** A receiver whose messages take no more than this on the disk has no backlog. */
  private static final int LIGHT_BYTES = 32 << 10;

  /** Beyond the limit of the disk, such receivers share one of so many parts of the free space. */
  private static final int LIGHT_PARTS = 8;

  /**
   * If others have taken that, each has one of so many parts of what is still free. The largest
   * fleet thus leaves a third.
   */
  private static final int OWN_PARTS = 16_384;

  static final int MIN_OUTCOMES = 1_000;
  private static final int MIN_FILE_BYTES = 64 << 10;

  /** The log and the bodies of ended messages can take several files, so these must be small. */
  private static final int FILES_IN_SPACE = 64;

  private record Amount(long messages, long bytes) {
    static final Amount NONE = new Amount(0, 0);

    long diskBytes() {
      return bytes + messages * RECORDS_BYTES;
    }

    long lightBytes() {
      return diskBytes() <= LIGHT_BYTES ? diskBytes() : 0;
    }

    Amount plus(Letter letter, int sign) {
      return new Amount(messages + sign, bytes + (long) sign * letter.bytes());
    }
  }

  private final OutboxLimits limits;
  private final Map<String, Amount> byReceiver = new HashMap<>();
  private Amount total = Amount.NONE;

  /** What the receivers without a backlog take on the disk. */
  private long lightBytes;

  /** What would be free on the disk without the pending messages. */
  private long spaceBytes = OutboxLimits.UNLIMITED_BYTES;

  /** The most that has fitted, since a disk may be full only for a moment; 0 until it is known. */
  private long fittingOutcomes;

  Usage(OutboxLimits limits) {
    this.limits = limits;
  }

  /** Adapts the limits to the free space. Outcomes may take a quarter of it. */
  void follow(long usableBytes, int outcomes) {
    spaceBytes = Math.min(usableBytes, OutboxLimits.UNLIMITED_BYTES) + total.diskBytes();
    keepOutcomes((spaceBytes / RECORDS_BYTES + outcomes) / 4);
  }

  /** Keeps at least so many outcomes, however full the disk is. */
  void keepOutcomes(long count) {
    fittingOutcomes = Math.max(fittingOutcomes, Math.max(MIN_OUTCOMES, count));
  }

  int maxOutcomes() {
    return fittingOutcomes == 0
        ? limits.maxOutcomes()
        : (int) Math.min(limits.maxOutcomes(), fittingOutcomes);
  }

  int fileBytes() {
    return (int)
        Math.min(limits.fileBytes(), Math.max(MIN_FILE_BYTES, spaceBytes / FILES_IN_SPACE));
  }

  private long maxDiskBytes() {
    return Math.max(spaceBytes / 2, spaceBytes - MAX_SPARED_BYTES);
  }

  boolean hasBacklog(String receiver) {
    return of(receiver).diskBytes() > LIGHT_BYTES;
  }

  /** Counts a message with the sign 1, and takes that back with -1. */
  void count(Letter letter, int sign) {
    total = total.plus(letter, sign);
    Amount before = of(letter.to());
    Amount after = before.plus(letter, sign);
    lightBytes += after.lightBytes() - before.lightBytes();
    byReceiver.put(letter.to(), after);
    byReceiver.remove(letter.to(), Amount.NONE);
  }

  Map<String, Long> messagesByReceiver() {
    Map<String, Long> counts = new HashMap<>();
    byReceiver.forEach((receiver, amount) -> counts.put(receiver, amount.messages()));
    return counts;
  }

  private Amount of(String receiver) {
    return byReceiver.getOrDefault(receiver, Amount.NONE);
  }

  /** Returns why a message does not fit; null if it does. */
  @Nullable OutboxException refusal(Letter letter) {
    Amount own = of(letter.to());
    Amount all = total.plus(letter, 1);
    if (own.messages() <= SHARE * (limits.maxMessages() - all.messages())
        && own.bytes() <= SHARE * (limits.maxBytes() - all.bytes())) {
      return own.diskBytes() <= SHARE * (maxDiskBytes() - all.diskBytes())
              || fitsBesideBacklogs(own, letter, spaceBytes - all.diskBytes())
          ? null
          : lackOfSpace(letter.to());
    }
    return new OutboxException(
        OutboxException.Reason.FULL,
        fullFor(letter.to())
            + ("it holds " + Plural.of(total.messages(), "message") + " with " + total.bytes())
            + (" bytes, and has room for " + limits.maxMessages() + " with " + limits.maxBytes())
            + " bytes in all; wait, or cancel some");
  }

  /**
   * Backlogs can exceed the limit of the disk, because an earlier release had none, or other files
   * have grown. That must not stop the few small messages for all other receivers.
   */
  private boolean fitsBesideBacklogs(Amount own, Letter letter, long freeBytes) {
    long ownBytes = own.plus(letter, 1).diskBytes();
    return ownBytes <= LIGHT_BYTES
        && (lightBytes - own.diskBytes() + ownBytes <= freeBytes / LIGHT_PARTS
            || ownBytes <= freeBytes / OWN_PARTS);
  }

  private OutboxException lackOfSpace(String to) {
    // The limit falls below what is stored when other files fill the disk.
    String taken =
        total.diskBytes() > maxDiskBytes()
            ? total.diskBytes() + " bytes, and its disk can now spare only " + maxDiskBytes()
            : total.diskBytes() + " of the " + maxDiskBytes() + " bytes that its disk can spare";
    return new OutboxException(
        OutboxException.Reason.DISK,
        fullFor(to) + "it takes " + taken + "; wait, cancel some, or free space");
  }

  private String fullFor(String to) {
    String waiting = Plural.of(of(to).messages(), "message waits", "messages wait");
    return "the outbox is full for " + to + ", for which " + waiting + ": ";
  }

  long bytes() {
    return total.bytes();
  }

  /** Returns how near the first limit is. */
  long percent() {
    long ofDisk = 100 * total.diskBytes() / Math.max(1, maxDiskBytes());
    long ofBytes = Math.max(ofDisk, 100 * total.bytes() / limits.maxBytes());
    return Math.min(100, Math.max(100 * total.messages() / limits.maxMessages(), ofBytes));
  }
}
