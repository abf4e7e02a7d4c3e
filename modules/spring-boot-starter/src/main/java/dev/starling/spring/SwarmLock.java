package dev.starling.spring;

import dev.starling.core.api.LockException;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method while its thread holds a named lock of the swarm.
 *
 * <pre>{@code
 * @SwarmLock(value = "'order-' + #id", waitFor = "30s")
 * @Transactional
 * void ship(long id) {
 *   orders.ship(id, CurrentLock.token().sortable());
 * }
 * }</pre>
 *
 * <p>The lock is taken after the checks of Spring Security and before the transaction of the method
 * begins, and released after its end. If the caller has a transaction, the lock is held until that
 * ends. It is reentrant.
 *
 * <p>The call throws a {@link LockException} if it does not get the lock in time. If the lock is
 * lost, the thread is interrupted, its transactions do not commit any more, and the call throws
 * one, too.
 *
 * <p>The application does not start if the lock could not guard the method, for example because it
 * is final, returns a {@code Mono}, or is called on {@code this}. Nor does it start without a
 * quorum, or if the method is scheduled without {@link CommanderOnly}, so that each instance would
 * run it in turn. {@code docs/guides/adapters.md} is the guide.
 *
 * <h2>Order of annotations</h2>
 *
 * <p>A call passes {@code Async}, {@link CommanderOnly}, the checks of Spring Security such as
 * {@code PreAuthorize}, this annotation, and then transactions and caches. So a refused caller
 * neither takes the lock nor waits for it. Check state that the lock guards inside the method. Your
 * own aspects run inside the lock.
 *
 * <p>If an {@code order} puts transactions, caches or an aspect before all checks of Spring
 * Security, the lock is taken first, even for a caller that is then refused. The start warns of
 * that.
 *
 * <h2>What is refused at the start</h2>
 *
 * <ul>
 *   <li>A method that is private, static or final, or whose class is final, since Spring's proxy
 *       cannot see the call.
 *   <li>A call on {@code this}, for the same reason. Move the method to another bean, or inject the
 *       bean into itself with {@code Lazy}. A locked method may call another if both have the same
 *       key, and it passes the key's parameters on unchanged. The check misses calls for which
 *       {@code this} has passed through a field, another class or another thread.
 *   <li>A scheduled method without {@link CommanderOnly} or ShedLock's {@code SchedulerLock}.
 *   <li>A {@code Mono}, {@code Flux}, {@code Stream}, future or another result that is produced
 *       later, since the work would run after the release. With {@code Async}, a future is allowed,
 *       and the lock is held until it is done.
 *   <li>{@code Async}, if {@code EnableAsync} has an earlier {@code order} than its default. The
 *       caller's thread would take the lock, and not the one that works.
 *   <li>A key with an unknown parameter or a word without quotes, or a {@link #waitFor} that is no
 *       duration.
 * </ul>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface SwarmLock {
  /**
   * The name of the lock: a plain name such as {@code billing}, or a Spring expression over the
   * parameters such as {@code 'order-' + #id}. May contain placeholders.
   *
   * <p>If the key is longer than 128 bytes or has control characters, the name is its beginning and
   * a hash of the whole.
   */
  String value();

  /** How long a call waits for the lock, such as {@code 500ms}. May be a placeholder. */
  String waitFor() default "10s";
}
