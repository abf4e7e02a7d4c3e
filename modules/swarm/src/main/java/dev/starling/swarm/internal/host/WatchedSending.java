package dev.starling.swarm.internal.host;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Dispatch;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implemented by the {@link Comms} of a node. Thread-safe. */
public interface WatchedSending {
  /**
   * Same as {@link Comms#send}. An outcome that only the watcher gets counts as unread, so the node
   * still logs the loss of a message whose sender does not wait for it.
   *
   * @param watcher gets the final outcome on the event loop, and must not block
   */
  Dispatch send(
      String node,
      Value message,
      Priority priority,
      @Nullable Duration lifetime,
      Consumer<SendOutcome> watcher);
}
