package dev.starling.swarm.internal.host;

/** Implemented by the outbox of a node. Thread-safe. */
public interface DiscardingOutbox {
  /** Accepts all further messages, and neither stores nor sends them. For a step of a build. */
  void discardMessages();
}
