package dev.starling.core;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.Message;
import dev.starling.core.port.ProtocolEffects;

/**
 * The effects that all protocols share. A subclass is created before the protocols that it asks, so
 * it reaches them through {@link #core}.
 */
class NodeEffects implements ProtocolEffects {
  final SwarmCore core;

  NodeEffects(SwarmCore core) {
    this.core = core;
  }

  @Override
  public final void send(String node, Message message) {
    core.links.send(node, message);
  }

  @Override
  public void emit(SwarmEvent event) {
    core.events.emit(event);
  }
}
