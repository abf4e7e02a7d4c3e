package dev.starling.core.comms;

import dev.starling.core.api.SendOutcome;

/** Callback for the final outcome of a message. Called exactly once, on the event loop. */
@FunctionalInterface
public interface Completion {
  Completion IGNORED = outcome -> {};

  void complete(SendOutcome outcome);
}
