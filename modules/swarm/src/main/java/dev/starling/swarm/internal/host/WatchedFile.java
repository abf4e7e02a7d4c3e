package dev.starling.swarm.internal.host;

import dev.starling.core.api.Problem.Kind;
import dev.starling.core.problem.Problems;
import org.jspecify.annotations.Nullable;

/**
 * The files that a node reads again while it runs. If one becomes unusable, the node goes on with
 * what it has read before, so nothing fails until its next start. That is why it shows a problem.
 */
public enum WatchedFile {
  CERTIFICATES(Kind.CERTIFICATE, "unusable-certificate", "TLS between nodes"),
  HTTPS(Kind.CERTIFICATE, "unusable-certificate", "HTTPS"),
  RIGHTS(Kind.RIGHTS, "unusable-file", "rights"),
  COOKIE(Kind.RIGHTS, "unusable-file", "cookie"),
  TOKENS(Kind.RIGHTS, "unusable-file", "tokens"),
  READ_TOKENS(Kind.RIGHTS, "unusable-file", "read tokens");

  private final Kind kind;
  private final String code;
  private final String subject;

  WatchedFile(Kind kind, String code, String subject) {
    this.kind = kind;
    this.code = code;
    this.subject = subject;
  }

  /**
   * Shows the result of a reading. Only for the event loop.
   *
   * @param failure null if the file is usable
   */
  public void show(Problems problems, long nowMillis, @Nullable String failure) {
    Problems.Cause cause = new Problems.Cause(kind, code);
    if (failure == null) {
      problems.solved(cause, subject);
    } else {
      problems.report(
          nowMillis, cause, subject, failure + "; correct that before this node restarts");
    }
  }
}
