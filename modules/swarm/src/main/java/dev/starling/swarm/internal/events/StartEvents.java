package dev.starling.swarm.internal.events;

import dev.starling.core.api.SwarmEvent;
import dev.starling.swarm.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the events of members and the commander while a node starts within a framework, which can
 * add its listener only afterwards. Used on the event loop.
 */
public final class StartEvents {
  private final List<SwarmEvent> kept = new ArrayList<>();
  private boolean taken;

  /** Leaves out data, which the program can read, and messages, which wait for their handler. */
  public void add(SwarmEvent event) {
    if (!taken
        && kept.size() <= EventHub.MAX_WAITING
        && !(event instanceof SwarmEvent.OverlayChanged
            || event instanceof SwarmEvent.SharedChanged
            || event instanceof SwarmEvent.MessageReceived)) {
      kept.add(event);
    }
  }

  /** Adds a listener that gets the kept events first. */
  public void addListener(EventHub events, Consumer<SwarmEvent> listener) {
    Subscription subscription = events.subscribe(listener);
    kept.forEach(event -> events.emitTo(subscription, event));
    kept.clear();
    taken = true;
  }
}
