package dev.starling.core.dial;

import dev.starling.core.port.Now;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node that is a member, was one, or may become one. It keeps its own place in the queue. */
final class Candidate {
  private enum Phase {
    IDLE,
    DIALING,
    CONNECTED
  }

  /** What the node is to this one. */
  enum Standing {
    STRANGER,
    /** A stranger whose first dial waits, because it may turn out to be {@link #UNNEEDED}. */
    DEFERRED,
    /** In the list of members, also if it is down. */
    MEMBER,
    /** A member that was lost together with many others, as in a partition. */
    LOST_IN_GROUP,
    /** A member that this node reaches through others. */
    UNNEEDED,
    /** A forgotten member that only this node can find again. */
    REMEMBERED
  }

  final String node;
  final long addedNanos;
  final DialQueue.Ticket ticket;
  final Sighting sighting = new Sighting();
  final Attempts attempts = new Attempts();

  private final DialQueue queue;
  private final Consumer<Candidate> changed;
  private Phase phase = Phase.IDLE;
  private Standing standing = Standing.STRANGER;

  /** The reason for its next dial; null if that follows from its standing. */
  private @Nullable Reason given;

  private long dueNanos;

  /** Creates a stranger. {@code changed} is told of each change of its phase or standing. */
  Candidate(Now now, String node, DialQueue queue, Consumer<Candidate> changed) {
    this.node = node;
    this.addedNanos = now.nanos();
    this.dueNanos = now.nanos();
    this.ticket = new DialQueue.Ticket(node);
    this.queue = queue;
    this.changed = changed;
  }

  void handleDialed(Now now) {
    given = null;
    attempts.handleDialed(now);
    enter(Phase.DIALING);
  }

  void handleConnected(Now now) {
    given = null;
    dueNanos = now.nanos();
    standing = is(Standing.LOST_IN_GROUP) ? Standing.MEMBER : standing;
    attempts.handleConnected(now);
    enter(Phase.CONNECTED);
  }

  /** Its dial has failed, or its connection has ended. */
  void handleEnded() {
    enter(Phase.IDLE);
  }

  void handleLeft() {
    given = null;
    standing = Standing.STRANGER;
    sighting.expire();
    attempts.handleLeft();
    enter(isDialing() ? Phase.DIALING : Phase.IDLE);
  }

  private void enter(Phase next) {
    phase = next;
    if (!isDialing()) {
      queue.end(ticket);
    }
    become(is(Standing.DEFERRED) && !isIdle() ? Standing.STRANGER : standing);
  }

  void become(Standing next) {
    standing = next;
    dialAt(dueNanos);
    changed.accept(this);
  }

  /** Sets the next dial, unless a single one of a higher rank is pending. */
  void dialFor(@Nullable Reason reason, long nanos) {
    if (!isUrgent() || (reason != null && reason.compareTo(reason()) <= 0)) {
      given = reason;
      dialAt(nanos);
    }
  }

  void dialAt(long nanos) {
    dueNanos = nanos;
    if (isIdle() && (isUrgent() || !(is(Standing.UNNEEDED) || is(Standing.DEFERRED)))) {
      queue.put(ticket, reason(), dueNanos);
    } else {
      queue.remove(ticket);
    }
  }

  /** Returns the reason of its next dial. A long list of dead bases costs as little as members. */
  Reason reason() {
    Reason usual = usualReason();
    return given == null || (given == Reason.BASE && usual == Reason.ABSENT) ? usual : given;
  }

  Reason usualReason() {
    return switch (standing) {
      case STRANGER, DEFERRED -> Reason.STRANGER;
      case LOST_IN_GROUP -> Reason.GROUP;
      case REMEMBERED -> Reason.REMEMBERED;
      case MEMBER, UNNEEDED ->
          attempts.isOutOfReach() && attempts.keepFailing() ? Reason.ABSENT : Reason.MEMBER;
    };
  }

  long untilDueNanos(Now now) {
    return dueNanos - now.nanos();
  }

  boolean isIdle() {
    return phase == Phase.IDLE;
  }

  boolean isDialing() {
    return phase == Phase.DIALING;
  }

  boolean isConnected() {
    return phase == Phase.CONNECTED;
  }

  boolean is(Standing which) {
    return standing == which;
  }

  boolean isListed() {
    return is(Standing.MEMBER) || is(Standing.LOST_IN_GROUP) || is(Standing.UNNEEDED);
  }

  /** Returns whether a {@linkplain Reason#isSingle single} dial is pending. */
  boolean isUrgent() {
    return given != null && given.isSingle();
  }

  /** Returns whether it was neither a member nor asked for, so that its name may be made up. */
  boolean isStranger() {
    return !isUrgent() && usualReason() == Reason.STRANGER;
  }

  /** Returns whether nothing says that it still exists, so that nobody waits for it. */
  boolean isOnlyRecalled() {
    return isStranger() && sighting.isOnlyRecalled();
  }

  boolean isUntriedStranger() {
    return isStranger() && attempts.count() == 0;
  }

  @Nullable Refusal refusal() {
    String reason = attempts.refusal();
    return reason == null
        ? null
        : new Refusal(node, reason, sighting.isConfigured(), sighting.isListed());
  }

  boolean isWanted(Now now) {
    return !isStranger() || sighting.holds(now);
  }
}
