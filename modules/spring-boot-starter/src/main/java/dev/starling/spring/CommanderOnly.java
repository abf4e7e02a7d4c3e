package dev.starling.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method on one instance only: on the commander, or on one of the instances that have the
 * method if the commander lacks it. On other instances, a call returns immediately and does
 * nothing. Made for scheduled methods:
 *
 * <pre>{@code
 * @Scheduled(cron = "0 0 3 * * *")
 * @CommanderOnly
 * void writeReport() {
 *   store.save(report(), CommanderGate.term().token());
 * }
 * }</pre>
 *
 * <p>If the instance loses the job while the method runs, its thread is interrupted. {@code
 * docs/guides/leadership.md} explains what is guaranteed.
 *
 * <p>A scheduled run that falls into a change of the commander takes place once, on the next one. A
 * cron time waits for at most two minutes, and not beyond the following time.
 *
 * <p>A call of the start that comes before the election runs after it, on another thread. That
 * includes runners, and listeners for events such as {@code ApplicationReadyEvent}.
 *
 * <p>The method must return {@code void}, and neither it nor its class may be final; otherwise the
 * application does not start. The same holds if no quorum is chosen, or if a method of its bean
 * that is no job calls it on {@code this}.
 *
 * <p>Nor may the method be private or static. Another job of the bean may call it on {@code this},
 * also through private methods. The check misses calls for which {@code this} has passed through a
 * field or another class.
 *
 * <p>The start does not wait for its calls. Those with an {@code Order} finish before later ones
 * begin, and an application that ends first drops them with a warning. They are not repeated when
 * the job moves; for work that must always run, use {@link ShardOwner} with a count of 1. While
 * nobody leads, a call from any other code does nothing, also from a task that you give to a {@code
 * TaskScheduler}.
 *
 * <p>A method that ignores its interrupt does not run on that instance again before it has
 * returned, and is reported as {@code task-stuck}. Other methods go on, if the scheduler has a free
 * thread.
 *
 * <p>A job in a child context, or in a lazy bean that is declared by an interface, is not visible
 * at the start. It therefore runs only on the leader. If the leader lacks it for 15 s, the instance
 * reports a problem.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface CommanderOnly {
  /**
   * The name by which all instances in the swarm know the job; may contain placeholders. Default:
   * {@code spring.application.name}, the class and the method, as in {@code invoices/Jobs.send}.
   * Set the old name when you rename one of these, so that a rollout does not run both versions.
   */
  String name() default "";
}
