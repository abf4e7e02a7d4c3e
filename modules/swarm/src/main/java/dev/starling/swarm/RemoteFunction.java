package dev.starling.swarm;

import dev.starling.core.api.Value;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A function that other nodes can call with Erlang's {@code rpc:call} and {@code erpc:call}. */
@FunctionalInterface
public interface RemoteFunction {
  /**
   * Handles a call. Runs on {@link SwarmBuilder#listenerExecutor}; calls may run concurrently.
   *
   * @param caller the name of the calling node
   * @return the result; if the stage fails or this method throws, the caller receives an error
   */
  CompletionStage<Value> call(String caller, List<Value> arguments);
}
