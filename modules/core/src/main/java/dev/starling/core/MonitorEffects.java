package dev.starling.core;

import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.monitor.NodeMonitor;
import dev.starling.core.port.Now;
import java.util.List;

/** Pings for the {@link NodeMonitor}, and passes on what it finds. */
final class MonitorEffects extends NodeEffects implements NodeMonitor.Effects {
  MonitorEffects(SwarmCore core) {
    super(core);
  }

  @Override
  public void ping(String node, PeerKind kind, long sequence) {
    core.sampler.handlePinged(node);
    if (kind == PeerKind.STARLING) {
      send(node, new SessionMessage.Ping(sequence));
    } else {
      core.comms().handlePinged(node, sequence);
      core.links.pingBeam(node, sequence);
    }
  }

  @Override
  public long silentNanos(String node) {
    return core.transport.silentNanos(node);
  }

  @Override
  public void unanswered(Now now, String node, boolean silent) {
    core.comms().handleUnanswered(now, node, silent);
    core.silentConnections().handleUnanswered(now, node);
  }

  @Override
  public void answering(Now now, String node) {
    core.comms().handleAnswering(now, node);
    core.silentConnections().handleAnswering(node);
  }

  @Override
  public void disconnect(Now now, String node) {
    core.sessions().close(now, node);
  }

  @Override
  public void forgotten(String node) {
    core.connector().handleForgotten(node);
    core.comms().handleForgotten(node);
    core.sessions().handleForgotten(node);
  }

  @Override
  public long patienceNanos() {
    return core.punctuality.patienceNanos();
  }

  @Override
  public boolean votesWith(String node) {
    List<String> voters = core.topology().voterNames();
    return core.topology().votes() && (voters.isEmpty() || voters.contains(node));
  }

  /** In an overloaded large swarm, pings would be most of the work. */
  @Override
  public boolean sparesPings() {
    return core.punctuality.isSlow() && core.view().isActive();
  }

  @Override
  public void emit(SwarmEvent event) {
    core.monitorEvents.add(event);
    super.emit(event);
  }
}
