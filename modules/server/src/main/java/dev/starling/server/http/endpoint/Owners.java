package dev.starling.server.http.endpoint;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.core.api.Value;
import dev.starling.core.value.Owner;
import dev.starling.core.value.SharedEntry;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.json.OwnerJson;
import dev.starling.server.json.PathId;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.AtomicMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds and shows the leases that own entries of maps. */
final class Owners {
  private Owners() {}

  /** Returns the owner in this node's copy; null also if the key has another value by now. */
  static @Nullable Owner of(SharedMap<String, Value> map, String key, @Nullable Value value) {
    SharedEntry entry = AtomicMap.of(map).entry(key);
    return entry != null && entry.owner() != null && entry.value().equals(value)
        ? entry.owner()
        : null;
  }

  /** An event does not tell the owner. If the key has changed again, a further event follows. */
  static Optional<OwnerJson> after(SharedChanged change, Swarm swarm) {
    try {
      var map = swarm.map(change.collection(), String.class, Value.class);
      return OwnerJson.of(of(map, change.key(), change.after()));
    } catch (OverlayException e) {
      return Optional.empty(); // No program can open this name.
    }
  }

  /** Sets the headers that name an owner. */
  static void show(Exchange exchange, @Nullable Owner owner) {
    if (owner != null) {
      exchange.header("Starling-Owner-Lock", encode(owner.lock()));
      exchange.header("Starling-Owner-Token", encode(owner.token().toString()));
    }
  }

  /** Leaves a usual token as it is. */
  private static String encode(String text) {
    return PathId.encode(text).replace("%2E", ".").replace("%40", "@");
  }
}
