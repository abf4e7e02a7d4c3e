package dev.starling.core;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import dev.starling.core.lock.LockManager;
import dev.starling.core.message.Feature;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/** What locks and shards need from the rest of the node. */
final class LockEffects extends NodeEffects implements LockManager.Effects {
  LockEffects(SwarmCore core) {
    super(core);
  }

  @Override
  public boolean mayLock() {
    return core.sessions().ownRights().contains(Right.WRITE);
  }

  @Override
  public void reportShards(Now now, String group, @Nullable String problem) {
    if (problem == null) {
      core.problems().solved(Problem.Kind.SHARDS, group);
    } else {
      core.problems().report(now.epochMillis(), Problem.Kind.SHARDS, group, problem);
    }
  }

  @Override
  public boolean lacksLocks(String node) {
    return core.peers.supports(node, Feature.TOPOLOGY) && !core.peers.supports(node, Feature.LOCKS);
  }

  @Override
  public void connect(Now now, String node) {
    core.view().connect(now, node);
    if (!core.peers.contains(node) && !core.view().isActive()) {
      // A lease store can name a commander that discovery has not reported yet.
      core.connector().handleReachable(now, node);
    }
  }
}
