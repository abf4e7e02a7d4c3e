package dev.starling.app.cli.data;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedKey;
import dev.starling.server.internal.JsonNames;
import dev.starling.swarm.SwarmException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Adds up the entries and the memory of each collection, as a node counts it for its limit. */
final class Inventory {
  private static final String COUNTER = JsonNames.of(SharedKind.COUNTER);
  private static final int BYTES_OF_A_PART = 128;
  private static final long MAX_OWN_BYTES = Runtime.getRuntime().maxMemory() / 5 * 3;

  /** A map or set, or all entries of another kind. These have an empty name. */
  static final class Part {
    final String kind;
    final String name;
    long entries;
    long bytes;

    private Part(String kind, String name) {
      this.kind = kind;
      this.name = name;
    }
  }

  /** The parts by kind and name. */
  private final Map<String, Map<String, Part>> parts = new HashMap<>();

  private long entries;
  private long bytes;

  /** The heap that the parts take. */
  private long ownBytes;

  /**
   * Adds a stored value.
   *
   * @param isEntry false for one that only takes memory, such as a part of a counter
   */
  void add(OverlayKey key, Value.Dictionary value, boolean isEntry) {
    count(partOf(key), isEntry ? 1 : 0, key.heapBytes() + value.heapBytes());
  }

  /** Adds a counter whose parts are added one by one. */
  void addCounter() {
    count(part(COUNTER, ""), 1, 0);
  }

  /** Adds a counter whose parts are unknown, as if it had one. */
  void addCounter(String name, long value) {
    add(key(SharedKind.COUNTER, name, ""), Value.map(Map.of("value", Value.of(value))), true);
  }

  /** Returns a key without checking it, since a peer may have written any. */
  static OverlayKey key(SharedKind kind, String name, String key) {
    return new OverlayKey(OverlayKind.ANNOTATION, SharedKey.prefix(kind, name) + key);
  }

  private void count(Part part, long moreEntries, long moreBytes) {
    part.entries += moreEntries;
    part.bytes += moreBytes;
    entries += moreEntries;
    bytes += moreBytes;
  }

  private Part partOf(OverlayKey key) {
    SharedKey place = SharedKey.of(key);
    if (place == null) {
      return part(SharedKey.isShared(key) ? "internal" : JsonNames.of(key.kind()), "");
    }
    return place.kind() == SharedKind.COUNTER
        ? part(COUNTER, "")
        : part(place.kind() == SharedKind.MAP ? "map" : "set", place.collection());
  }

  private Part part(String kind, String name) {
    return parts
        .computeIfAbsent(kind, any -> new HashMap<>())
        .computeIfAbsent(name, any -> newPart(kind, name));
  }

  private Part newPart(String kind, String name) {
    ownBytes += BYTES_OF_A_PART + name.length();
    if (ownBytes > MAX_OWN_BYTES) {
      throw new SwarmException(
          "the data have more maps and sets than fit the heap of this command; give it more, as with JAVA_OPTS=-Xmx1g");
    }
    return new Part(kind, name);
  }

  long entries() {
    return entries;
  }

  long bytes() {
    return bytes;
  }

  List<Part> largestFirst() {
    return parts.values().stream()
        .flatMap(ofKind -> ofKind.values().stream())
        .sorted(
            Comparator.<Part>comparingLong(part -> -part.bytes)
                .thenComparing(part -> part.kind)
                .thenComparing(part -> part.name))
        .toList();
  }
}
