package dev.starling.core.outbox;

import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.problem.DiskWatch;
import dev.starling.core.problem.Plural;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.Map;

/**
 * Reports messages that have expired, and why those for a receiver do not move, unless it is merely
 * absent.
 */
final class OutboxProblems {
  /** So many receivers get a problem of their own, so that a fleet does not flood the log. */
  static final int MAX_NAMED = 32;

  private static final String OTHERS = "other receivers";

  /** Follows the advice to send pending messages elsewhere. */
  static final String CANCEL_LAST =
      ". Read them with \"starling outbox list --bodies --json\", and cancel each only after you"
          + " have sent it again, because that erases its body";

  private static final String HELD =
      "stored messages for this node are held, because the clock is unset or"
          + " earlier than before the restart and their age is unknown; "
          + ProblemCause.OUTBOX_CLOCK.advice();
  private static final String AGE_UNKNOWN =
      "stored messages for this node are sent although they may be older than their"
          + " lifetimes, because the clocks do not tell for how long the sender was off; "
          + ProblemCause.OUTBOX_AGE_UNKNOWN.advice();
  private static final String UNHANDLED =
      "the message %1$s waits: this node was reachable, but has confirmed no stored message for 5"
          + " minutes. Check that it has a message handler that returns, and that its rights let the"
          + " sender send. If the message makes it restart, run \"starling outbox cancel %1$s\","
          + " which erases it";
  private static final String SILENT_DISK =
      "the disk has not answered the outbox for 10 s, so no message is stored or sent; check the"
          + " disk, or the network to its volume";
  private static final String FORBIDDEN =
      "stored messages for this node wait, because the sender has lost the right to send; give it"
          + " back in the rights file, or cancel them, which erases them";

  final BlockedMessages blocked;
  private final Problems problems;
  private final NameProblems names;
  private final AbsentBases absentBases;
  private final DiskWatch disk = new DiskWatch();

  /** How many messages have expired since the problem of a subject began. */
  private final Map<String, Long> expired = new HashMap<>();

  OutboxProblems(String self, PeerView peers, MembershipView members, Problems problems) {
    this.problems = problems;
    this.blocked = new BlockedMessages(problems);
    this.absentBases = new AbsentBases(self, peers, members, problems);
    this.names = new NameProblems(self, members, problems);
  }

  void checkDisk(Now now, OutboxStore store) {
    disk.update(now, store.isBusy(), store.attempts());
    problems.show(
        now.epochMillis(),
        ProblemCause.OUTBOX_DISK,
        "data directory",
        disk.isSilent() ? SILENT_DISK : null);
  }

  /** Returns whether {@link #checkDisk} must be called again. */
  boolean awaitsDisk() {
    return disk.isBusy();
  }

  void checkName(Now now, Destination sender) {
    if (sender instanceof Sender named) {
      names.update(now, named);
    }
  }

  void update(Now now, Destination sender, boolean maySend) {
    Pending overdue = sender.stall.overdue();
    String stalled = overdue == null ? null : UNHANDLED.formatted(overdue.id());
    problems.show(
        now.epochMillis(),
        ProblemCause.OUTBOX_STALLED,
        sender.to,
        sender.backlog.isEmpty() ? null : maySend ? stalled : FORBIDDEN);
    checkClock(now, sender);
    checkName(now, sender);
    absentBases.update(now, sender);
    if (sender instanceof Sender named) {
      blocked.update(now, named);
    }
    reportExpired(now, sender);
  }

  void checkClock(Now now, Destination sender) {
    problems.show(
        now.epochMillis(),
        ProblemCause.OUTBOX_CLOCK,
        sender.to,
        sender.backlog.isHeld() ? HELD : null);
    if (sender.backlog.takeDoubt()) {
      problems.occurred(now, ProblemCause.OUTBOX_AGE_UNKNOWN, sender.to, 1, AGE_UNKNOWN);
    }
  }

  void reportExpired(Now now, Destination sender) {
    long count = sender.backlog.takeExpiredCount();
    if (count == 0) {
      return;
    }
    expired.keySet().removeIf(subject -> !problems.has(ProblemCause.OUTBOX_EXPIRED, subject));
    boolean named = expired.containsKey(sender.to) || expired.size() < MAX_NAMED;
    String subject = named ? sender.to : OTHERS;
    long total = expired.merge(subject, count, Long::sum);
    String text =
        Plural.of(total, "stored message has", "stored messages have")
            + " expired without a confirmation from "
            + (named ? sender.to : "further nodes, such as " + sender.to)
            + "; "
            + ProblemCause.OUTBOX_EXPIRED.advice()
            + ". The outbox no longer has their bodies";
    problems.occurred(now, ProblemCause.OUTBOX_EXPIRED, subject, 1, text);
  }
}
