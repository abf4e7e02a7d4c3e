package dev.starling.core.port;

import dev.starling.core.api.SwarmEvent;

/** Receives the events of the core. Called on the event loop. */
@FunctionalInterface
public interface EventSink {
  void emit(SwarmEvent event);
}
