package dev.starling.core.dial;

import dev.starling.core.port.DialFailure;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/**
 * How the dials and connections to one node have fared. Only a <em>steady</em> connection clears
 * the record, so a peer that accepts and closes is dialed no more often than one that refuses.
 */
final class Attempts {
  /** A connection is steady if the node answers on it after this time. */
  private static final long STEADY_NANOS = 1_000_000_000L;

  /** A node that is heard, but cannot be connected, has its pause ended at most this often. */
  private static final long HEARD_INTERVAL_NANOS = 15_000_000_000L;

  private static final int LASTING_FAILURES = 3;

  private int count;
  private boolean retriedAtOnce;
  private boolean isStalled;
  private @Nullable DialFailure failure;
  private @Nullable String refusal;
  private @Nullable Long dialedNanos;
  private @Nullable Long connectedNanos;
  private @Nullable Long answeredNanos;
  private @Nullable Long heardNanos;

  void handleDialed(Now now) {
    dialedNanos = now.nanos();
  }

  void handleFailed(DialFailure cause) {
    failure = cause;
    isStalled = cause == DialFailure.STALLED || (isStalled && cause == DialFailure.TIMEOUT);
    refusal = cause == DialFailure.SUPERSEDED ? refusal : null;
  }

  void handleRefused(String reason) {
    refusal = reason;
  }

  void handleConnected(Now now) {
    connectedNanos = now.nanos();
    failure = null;
    isStalled = false;
  }

  void handleAnswered(Now now) {
    answeredNanos = now.nanos();
    if (connectedNanos != null && now.nanos() - connectedNanos >= STEADY_NANOS) {
      count = 0;
      heardNanos = null;
      refusal = null;
      retriedAtOnce = false;
    }
  }

  void handleLeft() {
    answeredNanos = null;
  }

  /** Counts a failed dial or an ended connection, and returns the number of earlier ones. */
  int countOne() {
    return count++;
  }

  void countAnew() {
    count = 0;
  }

  /** Returns true once for each steady connection. */
  boolean takeImmediateRetry() {
    boolean isFirst = !retriedAtOnce;
    retriedAtOnce = true;
    return isFirst;
  }

  /** Returns whether a heartbeat of the node ends its pause. */
  boolean takeHeartbeat(Now now) {
    if (failure == null
        || failure == DialFailure.REJECTED
        || (heardNanos != null && now.nanos() - heardNanos < HEARD_INTERVAL_NANOS)) {
      return false;
    }
    heardNanos = now.nanos();
    return true;
  }

  int count() {
    return count;
  }

  boolean keepFailing() {
    return count >= LASTING_FAILURES;
  }

  /** Returns why the last dial has failed; null if there was a connection since. */
  @Nullable DialFailure failure() {
    return failure;
  }

  /**
   * Returns why the node refuses this one; null if it does not. A refusal may follow the handshake,
   * so a new connection does not end it before it is steady.
   */
  @Nullable String refusal() {
    return refusal;
  }

  /** Returns whether the last dial failed in a way that the end of an outage may cure. */
  boolean isOutOfReach() {
    return failure != null && failure.mayBeOutage();
  }

  /** Returns whether a handshake has stalled. In a jam, the next dials may not get that far. */
  boolean isStalled() {
    return isStalled;
  }

  /** Returns whether a handshake has succeeded, and the node has neither answered nor refused. */
  boolean isUnanswered() {
    return wasConnected()
        && !hasAnswered()
        && refusal == null
        && (failure == null || failure == DialFailure.SUPERSEDED || failure == DialFailure.STALLED);
  }

  boolean hasAnswered() {
    return answeredNanos != null;
  }

  boolean wasConnected() {
    return connectedNanos != null;
  }

  /** Returns when the last dial began; the current time if there was none. */
  long dialedNanos(Now now) {
    return dialedNanos == null ? now.nanos() : dialedNanos;
  }

  @Nullable Long answeredNanos() {
    return answeredNanos;
  }
}
