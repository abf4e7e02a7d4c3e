package dev.starling.server.http.view;

import dev.starling.swarm.Swarm;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The field {@code topics} of {@code GET /node}. Its size does not depend on the number of leaves.
 *
 * @param count the number of all topics
 * @param rows the first topics by name
 */
public record TopicsView(int count, List<Row> rows) {
  private static final int NAMED_LEAVES = 5;

  /** Of all {@code subscribers}, {@code nodes} names those that are no leaves, and a few leaves. */
  record Row(String name, int subscribers, List<String> nodes) {}

  public static TopicsView of(Swarm swarm, int rows) {
    SortedMap<String, SortedSet<String>> topics = swarm.topics();
    return new TopicsView(
        topics.size(),
        topics.entrySet().stream()
            .limit(rows)
            .map(topic -> row(topic.getKey(), topic.getValue(), swarm.monitor()::isLeaf))
            .toList());
  }

  private static Row row(String name, Set<String> nodes, Predicate<String> isLeaf) {
    Stream<String> leaves = nodes.stream().filter(isLeaf).limit(NAMED_LEAVES);
    return new Row(
        name, nodes.size(), Stream.concat(nodes.stream().filter(isLeaf.negate()), leaves).toList());
  }
}
