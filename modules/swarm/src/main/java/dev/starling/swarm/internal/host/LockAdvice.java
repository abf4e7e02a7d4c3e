package dev.starling.swarm.internal.host;

import dev.starling.core.api.LockException;
import dev.starling.core.lock.client.LockClient;
import dev.starling.erldist.callback.Advice;

/**
 * Tells those whom a node refuses a lock, because it leaves or lacks a quorum, what they can do.
 * Other failures pass unchanged.
 */
public final class LockAdvice {
  /** For a program that builds and closes the node itself. */
  public static final String FOR_PROGRAM = LockClient.SHUTDOWN_ADVICE;

  /** For all others. */
  public static final String FOR_CLIENT =
      "take the lock through another node, or when this one has started again";

  private LockAdvice() {}

  /** Returns the failure for a caller in this JVM. */
  public static LockException forProgram(LockException why) {
    return why.reason() == LockException.Reason.NOT_ALLOWED
        ? new LockException(why.reason(), Advice.of(String.valueOf(why.getMessage())))
        : reworded(why, Advice.of(FOR_PROGRAM));
  }

  /** Returns the failure for a BEAM process or an HTTP client. */
  public static LockException forClient(LockException why) {
    return reworded(why, FOR_CLIENT);
  }

  private static LockException reworded(LockException why, String advice) {
    return why.reason() == LockException.Reason.UNAVAILABLE
        ? new LockException(
            why.reason(), String.valueOf(why.getMessage()).replace(FOR_PROGRAM, advice))
        : why;
  }
}
