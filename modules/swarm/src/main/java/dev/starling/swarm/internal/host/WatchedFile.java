package dev.starling.swarm.internal.host;

import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import org.jspecify.annotations.Nullable;

/**
 * The files that a node reads again while it runs. If one becomes unusable, the node goes on with
 * what it has read before, so nothing fails until its next start. That is why it shows a problem.
 */
public enum WatchedFile {
  CERTIFICATES(ProblemCause.UNUSABLE_CERTIFICATE, "TLS between nodes"),
  HTTPS(ProblemCause.UNUSABLE_CERTIFICATE, "HTTPS"),
  RIGHTS(ProblemCause.UNUSABLE_FILE, "rights"),
  COOKIE(ProblemCause.UNUSABLE_FILE, "cookie"),
  TOKENS(ProblemCause.UNUSABLE_FILE, "tokens"),
  READ_TOKENS(ProblemCause.UNUSABLE_FILE, "read tokens");

  private final ProblemCause cause;
  private final String subject;

  WatchedFile(ProblemCause cause, String subject) {
    this.cause = cause;
    this.subject = subject;
  }

  /**
   * Shows the result of a reading. Only for the event loop.
   *
   * @param failure null if the file is usable
   */
  public void show(Problems problems, long nowMillis, @Nullable String failure) {
    if (failure == null) {
      problems.solved(cause, subject);
    } else {
      problems.report(nowMillis, cause, subject, failure + "; " + cause.advice());
    }
  }
}
