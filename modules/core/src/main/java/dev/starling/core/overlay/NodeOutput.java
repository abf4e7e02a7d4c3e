package dev.starling.core.overlay;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.link.LinkScheduler;
import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.Now;
import java.util.function.ObjLongConsumer;

/** Passes the messages of the overlay of a node to the scheduler of its links. */
public final class NodeOutput implements OverlayOutput {
  private final LinkScheduler links;
  private final EventSink events;
  private final ObjLongConsumer<Now> raiseIncarnation;

  public NodeOutput(LinkScheduler links, EventSink events, ObjLongConsumer<Now> raiseIncarnation) {
    this.links = links;
    this.events = events;
    this.raiseIncarnation = raiseIncarnation;
  }

  @Override
  public void send(String node, Message message) {
    links.send(node, message);
  }

  @Override
  public void emit(SwarmEvent event) {
    events.emit(event);
  }

  @Override
  public void wake(String node, boolean bulk) {
    if (bulk) {
      links.wakeBulk(node);
    } else {
      links.wake(node, Lane.STATE);
    }
  }

  @Override
  public void sendLater(String node, Message message) {
    links.sendLater(node, message);
  }

  @Override
  public long roundTripNanos(String node) {
    return links.baseNanos(node);
  }

  @Override
  public void higherIncarnationSeen(Now now, long seen) {
    raiseIncarnation.accept(now, seen);
  }

  @Override
  public boolean pings() {
    return true;
  }

  @Override
  public boolean isCrowded(String node) {
    return links.isCrowded(node);
  }
}
