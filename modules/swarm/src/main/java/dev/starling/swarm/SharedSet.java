package dev.starling.swarm;

import dev.starling.core.api.Ack;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.internal.state.JavaViews;
import dev.starling.swarm.internal.state.Pages;
import dev.starling.swarm.internal.state.SharedData;
import dev.starling.swarm.internal.text.ReadableText;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A set that all nodes share. Every node reads and writes its own copy without waiting for others,
 * and all copies converge. A restricted leaf has only the elements that it may read.
 *
 * <pre>{@code
 * SharedSet<String> blocked = swarm.set("blocked", String.class);
 * blocked.add("203.0.113.7", Duration.ofHours(1)); // removed on all nodes after an hour
 * boolean refused = blocked.contains("203.0.113.7");
 * }</pre>
 *
 * <p>A removal deletes only additions that its node had received: an element that is concurrently
 * added and removed stays.
 *
 * <p>Elements are of the types that keys of a {@link SharedMap} have, with the same limit. Errors,
 * expiry and listeners are as described there.
 */
public interface SharedSet<E> {
  /** Returns the name of this set. */
  String name();

  /** Same as {@link #withAck(Ack, Duration)} with a timeout of 10 s. */
  default SharedSet<E> withAck(Ack ack) {
    return withAck(ack, SharedData.ACK_TIMEOUT);
  }

  /**
   * Returns a view of this set whose writes wait for other nodes, as {@link Overlay#withAck(Ack,
   * Duration)} describes.
   */
  SharedSet<E> withAck(Ack ack, Duration timeout);

  /** Returns a view whose writes are under a lease, see {@link SharedMap#guardedBy(Lease)}. */
  SharedSet<E> guardedBy(Lease lease);

  /**
   * Same as {@link #guardedBy(Lease)} for a job or a shard, on other threads than that of its task.
   */
  SharedSet<E> guardedBy(TaskTerm term);

  /** Returns whether the set contains an element. */
  boolean contains(E element);

  /** Returns a copy of all elements, in the order of their text. */
  Set<E> elements();

  /** Returns some of the elements. Takes as long as {@link SharedMap#page}. */
  default Page<E> page(PageQuery query) {
    return Pages.ofAll(elements(), SharedKey::textOf, query);
  }

  /** Returns the number of elements. Takes constant time. */
  int size();

  /**
   * Returns a live view of this set, which behaves as that of {@link SharedMap#asMap}.
   *
   * @throws IllegalStateException if this is a view that waits for other nodes
   */
  default Set<E> asSet() {
    return JavaViews.of(this, Object.class, () -> elements().forEach(this::remove));
  }

  /** Adds an element. If it is there already, it no longer expires. */
  CompletionStage<Void> add(E element);

  /** Adds an element, and removes it on all nodes after {@code ttl}. */
  CompletionStage<Void> add(E element, Duration ttl);

  /** Removes an element. Completes with false if it is not there. */
  CompletionStage<Boolean> remove(E element);

  /**
   * Calls {@code listener} for each present element, and then for the changes, as {@link
   * SharedMap#watch} describes. A program that applies them to an empty set ends up with what
   * {@link #elements} returns. The additions and removals of one element alternate, unless the
   * listener throws.
   */
  Watch watch(Consumer<? super Change<E>> listener);

  /**
   * Calls {@code listener} for the changes from now on, as {@link SharedMap#subscribe(Consumer)}
   * describes.
   */
  default Subscription subscribe(Consumer<? super Change<E>> listener) {
    return subscribe(listener, missed -> {});
  }

  /**
   * Calls {@code listener} for every change from now on, including local ones, and {@code missed}
   * when changes were lost because the listener is too slow. To keep a copy or an index, use {@link
   * #watch} instead.
   */
  Subscription subscribe(
      Consumer<? super Change<E>> listener, Consumer<? super EventsMissed> missed);

  /**
   * A changed element.
   *
   * @param isMember whether it is in the set now
   */
  record Change<E>(E element, boolean isMember) {
    @Override
    public String toString() {
      return "Change[element=%s, isMember=%s]".formatted(ReadableText.of(element), isMember);
    }
  }
}
