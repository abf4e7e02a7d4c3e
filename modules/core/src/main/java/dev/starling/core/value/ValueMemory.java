package dev.starling.core.value;

import static dev.starling.core.value.Values.VALUES;

import dev.starling.core.api.Value;

/**
 * Estimates the heap that a value occupies, for everything that is bounded in bytes. The sizes are
 * those of a JVM with compressed references, which is the default below 32 GB.
 */
public final class ValueMemory {
  private ValueMemory() {}

  /**
   * Returns the approximate size in bytes. Takes constant time for a map, and otherwise time linear
   * in the number of elements.
   */
  public static long bytes(Value value) {
    return VALUES.heapBytes(value);
  }
}
