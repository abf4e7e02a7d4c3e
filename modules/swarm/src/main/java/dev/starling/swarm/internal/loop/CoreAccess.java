package dev.starling.swarm.internal.loop;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Commander;
import dev.starling.core.api.Link;
import dev.starling.core.api.LinkTraffic;
import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.Priority;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologySnapshot;
import dev.starling.erldist.callback.Advice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Access to a running core. Implemented by the event loop and by the simulator. */
public interface CoreAccess {
  /**
   * Runs an input on the core, now or later.
   *
   * @return false if the node has ended and the input will not run
   */
  boolean input(BiConsumer<SwarmCore, Now> input);

  /**
   * The same for an input that is {@linkplain InputQueue.Mergeable mergeable}. Even on the event
   * loop it waits for the present task, so that the requests of one read share their work.
   */
  default boolean inputInBatch(BiConsumer<SwarmCore, Now> input) {
    return input(input);
  }

  /** Returns the writes and messages that are on their way to the core. */
  Backlog backlog();

  /** Returns what the unfinished atomic calls hold. */
  CallMemory callMemory();

  /** Returns whether this node is a leaf, which may be without a base for long. */
  boolean isLeaf();

  /**
   * Runs an action once readers can see the effects of the current input. Call only from an input.
   */
  void afterInput(Runnable action);

  /** Runs a short task after a delay, unless the node has ended. Any thread may call this. */
  void after(Duration delay, Runnable task);

  /** Returns the topology from the latest snapshot. A new commander is visible at once. */
  TopologySnapshot topology();

  /** Returns the node that grants locks and orders calls, also before it commands; or null. */
  @Nullable Commander leader();

  /** Returns why this node refuses work that relies on one commander; otherwise null. */
  @Nullable String quorumRefusal();

  /** The same for locks and shards, which a fixed quorum refuses, too. */
  @Nullable String lockRefusal();

  /** Returns whether a lease store chooses the commander. */
  boolean followsStore();

  /** Throws an {@link IllegalStateException} with the {@link #quorumRefusal}, if there is one. */
  default void requireQuorum() {
    failWith(quorumRefusal());
  }

  /** The same with the {@link #lockRefusal}. */
  default void requireLocks() {
    failWith(lockRefusal());
  }

  private static void failWith(@Nullable String refusal) {
    if (refusal != null) {
      throw new IllegalStateException(Advice.of(refusal));
    }
  }

  /** Returns the shared data as the program reads it. */
  SharedIndex shared();

  /** Tells whether the node goes on while the caller waits. Callbacks in the test kit stop it. */
  default boolean canWait() {
    return true;
  }

  /** The same for a caller that waits through the locks, as a task of the test kit can, too. */
  default boolean canBlock() {
    return true;
  }

  /** Returns a random number for an id. */
  default long randomId() {
    return ThreadLocalRandom.current().nextLong();
  }

  /** Returns the links from the latest snapshot. */
  List<Link> links();

  List<LinkTraffic> traffic();

  /** Returns the numbers of messages by priority from the latest snapshot. */
  Map<Priority, MessageCounts> messageCounts();
}
