package dev.starling.swarm;

import dev.starling.core.api.SharedKey;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.swarm.internal.Pages;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A map that all nodes share. Every node reads and writes its own copy without waiting for others,
 * and all copies converge.
 *
 * <pre>{@code
 * record Price(String currency, long cents) {}
 *
 * SharedMap<String, Price> prices = swarm.map("prices", String.class, Price.class);
 * prices.put("ACME", new Price("EUR", 1250), Duration.ofMinutes(5)); // expires on all nodes
 * prices.get("ACME").ifPresent(price -> System.out.println(price.cents()));
 * prices.subscribe(change -> System.out.println(change.key() + " is now " + change.after()));
 * }</pre>
 *
 * <p>Of several concurrent writes of a key, the one with the latest timestamp is visible. A
 * removal, and the end of the life of an entry, deletes only writes that its node had received, so
 * a concurrent write survives.
 *
 * <p>Keys are of a type that {@link dev.starling.core.api.Value} converts to text or an integer,
 * and have at most 188 bytes of UTF-8. Values are of any type that it can convert, and have at most
 * 64 KiB. Fields that a newer version of the program has added to a record survive if an older
 * version replaces it.
 *
 * <p>Writes complete and fail as those of {@link Overlay}; they throw a {@link
 * dev.starling.core.api.ValueException} if a key or a value cannot be converted. Reads never wait;
 * they throw that exception, which names the entry, if another program has written something that
 * does not fit the type. Listeners run as described in {@link Swarm}; if a change does not fit the
 * type, that is logged as a failure of the listener.
 */
public interface SharedMap<K, V> {
  /** Returns the name of this map. */
  String name();

  /** Returns the value of a key; empty if there is none. */
  Optional<V> get(K key);

  /** Returns a copy of all entries, in the order of their keys as text. */
  Map<K, V> entries();

  /** Returns some of the entries. The time depends on the page, not on the size of the map. */
  default Page<Map.Entry<K, V>> page(PageQuery query) {
    return Pages.ofAll(entries().entrySet(), entry -> SharedKey.textOf(entry.getKey()), query);
  }

  /** Returns the number of entries. Takes constant time. */
  int size();

  /** Adds or replaces the value of a key. */
  CompletionStage<Void> put(K key, V value);

  /**
   * Adds or replaces the value of a key, and removes it on all nodes after a while.
   *
   * @param ttl 1 ms to 3,650 days. Each node measures it with its monotonic clock. The node that
   *     wrote the entry removes it on time; if it is gone, another one does so within about two
   *     seconds. {@code docs/shared-state.md} says what restarts and partitions add
   */
  CompletionStage<Void> put(K key, V value, Duration ttl);

  /** Removes a key. Completes with false if it has no value. */
  CompletionStage<Boolean> remove(K key);

  /** Same as {@link #subscribe(Consumer, Consumer)}, without notice of lost changes. */
  default Subscription subscribe(Consumer<? super Change<K, V>> listener) {
    return subscribe(listener, missed -> {});
  }

  /**
   * Calls {@code listener} for every change from now on, including local ones, and {@code missed}
   * when changes were lost because the listener is too slow. Read {@link #entries} then.
   */
  Subscription subscribe(
      Consumer<? super Change<K, V>> listener, Consumer<? super EventsMissed> missed);

  /**
   * A changed entry.
   *
   * @param before the previous value; null if there was none
   * @param after the new value; null if the entry was removed or has expired
   */
  record Change<K, V>(K key, @Nullable V before, @Nullable V after) {}
}
