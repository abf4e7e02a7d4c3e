package dev.starling.core;

import dev.starling.core.api.Right;
import dev.starling.core.message.Feature;
import dev.starling.core.port.Now;
import dev.starling.core.topic.TopicManager;

/** What topics have to know about members. */
final class TopicEffects extends NodeEffects implements TopicManager.Peers {
  TopicEffects(SwarmCore core) {
    super(core);
  }

  @Override
  public boolean supports(String node, Feature feature) {
    return core.peers.supports(node, feature);
  }

  @Override
  public long silentNanos(String node) {
    return core.transport.silentNanos(node);
  }

  @Override
  public boolean hasJoined(Now now) {
    return core.overlay().hasMembers() && core.lifecycle().knowsSwarm();
  }

  @Override
  public boolean maySubscribe(String node) {
    return core.sessions().rights().allows(node, Right.SEND);
  }
}
