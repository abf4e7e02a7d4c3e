package dev.starling.swarm.internal.host;

import dev.starling.core.value.SharedEntry;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.SharedMap;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Atomic calls for Starling's own adapters, whose rules may run several times. A rule first runs on
 * the calling thread with this node's copy, which saves a round trip. Only its last run counts. The
 * calls fail as {@link SharedMap#putIfAbsent} does, and pass on what a rule throws.
 */
public interface AtomicMap<K, V> {
  /**
   * Returns the calls of a map, with the settings of its view.
   *
   * @throws IllegalArgumentException if no node has made that map
   */
  static <K, V> AtomicMap<K, V> of(SharedMap<K, V> map) {
    if (map instanceof Source<?, ?> source) {
      @SuppressWarnings("unchecked") // A map has the calls of its own types.
      AtomicMap<K, V> calls = (AtomicMap<K, V>) source.atomicCalls();
      return calls;
    }
    throw new IllegalArgumentException(map.getClass().getName() + " is no map of a node");
  }

  /** A map of a node. */
  interface Source<K, V> {
    AtomicMap<K, V> atomicCalls();
  }

  /** Returns an entry of this node's copy with its owner; null if there is none. */
  @Nullable SharedEntry entry(String key);

  /** The same for a page of entries, as they were at one instant. */
  Page<Map.Entry<String, SharedEntry>> entries(PageQuery query);

  /** Returns all entries as they are at one instant, in the order of their keys. */
  Stream<Map.Entry<String, SharedEntry>> entries();

  /** Blocks until the verdict is confirmed, for about {@code wait} at most. */
  <R> R decide(K key, Duration wait, Function<Optional<V>, Verdict<V, R>> rule);

  /**
   * The same without blocking. To cancel the future ends the call, unless its write has left.
   *
   * @param argumentBytes the memory of the values that the rule keeps
   */
  default <R> CompletableFuture<R> decideAsync(
      K key, Duration wait, long argumentBytes, Function<Optional<V>, Verdict<V, R>> rule) {
    return decideAsync(key, wait, argumentBytes, rule, UnaryOperator.identity());
  }

  /**
   * The same with other exceptions. A dependent stage would need a free thread to tell of a
   * timeout.
   *
   * @param translate may run on the event loop, and so must not block
   */
  <R> CompletableFuture<R> decideAsync(
      K key,
      Duration wait,
      long argumentBytes,
      Function<Optional<V>, Verdict<V, R>> rule,
      UnaryOperator<RuntimeException> translate);

  /** Same as {@link SharedMap#getLatest} without blocking, and in no order with other calls. */
  CompletableFuture<Optional<V>> readAsync(K key, Duration wait);
}
