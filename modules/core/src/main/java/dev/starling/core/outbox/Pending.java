package dev.starling.core.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.port.Now;

/** A stored message at its sender, until it has ended and no verdict is expected any more. */
final class Pending {
  /** How far a body has come. */
  private enum Journey {
    NEVER_LEFT,
    /** Only the present session can have it, so its verdict is the whole truth. */
    LEFT_NOW,
    LEFT_EARLIER,
    /** Only an earlier process has sent it, and may have had its verdict. */
    LEFT_BEFORE_START
  }

  final Letter letter;
  final Backlog backlog;
  private final SeriesClock clock;
  private Journey journey;
  private State state = State.PENDING;

  Pending(Backlog backlog, Letter letter, SeriesClock clock, boolean hasLeft) {
    this.letter = letter;
    this.backlog = backlog;
    this.clock = clock;
    this.journey = hasLeft ? Journey.LEFT_BEFORE_START : Journey.NEVER_LEFT;
  }

  LetterId id() {
    return letter.id();
  }

  State state() {
    return state;
  }

  boolean hasEnded() {
    return state != State.PENDING;
  }

  boolean hasLeft() {
    return journey != Journey.NEVER_LEFT;
  }

  boolean isRepeat() {
    return journey == Journey.LEFT_EARLIER || hasLeftOnlyBeforeStart();
  }

  boolean hasLeftOnlyBeforeStart() {
    return journey == Journey.LEFT_BEFORE_START;
  }

  /** One for a pattern always is, since its first receiver may handle it after its second one. */
  boolean isMarked() {
    return backlog.forPattern || isRepeat();
  }

  long remainingMillis(Now now) {
    return letter.deadlineMillis() - clock.ageMillis(now);
  }

  void leave() {
    journey = isRepeat() ? Journey.LEFT_EARLIER : Journey.LEFT_NOW;
  }

  void handleSessionEnded() {
    journey = journey == Journey.LEFT_NOW ? Journey.LEFT_EARLIER : journey;
  }

  void end(State outcome) {
    state = outcome;
  }
}
