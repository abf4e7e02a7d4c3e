package dev.starling.swarm;

import dev.starling.core.api.Ack;
import dev.starling.swarm.internal.state.SharedData;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/**
 * A counter that all nodes share. Every node counts without waiting for others. Once they have
 * exchanged their changes, all see the sum of everything that was ever added, whatever partitions
 * and restarts there were.
 *
 * <pre>{@code
 * SharedCounter hits = swarm.counter("hits");
 * hits.add(1);
 * System.out.println(hits.value());
 * }</pre>
 *
 * <p>What a node has counted is lost only if no other node has received it and its data are lost,
 * too. The name of a node that counts has at most 188 bytes of UTF-8.
 *
 * <p>A counter cannot enforce a limit, since a node sees the additions of others late, and it never
 * expires. For rate limits and stocks, see {@code docs/guides/recipes.md}.
 *
 * <p>Writes become visible, complete and fail as those of {@link Overlay}. A restricted leaf has no
 * counters: reads and writes fail with an {@link dev.starling.core.api.OverlayException}.
 */
public interface SharedCounter {
  /** Returns the name of this counter. */
  String name();

  /** Same as {@link #withAck(Ack, Duration)} with a timeout of 10 s. */
  default SharedCounter withAck(Ack ack) {
    return withAck(ack, SharedData.ACK_TIMEOUT);
  }

  /**
   * Returns a view of this counter whose writes wait for other nodes, as {@link
   * Overlay#withAck(Ack, Duration)} describes.
   */
  SharedCounter withAck(Ack ack, Duration timeout);

  /** Returns the current value, as far as this node knows; 0 if nobody has counted. */
  long value();

  /** Adds to the counter. A negative amount is subtracted. */
  CompletionStage<Void> add(long amount);

  /** Subtracts from the counter. */
  default CompletionStage<Void> subtract(long amount) {
    return add(Math.negateExact(amount));
  }

  /**
   * Removes the counter, so that its value is 0 and its name is no longer listed. What other nodes
   * add concurrently is kept. Completes with false if there is no such counter.
   */
  CompletionStage<Boolean> remove();

  /** Calls {@code listener} with the current value after each change, including local ones. */
  Subscription subscribe(LongConsumer listener);
}
