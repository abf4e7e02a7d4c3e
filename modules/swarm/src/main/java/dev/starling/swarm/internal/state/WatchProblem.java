package dev.starling.swarm.internal.state;

import dev.starling.core.problem.ProblemCause;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Tells that the listener of a watch keeps throwing. It names one key until that succeeds, so that
 * the text does not change with each failure. Changed only by the thread of the listener.
 */
final class WatchProblem {
  private final NamedCollection data;
  private final String subject;

  /** Whether an input is on its way, which then reports the latest text. */
  private final AtomicBoolean reporting = new AtomicBoolean();

  private volatile @Nullable String key;
  private volatile @Nullable String text;

  WatchProblem(NamedCollection data) {
    this.data = data;
    this.subject = "watch of " + data.describe();
  }

  /** Returns what fails, as a part of a sentence; null if nothing has failed twice. */
  @Nullable String describe() {
    String failing = key;
    return failing == null ? null : describe(failing);
  }

  private String describe(String failing) {
    return "the listener of a %s throws for the key \"%s\""
        .formatted(subject, failing.replaceAll("\\p{Cc}", "?"));
  }

  /**
   * A repeat has failed, too.
   *
   * @param loading whether {@code loaded()} still waits
   * @param full whether new keys wait
   */
  void handleFailure(String failing, boolean loading, boolean full) {
    String named = Objects.requireNonNullElse(key, failing);
    key = named;
    report(
        describe(named)
            + (loading ? ", so loaded() does not complete" : "")
            + (full ? ". It gets no new keys until it has accepted earlier removals" : "")
            + "; "
            + ProblemCause.STATE_WATCH.advice());
  }

  /** If other keys still fail, the next of their repeats names one. */
  void handleSuccess(String accepted, boolean othersFail) {
    if (accepted.equals(key)) {
      key = null;
    }
    if (!othersFail && text != null) {
      report(null);
    }
  }

  private void report(@Nullable String next) {
    text = next;
    if (reporting.compareAndSet(false, true)) {
      data.loop()
          .input((core, now) -> {
            reporting.set(false);
            String latest = text;
            if (latest == null) {
              core.problems().solved(ProblemCause.STATE_WATCH, subject);
            } else {
              core.problems().occurred(now, ProblemCause.STATE_WATCH, subject, 1, latest);
            }
          });
    }
  }
}
