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
