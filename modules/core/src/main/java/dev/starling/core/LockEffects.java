package dev.starling.core;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import dev.starling.core.lock.LockManager;
import dev.starling.core.message.Feature;
import dev.starling.core.message.Lane;
import dev.starling.core.overlay.Copies;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What locks and shards need from the rest of the node. */
final class LockEffects extends NodeEffects implements LockManager.Effects {
  private static final Problems.Cause DATA =
      new Problems.Cause(Problem.Kind.STATE, "grant-waits-for-data");
  private static final Problems.Cause ROOM =
      new Problems.Cause(Problem.Kind.STATE, "lock-table-nearly-full");

  private static final Problems.Cause UNSAFE =
      new Problems.Cause(Problem.Kind.STATE, "writes-not-handed-over");

  LockEffects(SwarmCore core) {
    super(core);
  }

  @Override
  public boolean mayLock() {
    return core.sessions().ownRights().contains(Right.WRITE);
  }

  @Override
  public long pauseNanos(Now now) {
    return core.punctuality.pauseNanos(now);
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
  public void reportData(Now now, @Nullable String problem) {
    if (problem == null) {
      core.problems().solved(DATA, "grants");
    } else {
      core.problems().report(now.epochMillis(), DATA, "grants", problem);
    }
  }

  @Override
  public void reportUnsafe(Now now, String what) {
    String text =
        "the writes under "
            + what
            + " may not count: its lease, or an outer one, ended before they were safe. Check"
            + " whether this node was paused, its disk, and its links to the voters";
    core.problems().occurred(now, UNSAFE, what, 1, text);
  }

  @Override
  public void reportRoom(Now now, @Nullable String problem) {
    if (problem == null) {
      core.problems().solved(ROOM, "locks");
    } else {
      core.problems().report(now.epochMillis(), ROOM, "locks", problem);
    }
  }

  @Override
  public Copies copies() {
    return core.overlay().copies();
  }

  @Override
  public List<String> voters() {
    return core.topology().voterNames();
  }

  @Override
  public void connectToVoters(Now now) {
    voters().forEach(voter -> core.view().connect(now, voter));
  }

  @Override
  public boolean lacksData() {
    return core.lifecycle().lacksData();
  }

  @Override
  public boolean lacksLocks(String node) {
    return core.peers.supports(node, Feature.TOPOLOGY) && !core.peers.supports(node, Feature.LOCKS);
  }

  @Override
  public boolean lacksForcedRelease(String node) {
    return core.peers.supports(node, Feature.LOCKS)
        && !core.peers.supports(node, Feature.FORCED_RELEASE);
  }

  @Override
  public boolean releasesEarly(String node) {
    return core.peers.supports(node, Feature.EARLY_RELEASE);
  }

  @Override
  public boolean lacksLargeTables(String node) {
    return !core.peers.supports(node, Feature.LARGE_TABLES);
  }

  @Override
  public boolean isSendingParts(String node) {
    return core.links.isWriting(node, Lane.MEMBERS);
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
