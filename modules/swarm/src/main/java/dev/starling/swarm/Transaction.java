package dev.starling.swarm;

import java.util.Optional;

/**
 * The reads and writes of one run of {@link Swarm#transact}. All its writes count, or none does.
 *
 * <p>Each method takes a map of the same node. The time to live, the owner and the guards are those
 * of the view that is passed, and the strongest {@link dev.starling.core.api.Ack} of all views
 * counts. A key may be used any number of times, and a map need not exist yet.
 *
 * <p>A transaction has at most 64 keys. Their present values take at most 256 KiB, and so do the
 * values that it writes. Beyond that, a method throws an {@link
 * dev.starling.core.api.OverlayException} with the reason {@code TOO_LARGE}. It throws an {@link
 * IllegalStateException} after the function has returned, or on another thread, and an {@link
 * IllegalArgumentException} for a map of another node.
 */
public interface Transaction {
  /**
   * Returns the value of a key, after the earlier writes of this run; empty if there is none.
   *
   * @throws dev.starling.core.api.ValueException if the value does not fit the type
   */
  <K, V> Optional<V> get(SharedMap<K, V> map, K key);

  /**
   * Writes a key. The entry gets the time to live and the owner that an update would give it. After
   * {@link #remove}, it is a new entry, and so keeps neither from the old one.
   */
  <K, V> void put(SharedMap<K, V> map, K key, V value);

  /** Removes a key, and returns what {@link #get} would have. */
  <K, V> Optional<V> remove(SharedMap<K, V> map, K key);
}
