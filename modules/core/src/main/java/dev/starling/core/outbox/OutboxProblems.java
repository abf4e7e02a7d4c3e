package dev.starling.core.outbox;

import dev.starling.core.api.Problem;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import org.jspecify.annotations.Nullable;

/** Reports why the messages for a receiver do not move, unless it is merely absent. */
final class OutboxProblems {
  private static final Problems.Cause CLOCK =
      new Problems.Cause(Problem.Kind.CLOCK, "outbox-clock");
  private static final Problems.Cause STALLED =
      new Problems.Cause(Problem.Kind.PEER, "outbox-stalled");
  private static final long STALLED_NANOS = 300_000_000_000L;

  private static final String HELD =
      "stored messages for this node are held, because the clock is unset or earlier than before the"
          + " restart and their age is unknown; set the clock, let a node with the right time"
          + " connect, or cancel them";
  private static final String UNHANDLED =
      "this node is reachable, but has confirmed no stored message for 5 minutes; check that it"
          + " has a message handler that returns, and that its rights let the sender send";
  private static final String FORBIDDEN =
      "stored messages for this node wait, because the sender has lost the right to send; give it"
          + " back in the rights file, or cancel them";

  private final Problems problems;

  OutboxProblems(Problems problems) {
    this.problems = problems;
  }

  void update(Now now, Sender sender, boolean maySend) {
    String stalled = sender.stalledNanos(now) >= STALLED_NANOS ? UNHANDLED : null;
    show(now, STALLED, sender.to, sender.backlog.isEmpty() ? null : maySend ? stalled : FORBIDDEN);
    show(now, CLOCK, sender.to, sender.backlog.isHeld() ? HELD : null);
  }

  private void show(Now now, Problems.Cause cause, String to, @Nullable String text) {
    if (text != null) {
      problems.report(now.epochMillis(), cause, to, text);
    } else {
      problems.solved(cause, to);
    }
  }
}
