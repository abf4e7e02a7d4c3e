package dev.starling.swarm;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.SwarmEvent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The health of the other nodes, as this node measures it, and the {@linkplain Swarm#setTag tags}
 * of all nodes. The methods for tags include this node, and the others do not.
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
   * Returns whether a node, which may be this one, is known to be a {@linkplain SwarmBuilder#leaf
   * leaf}.
   */
  boolean isLeaf(String node);

  /**
   * Calls {@code listener} for every health event from now on. A listener that is too slow loses
   * events and receives one {@link SwarmEvent.EventsMissed} in their place.
   */
  Subscription subscribe(Consumer<? super SwarmEvent> listener);

  /**
   * Makes all nodes forget a member that is down and will not return, without waiting for {@link
   * SwarmBuilder#forgetAfter}. The voters do not change. A node that returns joins as usual.
   *
   * @return fails with an {@link IllegalStateException} if the member is not down here, or if this
   *     node lacks the right {@code lead}; with an {@link IllegalArgumentException} if the name is
   *     empty or too long
   */
  CompletionStage<Void> forget(String node);

  /** Returns the tags of a node, sorted by key; empty if it has none, is down or is unknown. */
  Map<String, String> tags(String node);

  /** Returns the nodes that are not down, have tags, and whose tags match a filter. */
  List<TaggedMember> withTags(Predicate<Map<String, String>> filter);

  /** Returns the nodes that are not down and have this tag. */
  default List<TaggedMember> withTag(String key, String value) {
    return withTags(having(key, value));
  }

  /**
   * Calls {@code listener} with the result of {@link #withTags}: at once, even if it is empty, and
   * then whenever it has changed. Changes that happen while the listener is busy are combined in
   * one update, so it never falls behind.
   */
  Subscription watchTags(
      Predicate<Map<String, String>> filter, Consumer<? super TagUpdate> listener);

  /** Same as {@link #watchTags} for the nodes that have this tag. */
  default Subscription watchTag(String key, String value, Consumer<? super TagUpdate> listener) {
    return watchTags(having(key, value), listener);
  }

  private static Predicate<Map<String, String>> having(String key, String value) {
    Map.Entry<String, String> tag = Map.entry(key, value);
    return tags -> tags.entrySet().contains(tag);
  }
}
