package dev.starling.swarm;

import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.Value;
import java.util.function.Consumer;

/**
 * Topics that this node shares with {@code Phoenix.PubSub} on Elixir nodes, with its standard
 * adapter. See {@link Beam#pubSub}.
 */
public interface PubSub {
  /** Calls {@code handler} with each message to a topic, from any node including this one. */
  Subscription subscribe(String topic, Consumer<? super Value> handler);

  /**
   * Same as {@link #subscribe(String, Consumer)}, and calls {@code missed} in place of messages
   * that were lost because the handler is too slow. It is also called when the connection to a node
   * fails, and when that node connects again: the number of lost messages is unknown then, and
   * counts as 0.
   */
  Subscription subscribe(
      String topic, Consumer<? super Value> handler, Consumer<? super EventsMissed> missed);

  /**
   * Sends a message to the subscribers of a topic on all connected nodes. Waits as {@link
   * Beam#members} does.
   */
  void broadcast(String topic, Value message);

  /**
   * Sends an event like {@code Endpoint.broadcast} in Phoenix. The clients of channels with this
   * topic receive it, and LiveViews and other subscribers receive a {@code
   * Phoenix.Socket.Broadcast}. A decimal arrives as text, such as {@code "12.50"}, unless the
   * system property {@code dev.starling.elixir.decimalStructs} is {@code true}.
   *
   * @throws IllegalArgumentException if {@code payload} has a part that Phoenix cannot encode as
   *     JSON, such as a tuple, bytes, or a struct other than a date, time or decimal
   */
  void broadcast(String topic, String event, Value.Dictionary payload);
}
