package dev.starling.core;

import dev.starling.core.comms.CommsManager;
import dev.starling.core.comms.Route;
import dev.starling.core.message.Feature;
import dev.starling.core.port.Now;

/** What the messages of users need from the monitor and the connector. */
final class CommsEffects extends NodeEffects implements CommsManager.Effects {
  CommsEffects(SwarmCore core) {
    super(core);
  }

  @Override
  public boolean isKnown(String node) {
    return core.monitor().members().isMember(node);
  }

  @Override
  public boolean readsBatches(String node) {
    return core.peers.supports(node, Feature.BATCHES);
  }

  @Override
  public boolean hasAnsweredRecently(Now now, String node) {
    return core.monitor().members().hasAnsweredRecently(now, node);
  }

  @Override
  public void measureAgain(String node) {
    core.monitor().measureAgain(node);
  }

  @Override
  public boolean isJoiningLargeSwarm() {
    return core.connector().isJoiningLargeSwarm();
  }

  @Override
  public void reachableVia(Now now, Route route) {
    core.connector().handleReachable(now, route.node());
    core.monitor()
        .indirect()
        .handleRelayed(
            now,
            route.node(),
            route.creation(),
            route.incarnation(),
            route.via(),
            route.sinceNanos());
  }
}
