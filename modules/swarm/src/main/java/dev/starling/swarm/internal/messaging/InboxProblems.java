package dev.starling.swarm.internal.messaging;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports what keeps received messages from the program. Thread-safe. */
public final class InboxProblems {

  private final Consumer<BiConsumer<SwarmCore, Now>> inputs;

  /** The number of the message that is tried again, by sender. */
  private final Map<String, Long> retried = new ConcurrentHashMap<>();

  private volatile boolean stalled;

  /** Creates a reporter that passes its inputs to a core. */
  public InboxProblems(Consumer<BiConsumer<SwarmCore, Now>> inputs) {
    this.inputs = inputs;
  }

  /** A handler has thrown, and its critical message does not come again. */
  void failed(MessageReceived message, Throwable thrown) {
    String text =
        ("a handler has thrown " + thrown.getClass().getName())
            + (message.storedId() == null
                ? " for a critical message from it, whose outcome is handler_failed. "
                : " for a stored message from it, which counts as delivered. ")
            + ProblemCause.HANDLER_FAILED.advice();
    inputs.accept((core, now) ->
        core.problems().occurred(now, ProblemCause.HANDLER_FAILED, message.from(), 1, text));
  }

  /** A handler keeps throwing for a stored message. */
  void retrying(MessageReceived message, Throwable thrown) {
    retried.put(message.from(), message.number());
    inputs.accept((core, now) -> {
      LetterId id = core.outbox().idOfReceived(message.number());
      if (id != null) {
        // The text of an exception may hold data that the sender must not see.
        String reason = "a handler throws " + thrown.getClass().getName();
        core.outbox().handleFailure(now, message.number(), reason);
        String text =
            reason
                + (" for its stored message " + id)
                + ", which is tried again while its later ones wait; "
                + ProblemCause.HANDLER_RETRYING.advice();
        core.problems()
            .report(now.epochMillis(), ProblemCause.HANDLER_RETRYING, message.from(), text);
      }
    });
  }

  /** A client keeps reading a stored message. */
  void undeleted(MessageReceived message) {
    String reason = "a client of the inbox reads it again and again without deleting it";
    inputs.accept((core, now) -> core.outbox().handleFailure(now, message.number(), reason));
  }

  /** A stored message has its verdict. */
  void concluded(MessageReceived message) {
    if (retried.remove(message.from(), message.number())) {
      inputs.accept(
          (core, now) -> core.problems().solved(ProblemCause.HANDLER_RETRYING, message.from()));
    }
  }

  /** Reports why no message is handled; null if they are. Call it on one thread only. */
  void stalled(@Nullable String why) {
    if (why != null) {
      inputs.accept((core, now) ->
          core.problems().report(now.epochMillis(), ProblemCause.HANDLER_STALLED, "messages", why));
    } else if (stalled) {
      inputs.accept(
          (core, now) -> core.problems().solved(ProblemCause.HANDLER_STALLED, "messages"));
    }
    stalled = why != null;
  }

  /**
   * Reports senders that are faster than the program.
   *
   * @param what what they send
   */
  public void flooded(Set<String> senders, String what) {
    if (!senders.isEmpty()) {
      String text =
          ("it sends " + what + " faster than the program of this node handles them")
              + ", so they are late or lost; "
              + ProblemCause.SENDER_FLOODS.advice();
      inputs.accept((core, now) ->
          senders.forEach(
              from -> core.problems().occurred(now, ProblemCause.SENDER_FLOODS, from, 1, text)));
    }
  }
}
