package dev.starling.core;

import dev.starling.core.api.Right;
import dev.starling.core.port.Now;
import dev.starling.core.topology.LockKeeper;
import dev.starling.core.topology.TopologyManager;

/** What the election has to know about discovery, sessions and locks. */
final class TopologyEffects extends NodeEffects implements TopologyManager.Effects {
  TopologyEffects(SwarmCore core) {
    super(core);
  }

  @Override
  public boolean isContacting() {
    return core.connector().isContacting() || core.sessions().isJoining();
  }

  @Override
  public boolean isLearning() {
    return core.view().isIncomplete();
  }

  @Override
  public boolean isSearching() {
    return core.discovery().isSearching() || isContacting();
  }

  @Override
  public boolean isSearchFailing() {
    return core.discovery().isFailing() || core.connector().isAnyoneSilent();
  }

  @Override
  public boolean mayLead(String node) {
    return core.sessions().rights().allows(node, Right.LEAD);
  }

  @Override
  public boolean isRefusedTwin() {
    return core.sessions().isRefusedTwin();
  }

  @Override
  public boolean isDiskRefusing(Now now) {
    return core.storage().isRefusing(now);
  }

  @Override
  public boolean isLagging() {
    return core.punctuality.isLagging();
  }

  @Override
  public long patienceNanos() {
    return core.punctuality.patienceNanos();
  }

  @Override
  public LockKeeper locks() {
    return core.locks();
  }

  @Override
  public long silentNanos(String node) {
    return core.transport.silentNanos(node);
  }
}
