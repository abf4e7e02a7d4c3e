package dev.starling.core.comms;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;

/** A message that waits to be sent, or for its acknowledgement. */
final class QueuedMessage implements Overtaking.Waiting {
  static final long NEVER = Long.MAX_VALUE;

  final Value body;

  /** Above 1 for a body with several messages of a topic. */
  final int count;

  final long bytes;
  final boolean topical;
  private final Completion completion;

  /** The queue in which it counts. */
  Priority priority = Priority.CRITICAL;

  /**
   * When it expires, on the clock of {@code Now.elapsedNanos}, like all times of queued messages.
   * Ignored while {@link #patient} is true.
   */
  long deadlineNanos;

  /** Whether the deadline is suspended. */
  boolean patient;

  /** Its number in the session; 0 before it is sent. */
  long number;

  /** Whether it may have been delivered in an earlier session. */
  boolean again;

  /**
   * Sequence number of the first ping that was sent after it to a plain BEAM node; 0 if there was
   * none.
   */
  long followedBy;

  boolean wasSent;

  /** When a critical message began to leave. */
  long sentNanos;

  /** The check of a plain BEAM node's listener that has preceded it. */
  long check;

  /** Whether that check has found no listener. */
  boolean bounced;

  /** Whether it was published to a process that was down, and is of no use to a later one. */
  boolean awaitsReturn;

  /** How long it may wait in all, from {@link #queuedNanos}; {@link #NEVER} without a lifetime. */
  long lifetimeNanos = NEVER;

  long queuedNanos;

  QueuedMessage(Value body, int count, long bytes, boolean topical, Completion completion) {
    this.body = body;
    this.count = count;
    this.bytes = bytes;
    this.topical = topical;
    this.completion = completion;
  }

  long untilExpiredNanos(long nowNanos) {
    return patient ? NEVER : deadlineNanos - nowNanos;
  }

  long untilStaleNanos(long nowNanos) {
    return lifetimeNanos == NEVER ? NEVER : lifetimeNanos - (nowNanos - queuedNanos);
  }

  void complete(SendOutcome outcome) {
    completion.complete(outcome);
  }

  @Override
  public Flow flow(String target) {
    return Flow.of(target, topical, body);
  }

  @Override
  public boolean isMark() {
    return Flow.values(topical, body) == 0;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public long queuedNanos() {
    return queuedNanos;
  }

  @Override
  public long lifetimeNanos() {
    return lifetimeNanos;
  }
}
