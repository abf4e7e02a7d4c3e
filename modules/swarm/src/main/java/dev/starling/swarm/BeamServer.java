package dev.starling.swarm;

import dev.starling.core.api.BeamPid;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.Value;
import java.util.concurrent.CompletionStage;

/**
 * A {@code GenServer} written in Java; see {@link Beam#serve}. Its methods run one at a time and in
 * the order of the messages, on {@link SwarmBuilder#listenerExecutor}. They may block, and need no
 * locks for the state of the server.
 *
 * <p>An exception is logged and does not end the server. If it comes from a call, the caller
 * receives {@code {:error, %RuntimeError{}}}, as it does if too many messages wait.
 */
@FunctionalInterface
public interface BeamServer {
  /**
   * Handles {@code GenServer.call}.
   *
   * @return the reply. The server does not wait for it before it handles the next message
   */
  CompletionStage<Value> handleCall(BeamPid caller, Value request);

  /** Handles {@code GenServer.cast}. */
  default void handleCast(Value request) {}

  /** Handles any other message. */
  default void handleInfo(Value message) {}

  /** Is called in place of messages that were lost because this server is too slow. */
  default void missed(EventsMissed missed) {}

  /** Called last if another process has ended the server, as {@code GenServer.stop} does. */
  default void terminated(Value reason) {}

  /** A server that runs until it is closed. Closing it discards the messages that still wait. */
  interface Running extends Subscription {
    /** Returns its pid, which other processes can call, monitor and send to. */
    BeamPid pid();
  }
}
