package dev.starling.swarm;

import dev.starling.core.api.Token;
import dev.starling.swarm.internal.leader.VirtualSleep;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A time during which this node commands without interruption. It ends when another node takes
 * over, when the votes for this node expire, and when the task or the node is closed. Safe for use
 * by multiple threads.
 */
public interface CommanderTerm {
  /**
   * Returns the fencing token of this term. It is higher than that of every earlier commander.
   * Attach it to each request to a resource that several nodes use, and let the resource refuse
   * lower tokens, for example with a {@link Fence}.
   */
  Token token();

  /**
   * Returns whether this node still commands. Never blocks. Compares the leases with the monotonic
   * clock, so it returns false immediately after a process was suspended for longer than they last.
   */
  boolean isCurrent();

  /**
   * Returns how long this node will command at least, unless it gives up the command itself; zero
   * if the term has ended. The value rises again with each renewal. Use it as the time limit of an
   * operation that must not continue after the term.
   */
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
