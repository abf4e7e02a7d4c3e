package dev.starling.core.api;

/**
 * Estimates the heap that a value occupies, for everything that is bounded in bytes. The sizes are
 * those of a JVM with compressed references, which is the default below 32 GB.
 *
 * @deprecated This helper is public only for other parts of Starling.
 */
@Deprecated
public final class ValueMemory {
  private ValueMemory() {}

  /**
   * Returns the approximate size in bytes. Takes constant time for a map, and otherwise time linear
   * in the number of elements.
   */
  public static long bytes(Value value) {
    return value instanceof Value.Dictionary map ? map.heapBytes() : ValueSize.of(value).heapBytes;
  }
}
