package dev.starling.core.outbox;

import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shows the messages on which their receivers keep failing, at most one for each receiver. */
final class BlockedMessages {

  private final Problems problems;
  private final Map<String, LetterId> byReceiver = new HashMap<>();
  private final Map<LetterId, String> reasons = new HashMap<>();
  private volatile Map<LetterId, String> published = Map.of();

  BlockedMessages(Problems problems) {
    this.problems = problems;
  }

  void update(Now now, Sender sender) {
    Window.Blocker blocker = sender.window.blocker();
    LetterId before = byReceiver.get(sender.to);
    if (before != null && (blocker == null || !blocker.message().id().equals(before))) {
      byReceiver.remove(sender.to);
      reasons.remove(before);
      problems.solved(ProblemCause.OUTBOX_BLOCKED, sender.to);
    }
    if (blocker != null) {
      LetterId id = blocker.message().id();
      byReceiver.put(sender.to, id);
      reasons.put(id, blocker.reason());
      String text =
          ("the stored message " + id + " holds up the later ones on " + sender.to)
              + (", where " + blocker.reason() + "; remove the cause there, or cancel it with")
              + (" Outbox.cancel or \"starling outbox cancel " + id + "\", which erases it");
      problems.report(now.epochMillis(), ProblemCause.OUTBOX_BLOCKED, sender.to, text);
    }
  }

  /** Lets other threads see the updates so far. */
  void publish() {
    if (!reasons.equals(published)) {
      published = Map.copyOf(reasons);
    }
  }

  /** Returns null unless the message blocks. Thread-safe. */
  @Nullable String reason(LetterId id) {
    return published.get(id);
  }
}
