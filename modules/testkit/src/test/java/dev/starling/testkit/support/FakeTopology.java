package dev.starling.testkit.support;

import dev.starling.core.api.Commander;
import dev.starling.core.api.QuorumState;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Token;
import dev.starling.core.api.TopologyNode;
import dev.starling.core.api.Voters;
import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A topology of two nodes with {@code b@h} as commander. */
public final class FakeTopology implements Topology {
  public QuorumState quorum = new QuorumState(2, 2, true);
  volatile Set<String> observers = Set.of();
  public final List<String> promoted = new ArrayList<>();
  private final Topology simulated;

  FakeTopology(Topology simulated) {
    this.simulated = simulated;
  }

  @Override
  public Role role() {
    return Role.WINGMATE;
  }

  @Override
  public Optional<Commander> commander() {
    return Optional.of(new Commander(7, new Token(12, 9_007_199_254_740_993L, "b@h")));
  }

  @Override
  public List<TopologyNode> nodes() {
    List<TopologyNode> nodes =
        new ArrayList<>(
            List.of(
                new TopologyNode("app@127.0.0.1", Role.WINGMATE, OptionalLong.of(5)),
                new TopologyNode("b@h", Role.COMMANDER, OptionalLong.of(9_007_199_254_740_993L)),
                new TopologyNode("beam@h", Role.OBSERVER, OptionalLong.empty())));
    observers.forEach(
        name -> nodes.add(new TopologyNode(name, Role.OBSERVER, OptionalLong.empty())));
    return nodes;
  }

  @Override
  public Voters voters() {
    return Voters.NONE;
  }

  @Override
  public CompletionStage<Void> setVoters(int voters) {
    return simulated.setVoters(voters);
  }

  @Override
  public CompletionStage<Void> resetVoters() {
    return simulated.resetVoters();
  }

  @Override
  public int nodeCount() {
    return 3;
  }

  @Override
  public QuorumState quorum() {
    return quorum;
  }

  @Override
  public CompletionStage<Void> promote(String node, Role role) {
    if (nodes().stream().noneMatch(known -> known.node().equals(node))) {
      return CompletableFuture.failedFuture(new IllegalArgumentException("no " + node));
    }
    promoted.add(node + " " + role.text());
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> requestRole(Role role) {
    return promote("app@127.0.0.1", role);
  }

  @Override
  public Subscription whileCommander(CommanderTask task) {
    return () -> {};
  }

  @Override
  public Subscription watchCommander(Consumer<? super Optional<Commander>> listener) {
    listener.accept(commander());
    return () -> {};
  }

  @Override
  public Subscription subscribe(Consumer<? super SwarmEvent> listener) {
    return () -> {};
  }
}
