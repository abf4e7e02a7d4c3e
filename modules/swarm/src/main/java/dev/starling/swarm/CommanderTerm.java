package dev.starling.swarm;

import dev.starling.core.api.Token;
import java.time.Duration;

/**
 * A time during which this node commands without interruption. It ends when another node takes
 * over, when the votes for this node expire, and when the task or the node is closed. Safe for use
 * by multiple threads.
 */
public interface CommanderTerm extends TaskTerm {
  /**
   * Returns the fencing token of this term. It is higher than that of every earlier commander.
   * Attach it to each request to a resource that several nodes use, and let the resource refuse
   * lower tokens, for example with a {@link Fence}.
   */
  @Override
  Token token();

  /**
   * Returns whether this node still commands. Never blocks. Compares the leases with the monotonic
   * clock, so it returns false immediately after a process was suspended for longer than they last.
   */
  @Override
  boolean isCurrent();

  /**
   * Returns how long this node will command at least, unless it gives up the command itself; zero
   * if the term has ended. The value rises again with each renewal. Use it as the time limit of an
   * operation that must not continue after the term.
   */
  @Override
  Duration remaining();

  @Override
  default void sleep(Duration duration) throws InterruptedException {
    TaskTerm.super.sleep(duration);
  }

  @Override
  <T extends AutoCloseable> T closeAtEnd(T resource);
}
