package dev.starling.server.http.view;

import dev.starling.core.api.Commander;
import dev.starling.core.api.QuorumState;
import dev.starling.core.api.TopologyNode;
import dev.starling.swarm.Topology;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Response of {@code GET /topology}. 64-bit values are decimal strings. Unknown values are null.
 *
 * @param token fencing token of the commander. Tokens are ordered by term, then birth, then node
 */
public record TopologyJson(
    @Nullable String commander,
    @Nullable Long term,
    @Nullable String token,
    Quorum quorum,
    String role,
    List<Node> nodes) {
  record Quorum(int size, int have, boolean met, boolean safe, boolean chosen) {}

  record Node(String node, String role, @Nullable String birth) {}

  public static TopologyJson of(
      Topology topology, boolean isQuorumChosen, Predicate<String> isListed) {
    Commander commander = topology.commander().orElse(null);
    QuorumState quorum = topology.quorum();
    return new TopologyJson(
        commander == null ? null : commander.node(),
        commander == null ? null : commander.token().term(),
        commander == null ? null : commander.token().toString(),
        new Quorum(quorum.size(), quorum.have(), quorum.isMet(), quorum.safe(), isQuorumChosen),
        topology.role().text(),
        topology.nodes().stream()
            .filter(each -> isListed.test(each.node()))
            .map(TopologyJson::node)
            .toList());
  }

  private static Node node(TopologyNode node) {
    return new Node(
        node.node(),
        node.role().text(),
        node.birth().isPresent() ? Long.toString(node.birth().getAsLong()) : null);
  }
}
