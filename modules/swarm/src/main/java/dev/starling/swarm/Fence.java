package dev.starling.swarm;

import dev.starling.core.api.Token;
import dev.starling.swarm.internal.leader.FileFence;
import dev.starling.swarm.internal.leader.MemoryFence;
import java.nio.file.Path;

/**
 * Protects a resource from earlier commanders: remembers the highest fencing token that was used,
 * and refuses lower ones. A process that was suspended while it commanded may continue in the
 * middle of its work, after another node took over. Only a check at the resource stops it.
 *
 * <p>Safe for use by multiple threads.
 */
public interface Fence {
  /** Something that uses the resource. */
  @FunctionalInterface
  interface Action<X extends Exception> {
    void run() throws X;
  }

  /**
   * Returns a fence for a resource that this process alone serves to the others, for example over
   * HTTP. {@link Token#parse} reads the token of a request.
   */
  static Fence inMemory() {
    return new MemoryFence();
  }

  /**
   * Returns a fence for a resource that several processes use, such as a file on a shared volume.
   * The highest token is in {@code file}, which is created if absent. All processes must use the
   * same file, and the volume must support file locks.
   */
  static Fence inFile(Path file) {
    return new FileFence(file);
  }

  /**
   * Runs an action if {@code token} is not lower than any token that was used before. Actions run
   * one at a time, so they should be short.
   *
   * @throws StaleTokenException if a higher token was used; the action did not run
   * @throws SwarmException if the file of {@link #inFile} cannot be used, or another process holds
   *     its lock for longer than 10 s; the action did not run
   * @throws X if the action throws it
   */
  <X extends Exception> void run(Token token, Action<X> action) throws X;
}
