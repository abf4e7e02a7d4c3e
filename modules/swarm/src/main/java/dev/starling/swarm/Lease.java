package dev.starling.swarm;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Token;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * One turn at a {@link NamedLock}: from the grant until you close it, or until it is lost. The node
 * renews it for you. Any thread can use and close it.
 *
 * {@snippet :
 * try (Lease lease = swarm.lock("stock").acquire(Duration.ofSeconds(30))) {
 *   stock.put("bolts", stock.get("bolts").orElse(0) + 1);
 * } // throws a LockException if the write may be lost
 * }
 *
 * <p><b>A lease can be lost</b> while you work: its node is cut off or paused, or it has reached
 * its {@linkplain NamedLock#atMost maximum}. Another node can then get the lock. Nothing interrupts
 * you, so let long work check {@link #isCurrent}, and give other systems the {@link #token}.
 *
 * <p><b>Your writes to shared data are guarded:</b> after a loss, they fail or give way to those of
 * later holders. That covers the thread that has waited for the lease, until the lease is closed.
 * Let other threads write through {@link SharedMap#guardedBy}. If all you do is change shared data,
 * {@link SharedMap#update} and {@link Swarm#transact} need no lock.
 *
 * <p><b>Close it also after a loss.</b> Otherwise the thread's later writes count as late, and can
 * fail. Once {@link #isCurrent} has returned false, that holds only for the keys that the thread
 * has used, and for a minute. With a maximum or an {@link #onLost} listener, this minute begins
 * with the loss.
 *
 * <p><b>When its node {@linkplain Swarm#close stops},</b> a lease without a maximum is asked to
 * finish: {@link #isCurrent} becomes false and the listeners are called, but nobody else gets the
 * lock yet. You have a quarter of {@link SwarmBuilder#leaveTimeout} to close it. After that, the
 * entries that it {@linkplain SharedMap#ownedBy owns} are removed, and the lock stays taken until
 * the lease has run out. The thread that closes the node does not wait for its own leases.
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
   * @return fails with the {@link LockException} that {@code close} would throw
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
   * Ends this lease, and frees the lock once its minimum holding time has passed. First waits up to
   * 30 s for the atomic calls that were made under it, and then for the commander as {@link
   * NamedLock#tryAcquire} does. Without an answer the node keeps trying, also after an outage.
   * Closing twice has no effect.
   *
   * @throws LockException if writes were made under this lease, and {@link #handedOver} gives
   *     false. They may or may not count. The lease is closed nevertheless
   */
  @Override
  void close();
}
