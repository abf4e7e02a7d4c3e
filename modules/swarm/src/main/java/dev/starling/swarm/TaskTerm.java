package dev.starling.swarm;

import dev.starling.core.api.Token;
import dev.starling.swarm.internal.leader.VirtualSleep;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A time during which this node has a duty without interruption: it {@linkplain Shards#whileOwner
 * owns a shard}, or {@linkplain CommanderTerm commands}. Safe for use by multiple threads.
 */
public interface TaskTerm {
  /**
   * Returns the fencing token, which is higher than that of every earlier node with this duty. Let
   * the protected resource refuse lower ones, for example with one {@link Fence} for each shard.
   */
  Token token();

  /**
   * Returns whether the term still lasts. Never blocks, and compares with the clock, so it is right
   * also after a pause of the process. Once false, it stays false.
   */
  boolean isCurrent();

  /** Returns how long the term lasts at least, unless this node ends it; zero if it has ended. */
  Duration remaining();

  /**
   * Pauses the calling thread as {@link Thread#sleep} does. In the test kit the pause takes virtual
   * time, so that a task with a loop can be tested.
   *
   * @throws InterruptedException if the thread is interrupted, as that of the task is when the term
   *     ends
   */
  default void sleep(Duration duration) throws InterruptedException {
    if (Thread.currentThread() instanceof VirtualSleep virtual) {
      virtual.sleepFor(duration);
    } else {
      TimeUnit.NANOSECONDS.sleep(TimeUnit.NANOSECONDS.convert(duration));
    }
  }

  /**
   * Closes a resource when the term ends, on a thread of its own. Resources are closed in reverse
   * order, without waiting for the task to return. Exceptions are logged.
   *
   * @return the resource
   * @throws IllegalStateException if the term has already ended; the resource is then closed
   */
  <T extends AutoCloseable> T closeAtEnd(T resource);
}
