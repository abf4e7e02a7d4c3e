package dev.starling.core;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.Message;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.ProtocolEffects;

/** Sends the messages of a protocol, and reports its events. */
record Output(LinkScheduler links, EventSink events) implements ProtocolEffects {
  @Override
  public void send(String node, Message message) {
    links.send(node, message);
  }

  @Override
  public void emit(SwarmEvent event) {
    events.emit(event);
  }
}
