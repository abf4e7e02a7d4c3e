package dev.starling.erldist.bytes;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that removes its eldest entry when it exceeds its maximum size. Not thread-safe. */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
  private final int maxEntries;

  /**
   * Creates an empty map.
   *
   * @param byAccess whether the eldest entry is the one that was not used for the longest time;
   *     otherwise it is the one that was inserted first
   */
  public BoundedMap(int maxEntries, boolean byAccess) {
    super(16, 0.75f, byAccess);
    this.maxEntries = maxEntries;
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > maxEntries;
  }
}
