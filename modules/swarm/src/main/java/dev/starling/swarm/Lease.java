package dev.starling.swarm;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Token;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A time during which a program holds a {@link NamedLock} without interruption. Any thread can use
 * and close it. Until then it guards the writes of the thread that has {@linkplain
 * NamedLock#acquire waited for it}.
 *
 * <p>A node that {@linkplain Swarm#close leaves} reports its leases without a maximum as lost. It
 * waits a quarter of {@link SwarmBuilder#leaveTimeout} for the program to close its leases, and
 * lets the rest run out. It does not wait for those that the leaving thread has acquired, and frees
 * them unless they have a maximum. Such a lease lasts until the handlers have finished if the
 * program has checked it, watched it or used it in {@code guardedBy}, unless another thread of this
 * node waits for its lock.
 *
 * <p>For a holder that uses {@link #isCurrent} or {@link #onLost}, that quarter begins when the
 * handlers have finished their messages. Any other holder would not notice the request to finish,
 * so its time counts from the beginning of the stop. If a handler waits for a lock that is held on
 * the same node, that holder is asked to finish after 3 s. The node cannot see a handler that waits
 * indirectly, as in a call to another node that needs the lock; its message stays unconfirmed.
 */
public interface Lease extends AutoCloseable {
  /** Returns the name of the lock. */
  String name();

  /**
   * Returns the fencing token, which is higher than that of every earlier lease of this lock. Let
   * the protected resource refuse lower ones, for example with a {@link Fence}.
   */
  Token token();

  /**
   * Returns whether this lease still holds the lock. Never blocks, and compares with the clock, so
   * it is right also after a pause of the process. Once false, it stays false.
   */
  boolean isCurrent();

  /** Returns how long this lease lasts at least, unless this node ends it; zero if it has ended. */
  Duration remaining();

  /**
   * Calls a listener once, with the cause, if this lease ends before it is closed: it could not be
   * renewed, has reached its maximum, or its node leaves. Also calls it if that has already
   * happened. It runs as the functions of a completion stage do, see {@link Swarm}.
   */
  void onLost(Consumer<String> listener);

  /**
   * Replaces the minimum and the maximum holding time. Both count from now, and may be shorter than
   * before. The token stays the same. From now on the lease is one {@linkplain NamedLock#atMost
   * with a maximum}.
   *
   * @return false if the lease has ended
   * @throws LockException if no commander has confirmed the change in time. It may still take
   *     effect; {@link #remaining} is right in either case
   * @throws IllegalArgumentException if {@link NamedLock} would refuse these times
   */
  boolean extend(Duration atLeast, Duration atMost);

  /** Same as {@link #extend} without blocking. */
  CompletionStage<Boolean> extendAsync(Duration atLeast, Duration atMost);

  /**
   * Same as {@link #close} without blocking.
   *
   * @return never fails
   */
  CompletionStage<Void> closeAsync();

  /**
   * Tells whether the next holder will see all shared data that this one has read, and that this
   * node wrote during the lease. Completes after {@link #close} was called, within twelve times
   * {@link SwarmBuilder#lease}. If a majority had the data in time, it is true even while there is
   * no leader.
   *
   * <p>If the disk of this node hangs, a holder that has only read gives its lock back after about
   * 10 s, with false. If the node has written since the grant, the lock stays taken for up to 60 s.
   * That happens once, since the node then refuses writes.
   *
   * @return false if no majority had confirmed them when the lease ended, or a commander says that
   *     it was gone before, so that they may be lost. A lease {@linkplain
   *     NamedLock#withoutSharedData without shared data} asks for no such confirmation, and gives
   *     false if the node has written. Also false if a guarded write came too late for this lease
   *     or another one. Never fails
   */
  CompletionStage<Boolean> handedOver();

  /**
   * Ends this lease, and frees the lock once its minimum holding time has passed. Waits for the
   * commander as {@link NamedLock#tryAcquire} does, but never throws: without an answer the node
   * keeps trying, also after an outage. Closing twice has no effect. {@link #handedOver} tells
   * whether the writes count.
   */
  @Override
  void close();
}
