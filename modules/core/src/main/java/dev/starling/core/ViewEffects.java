package dev.starling.core;

import dev.starling.core.port.Now;
import dev.starling.core.view.PartialView;

/** What the {@link PartialView} needs from the rest of the node. */
final class ViewEffects extends NodeEffects implements PartialView.Effects {
  ViewEffects(SwarmCore core) {
    super(core);
  }

  @Override
  public void disconnect(Now now, String node) {
    core.sessions().handleDisconnected(now, node);
    core.links.disconnect(node);
  }

  @Override
  public long incarnation() {
    return core.incarnation.micros();
  }

  @Override
  public long patienceNanos() {
    return core.punctuality.patienceNanos();
  }

  @Override
  public long patienceNanos(String node) {
    return core.punctuality.patienceNanos(node);
  }

  /** Only the commander collects confirmations. The others adopt what it has retired. */
  @Override
  public boolean needsAllMembers() {
    return core.connectsToAll
        || core.overlay().awaitsManyAcks()
        || core.topology().votes()
        || (core.overlay().awaitsConfirmations() && core.topology().commands());
  }
}
