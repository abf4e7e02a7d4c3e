package dev.starling.swarm;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Token;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;

/**
 * A lock that one {@link Lease} in the whole swarm holds at a time. It is not reentrant: a second
 * request waits or fails also if it comes from the same node or thread; see {@link #asLock}.
 * Requests that wait are served in the order in which they reach the commander.
 *
 * <pre>{@code
 * try (Lease lease = swarm.lock("invoice-42").acquire(Duration.ofSeconds(5))) {
 *   write(lease.token());
 * }
 * }</pre>
 *
 * <p>The lock is exclusive across partitions if the swarm has {@linkplain SwarmBuilder#quorum
 * voters} or {@linkplain SwarmBuilder#leases a lease store}. With {@code Quorum.ONE}, each side
 * grants it. If no quorum is chosen, it is refused.
 *
 * <p>A holder begins only when its node has all shared data that earlier holders read or wrote
 * before they released, and all that a majority had acknowledged before they failed. If the data
 * cannot be had in time, the lock is given back, and the request fails with {@link
 * LockException.Reason#UNAVAILABLE}.
 *
 * <p>A holder that was suspended can still write after its lease. So {@link #acquire}, {@link
 * #tryAcquire} and {@link #asLock} {@linkplain SharedMap#guardedBy(Lease) guard} what the calling
 * thread writes to the shared data. On other threads, and with {@link #acquireAsync}, write through
 * {@code guardedBy}.
 *
 * <p>This object is an immutable description of a request, and holds nothing itself. Durations are
 * rounded up to milliseconds, and may not exceed 366 days.
 */
public interface NamedLock {
  /** Returns the name of the lock. */
  String name();

  /**
   * Returns this lock with a minimum holding time. Nobody else gets the lock until that time has
   * passed since the grant, even if the lease is closed or its node dies. Default: zero.
   *
   * @throws IllegalArgumentException if it is negative, or longer than the maximum
   */
  NamedLock atLeast(Duration minimum);

  /**
   * Returns this lock with a maximum holding time. The lease then lasts until it is closed, or that
   * time has passed since the grant, even if its node is cut off, leaves or dies. Only {@link
   * Lease#extend} prolongs it. The holder sees its end up to 1/11 of that time earlier, because
   * clocks differ in speed.
   *
   * <p>Without a maximum, the node renews the lease for as long as it reaches a commander. The lock
   * is free three times {@link SwarmBuilder#lease} after the last renewal.
   *
   * @throws IllegalArgumentException if it is not positive, or shorter than the minimum
   */
  NamedLock atMost(Duration maximum);

  /**
   * Returns this lock with a description of the holder for {@link Swarm#locks}, such as a job or a
   * client. Default: empty.
   *
   * @param owner up to 128 bytes of UTF-8 without control characters
   * @throws IllegalArgumentException if it is not usable
   */
  NamedLock ownedBy(String owner);

  /**
   * Returns this lock for a holder that guards something other than shared data, such as a
   * database. It does not wait for the writes of earlier holders, and its release does not wait for
   * its own. It guards no writes.
   */
  NamedLock withoutSharedData();

  /**
   * Takes the lock if it is free. Waits only for the answer of the commander, and during an
   * election for the next commander: at most three times {@link SwarmBuilder#lease}. Guards the
   * calling thread as {@link #acquire} does.
   *
   * @return empty if the lock is taken
   * @throws LockException if that cannot be decided
   */
  Optional<Lease> tryAcquire();

  /**
   * Takes the lock, and waits for it if necessary.
   *
   * <p>What the calling thread writes to the shared data is {@linkplain SharedMap#guardedBy(Lease)
   * guarded} until any thread closes the lease. {@link Lease} says what holds after a loss. A lease
   * with a maximum need not be closed.
   *
   * @param wait with zero, this method waits as {@link #tryAcquire} does. A commander that has not
   *     answered yet always gets one second. The wait can also overrun by a second, if the lock
   *     becomes free as it ends and this request is the next of its node
   * @throws LockException with {@link LockException.Reason#TAKEN} if the lock is still taken after
   *     that time. A node that has lost the majority throws without waiting for the deadline
   * @throws InterruptedException if the thread is interrupted; the request is withdrawn
   */
  Lease acquire(Duration wait) throws InterruptedException;

  /**
   * Same as {@link #acquire} without blocking; write through {@code guardedBy}. Cancelling the
   * future withdraws the request. So does a timeout, cancellation or other failure anywhere in each
   * chain of stages that begins with it, unless one of their functions has begun, or a thread has
   * got the lease. What happens to futures of other origin is not seen, such as a timeout of {@link
   * CompletableFuture#allOf}.
   *
   * <p>Kotlin's {@code await()} is such a function, and drops the lease if its coroutine is
   * canceled just then. So cancel the future in {@code finally}, and close its result with {@code
   * thenAccept(Lease::closeAsync)}. A lease can be closed twice, so this is safe at any moment:
   *
   * <pre>{@code
   * val request = swarm.lock("order-17").acquireAsync(wait)
   * try {
   *     val lease = withTimeoutOrNull(limit) { request.await() }
   *     if (lease != null) work(lease)
   * } finally {
   *     request.cancel(false)                  // withdraws the request if it still waits
   *     request.thenAccept { it.closeAsync() } // releases the lock if it was granted
   * }
   * }</pre>
   *
   * @return the lease; fails with a {@link LockException}
   */
  CompletableFuture<Lease> acquireAsync(Duration wait);

  /**
   * Returns this lock as one that belongs to a thread, and is reentrant. All such views of one name
   * on one node are the same lock; the holding times of the outermost call apply. It has no
   * conditions. {@link #leaseOfThread} gives its fencing token.
   *
   * <p>Its methods throw a {@link LockException} where {@link #acquire} does, except that {@code
   * tryLock} returns false if the lock is taken. Its wait can likewise overrun by a second. If the
   * lease was lost while the thread held it, {@code unlock} counts as usual and then throws one,
   * and locking again before the last {@code unlock} fails.
   *
   * <p>What the thread writes to the shared data meanwhile is {@linkplain
   * SharedMap#guardedBy(Lease) guarded}. The last {@code unlock} waits until that is {@linkplain
   * Lease#handedOver handed over}, and throws as for a lost lease if it is not. Once {@link
   * Lease#isCurrent} has told this thread that the lease is over, the guard covers only the keys
   * that it has read or written under the lock, for at most a minute. That includes absent keys,
   * and all keys of a collection that it has listed or counted. This narrow guard does not apply
   * under another lock that the thread has taken since. It protects a last write of the holder, and
   * does not fail unrelated tasks if the thread returns to a pool without {@code unlock}. While the
   * node leaves, the thread can finish and unlock as usual.
   */
  Lock asLock();

  /**
   * Returns the lease with which the calling thread holds this lock through {@link #asLock}, even
   * if it is lost. Use it for the token and to learn of a loss, and leave its end to {@code
   * unlock}.
   */
  Optional<Lease> leaseOfThread();

  /**
   * Frees the lock of a holder that is gone, whatever its holding times. <b>A holder that still
   * runs overlaps with the next one</b>, and only fencing tokens keep them apart.
   *
   * @param token of that holder, as {@link Swarm#locks} lists it
   * @return false if the lock is not taken with that token, or not any more; fails with a {@link
   *     LockException} as {@link #tryAcquire} does
   */
  CompletionStage<Boolean> forceRelease(Token token);
}
