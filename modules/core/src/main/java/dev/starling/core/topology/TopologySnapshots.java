package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Role;
import dev.starling.core.api.TopologyNode;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.JoinMessage;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.Now;
import dev.starling.core.slice.LazyList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds immutable snapshots of the topology. Caches the list of nodes until it changes. */
final class TopologySnapshots {
  private final Electorate electorate;
  private final Election election;
  private final MembershipView members;
  private final long downAfterNanos;

  /** The members and their roles, sorted by name; null if they have to be read again. */
  private @Nullable List<TopologyNode> nodes;

  TopologySnapshots(
      Electorate electorate, Election election, MembershipView members, HealthConfig health) {
    this.electorate = electorate;
    this.election = election;
    this.members = members;
    this.downAfterNanos = health.downAfter().toNanos();
  }

  /** The members or their roles may have changed. */
  void nodesChanged() {
    nodes = null;
  }

  TopologySnapshot build(Now now, @Nullable Commander commander, ElectionStatus status) {
    if (nodes == null) {
      nodes = readNodes(now);
    }
    boolean commands = commander != null && commander.node().equals(electorate.self);
    return new TopologySnapshot(
        electorate.self,
        status.quorum(),
        commander,
        commands ? election.commandEndNanos(now) : now.nanos() + downAfterNanos,
        election.voteEndsNanos(),
        nodes,
        status.present(),
        status.safe(),
        status.voters());
  }

  private List<TopologyNode> readNodes(Now now) {
    List<NodeHealth> others = members.snapshot(now);
    TopologyNode own =
        new TopologyNode(
            electorate.self, electorate.selfRole(), OptionalLong.of(electorate.joinOrder.birth()));
    if (!members.hasManyLeaves()) {
      return assemble(own, others, this::node);
    }
    Map<String, TopologyNode> withState = new HashMap<>();
    electorate.peers.all().forEach(peer -> withState.put(peer.node, node(peer.node)));
    electorate.peers.hearsay.keySet().forEach(name -> withState.put(name, node(name)));
    return new LazyList<>(
        members.countLive(now) + 1,
        () -> assemble(own, others, name -> withState.getOrDefault(name, observer(name))));
  }

  private static List<TopologyNode> assemble(
      TopologyNode own, List<NodeHealth> others, Function<String, TopologyNode> byName) {
    List<TopologyNode> all = new ArrayList<>();
    int ownPosition = 0;
    for (NodeHealth other : others) {
      if (other.status() != NodeStatus.DOWN) {
        all.add(byName.apply(other.node()));
        ownPosition += other.node().compareTo(own.node()) < 0 ? 1 : 0;
      }
    }
    all.add(ownPosition, own);
    return List.copyOf(all);
  }

  private TopologyNode node(String name) {
    PeerState peer = electorate.peers.get(name);
    if (peer != null) {
      return new TopologyNode(name, electorate.role(peer), OptionalLong.of(peer.state.birth()));
    }
    JoinMessage.Member named = electorate.peers.hearsay.get(name);
    if (named == null || named.birth() == 0) {
      return observer(name);
    }
    Role role = electorate.roles.shown(name, named.incarnation(), named.role());
    return new TopologyNode(name, role, OptionalLong.of(named.birth()));
  }

  private static TopologyNode observer(String name) {
    return new TopologyNode(name, Role.OBSERVER, OptionalLong.empty());
  }
}
