package dev.starling.swarm;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The atomic calls of a {@link SharedMap} for threads that must not block, such as those of an
 * event loop. Each returns at once, and a call that waits holds no thread.
 *
 * <pre>{@code
 * AsyncMap<String, Integer> quotas = swarm.map("quotas", String.class, Integer.class).async();
 * quotas.update("acme", old -> old.orElse(0) + 1).thenAccept(calls -> show(calls));
 * }</pre>
 *
 * <p>A stage has the result or the exception of the blocking call. Only an argument that is not
 * usable, such as a key that is too long, is thrown at once. Functions and stages run on the
 * threads of listeners, which {@link Swarm} describes. A failure that nobody reads is logged.
 *
 * <p><b>Order.</b> The calls that one node makes for one key take effect in the order in which they
 * were made, unless their outcome is unknown. One that fails does not stop those after it. The
 * functions that depend on their stages may run in any order.
 *
 * <p><b>Giving up.</b> To complete a stage yourself, as by {@code cancel}, {@code orTimeout} or
 * {@code completeOnTimeout}, withdraws its call unless the write has left this node. So such a call
 * may count. The same holds for a dependent stage, unless another one still wants the result, and
 * for a call that the function of its {@code thenCompose} returns. Nothing is withdrawn through a
 * {@code copy()}, {@code allOf} or {@code anyOf}, or through a stage of another origin. In {@code
 * a.thenCombine(b, f)} and the like, only {@code a} is withdrawn.
 *
 * <p><b>Limits.</b> A node keeps about 4,000 unfinished calls of one key, and 32,000 in all; fewer
 * if their values are large, or the heap is below 256 MB. A further one fails at once with a {@link
 * dev.starling.core.api.LockException} whose reason is {@code FULL}. What a function captures is
 * not counted.
 */
public interface AsyncMap<K, V> {
  /** See {@link SharedMap#update(Object, Duration, Function)}. */
  CompletionStage<V> update(K key, Function<Optional<V>, V> change);

  /** See {@link SharedMap#putIfAbsent}. */
  CompletionStage<Optional<V>> putIfAbsent(K key, V value);

  /** See {@link SharedMap#take}. */
  CompletionStage<Optional<V>> take(K key);

  /** See {@link SharedMap#replace}. */
  CompletionStage<Boolean> replace(K key, V expected, V next);

  /** See {@link SharedMap#remove(Object, Object)}. */
  CompletionStage<Boolean> remove(K key, V expected);

  /** See {@link SharedMap#getLatest}. */
  CompletionStage<Optional<V>> getLatest(K key);
}
