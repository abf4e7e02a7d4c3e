package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.problem.ProblemCause;
import dev.starling.swarm.Dispatch;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides in whose name this node sends for a BEAM node. One with the right {@code send} may use
 * the name of this node. What one with {@code send-own} asks for bears its own name, or is refused.
 */
public final class Speakers {
  private Speakers() {}

  /**
   * Sends a message for a caller that may send. Call on the event loop.
   *
   * @throws IllegalArgumentException if the receiver would take it for a message of this node
   */
  public static Dispatch send(
      LocalSwarm swarm, String caller, String to, Value body, Priority priority) {
    if (mayUseOurName(swarm, caller) || to.equals(caller)) {
      return swarm.comms().send(to, body, priority);
    }
    if (!to.equals(swarm.self())) {
      throw refuse(
          swarm,
          caller,
          "send {swarm_msg, Body} to swarm_comms on the receiver, or publish to a topic");
    }
    CompletableFuture<SendOutcome> outcome = new CompletableFuture<>();
    CompletableFuture<SendOutcome> completion = new CompletableFuture<>();
    swarm
        .loop()
        .input((core, now) -> {
          SendOutcome first =
              core.comms()
                  .receiveFrom(
                      now,
                      caller,
                      body,
                      priority,
                      last -> swarm.loop().afterInput(() -> completion.complete(last)));
          swarm.loop().afterInput(() -> outcome.complete(first));
        });
    return new Dispatch(outcome, completion);
  }

  /** Returns the name that a caller's publications bear; null for that of this node. */
  static @Nullable String publisher(LocalSwarm swarm, String caller) {
    if (mayUseOurName(swarm, caller)) {
      return null;
    }
    if (!swarm.permissions().mayRelay(swarm.self())) {
      throw refuse(swarm, caller, "publish through a node with the right \"send\"");
    }
    return caller;
  }

  private static boolean mayUseOurName(LocalSwarm swarm, String caller) {
    return caller.equals(swarm.self()) || swarm.permissions().mayRelay(caller);
  }

  private static IllegalArgumentException refuse(LocalSwarm swarm, String caller, String advice) {
    String text =
        "not allowed: %s has only the right \"send-own\", and the message would bear the name %s; %s"
            .formatted(caller, swarm.self(), advice);
    swarm
        .loop()
        .input((core, now) -> core.problems().occurred(now, ProblemCause.RIGHTS, caller, 1, text));
    return new IllegalArgumentException(text);
  }
}
