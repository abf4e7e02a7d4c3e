package dev.starling.core.api;

/** The priority of a message, highest first. */
public enum Priority {
  /** Retried until the receiver has handled it, or until its deadline has passed. */
  CRITICAL,
  /** Sent over a link of any quality. Waits a few seconds for a connection if there is none. */
  HIGH,
  /** Sent only if the link quality is {@link LinkQuality#DEGRADED} or better; otherwise dropped. */
  NORMAL,
  /** Sent only if the link quality is {@link LinkQuality#GOOD} or better; otherwise dropped. */
  LOW
}
