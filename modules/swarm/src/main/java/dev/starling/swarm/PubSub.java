package dev.starling.swarm;

import dev.starling.core.api.Value;
import java.util.function.Consumer;

/**
 * Topics that this node shares with {@code Phoenix.PubSub} on Elixir nodes, with its standard
 * adapter. See {@link Beam#pubSub}.
 */
public interface PubSub {
  /** Calls {@code handler} with each message to a topic, from any node including this one. */
  Subscription subscribe(String topic, Consumer<? super Value> handler);

  /** Sends a message to the subscribers of a topic on all connected nodes. */
  void broadcast(String topic, Value message);
}
