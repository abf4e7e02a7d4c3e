package dev.starling.core.topic;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The nodes that announce each topic, and the topics of each node. */
final class SubscriberIndex {
  private final Map<String, Set<String>> nodes = new HashMap<>();
  private final Map<String, Set<String>> topics = new HashMap<>();

  /** Returns the nodes in the order of their names. */
  Set<String> nodesOf(String topic) {
    return nodes.getOrDefault(topic, Set.of());
  }

  Set<String> topicsOf(String node) {
    return topics.getOrDefault(node, Set.of());
  }

  /** Replaces the topics of a node. Returns the former ones together with the new ones. */
  Set<String> put(String node, Set<String> current) {
    Set<String> concerned = new TreeSet<>(topicsOf(node));
    concerned.addAll(current);
    for (String topic : concerned) {
      Set<String> ofTopic = nodes.computeIfAbsent(topic, first -> new TreeSet<>());
      if (current.contains(topic)) {
        ofTopic.add(node);
      } else if (ofTopic.remove(node) && ofTopic.isEmpty()) {
        nodes.remove(topic);
      }
    }
    if (current.isEmpty()) {
      topics.remove(node);
    } else {
      topics.put(node, current);
    }
    return concerned;
  }
}
