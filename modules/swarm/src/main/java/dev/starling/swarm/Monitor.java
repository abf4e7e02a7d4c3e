package dev.starling.swarm;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.SwarmEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The health of the other nodes, as this node measures it. This node is not included.
 *
 * <pre>{@code
 * swarm.monitor().subscribe(event -> {
 *   if (event instanceof SwarmEvent.NodeDown down) {
 *     System.out.println(down.node() + " is gone: " + down.reason());
 *   }
 * });
 * boolean redundant = swarm.monitor().healthy().size() >= 2;
 * }</pre>
 *
 * <p>Reads return the latest local snapshot. They never block and send no messages. Lists are
 * ordered by node name. With 16 or more other members, round-trip times and other figures may be a
 * second old.
 *
 * @see SwarmBuilder#suspectAfter
 * @see SwarmBuilder#downAfter
 */
public interface Monitor {
  /** Returns the health of a node, or empty if the node is unknown or forgotten. */
  Optional<NodeHealth> health(String node);

  /** Returns the nodes that answer. */
  List<NodeHealth> healthy();

  /** Returns the nodes that have been silent for a while but are not yet considered down. */
  List<NodeHealth> suspect();

  /** Returns all known nodes, including those that are down but not yet forgotten. */
  List<NodeHealth> all();

  /**
   * Calls {@code listener} for every health event from now on. A listener that is too slow loses
   * events and receives one {@link SwarmEvent.EventsMissed} in their place.
   */
  Subscription subscribe(Consumer<? super SwarmEvent> listener);
}
