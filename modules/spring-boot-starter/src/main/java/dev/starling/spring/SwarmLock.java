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
 * run it in turn. {@code docs/guides/adapters.md} has the rules.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface SwarmLock {
  /**
   * The name of the lock: a plain name such as {@code billing}, or a Spring expression over the
   * parameters such as {@code 'order-' + #id}. May contain placeholders.
   */
  String value();

  /** How long a call waits for the lock, such as {@code 500ms}. May be a placeholder. */
  String waitFor() default "10s";
}
