package dev.starling.core.port;

import dev.starling.core.api.Value;

/** A message that was still in the outbox of a leaf when it moved to another swarm. */
public record UnsentMessage(String id, String to, Value body) {}
