package dev.starling.spring.internal.jobs;

import dev.starling.erldist.support.Daemons;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.Lifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.Order;
import org.springframework.util.ClassUtils;

/**
 * The calls that Spring makes only once, while the application starts. They are kept until it is
 * known where their job runs. No thread waits meanwhile: an instance must become ready before an
 * orchestrator starts the others that its election needs.
 */
final class StartupCalls {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  /** Only a program that calls such a method itself, again and again, gets that far. */
  private static final int MAX_CALLS_OF_JOB = 16;

  private static final List<Class<?>> EVENTS =
      List.of(
          ApplicationReadyEvent.class,
          ApplicationStartedEvent.class,
          AvailabilityChangeEvent.class,
          ContextRefreshedEvent.class,
          ContextStartedEvent.class);

  private static final class Call {
    final Job job;
    final Callable<@Nullable Object> work;

    /** Whether it has an explicit order, so that later calls wait for it. */
    final boolean ordered;

    boolean running;

    Call(Job job, Callable<@Nullable Object> work, boolean ordered) {
      this.job = job;
      this.work = work;
      this.ordered = ordered;
    }
  }

  private final List<Call> calls = new ArrayList<>();

  /** Returns whether this is a call of a runner, or of a listener for the start. */
  static boolean includes(MethodInvocation call, Method method) {
    Object bean = call.getThis();
    EventListener listener =
        AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
    String name = method.getName();
    if (listener != null
        || (bean instanceof ApplicationListener && name.equals("onApplicationEvent"))) {
      Object[] events = call.getArguments();
      return events.length > 0
          ? events[0] != null && isOfStart(events[0].getClass())
          : listener != null && Stream.of(listener.classes()).anyMatch(StartupCalls::isOfStart);
    }
    return switch (name) {
      case "run" -> bean instanceof ApplicationRunner || bean instanceof CommandLineRunner;
      case "start" -> bean instanceof Lifecycle;
      case "afterSingletonsInstantiated" -> bean instanceof SmartInitializingSingleton;
      default -> false;
    };
  }

  private static boolean isOfStart(Class<?> event) {
    // The event of the web server has another package in each version of Spring Boot.
    return EVENTS.stream().anyMatch(each -> each.isAssignableFrom(event))
        || event.getName().endsWith("WebServerInitializedEvent");
  }

  static boolean isOrdered(@Nullable Object bean, Method method) {
    return bean instanceof Ordered
        || AnnotatedElementUtils.hasAnnotation(method, Order.class)
        || (bean != null
            && AnnotatedElementUtils.hasAnnotation(ClassUtils.getUserClass(bean), Order.class));
  }

  /** Returns whether a new call must wait for one that is kept or still runs. */
  synchronized boolean holdsBack() {
    return calls.stream().anyMatch(call -> call.ordered);
  }

  /** Returns false if too many calls of the job wait. */
  synchronized boolean keep(Job job, Callable<@Nullable Object> work, boolean ordered) {
    boolean fits = calls.stream().filter(call -> call.job.equals(job)).count() < MAX_CALLS_OF_JOB;
    if (fits) {
      calls.add(new Call(job, work, ordered));
    }
    advance();
    return fits;
  }

  /** Drops the calls of a job that runs on another instance. */
  synchronized void forget(Job job) {
    calls.removeIf(call -> call.job.equals(job) && !call.running);
    advance();
  }

  /** The application ends. */
  synchronized void warnOfWaiting() {
    List<String> jobs =
        calls.stream().filter(call -> !call.running).map(call -> call.job.name).distinct().toList();
    if (!jobs.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "the application ends before it is known where {0} may run, so the calls of its start are"
              + " dropped",
          String.join(", ", jobs));
    }
  }

  /** Starts the calls whose turn has come, each on a thread of its own. */
  synchronized void advance() {
    List<Job> busy = new ArrayList<>();
    for (Call call : calls) {
      if (!call.running && !busy.contains(call.job) && call.job.gate.isOpen()) {
        call.running = true;
        Daemons.start("starling-job-" + call.job.name, () -> run(call));
      }
      busy.add(call.job);
      if (call.ordered) {
        return;
      }
    }
  }

  private void run(Call call) {
    boolean done = true;
    try {
      done = call.job.gate.call(call.work);
    } catch (InterruptedException e) {
      LOG.log(
          Level.INFO, "the job {0} has ended with its term, and is not repeated", call.job.name);
    } catch (Exception e) {
      LOG.log(Level.ERROR, "the job " + call.job.name + " has failed, and is not repeated", e);
    } finally {
      finish(call, done);
    }
  }

  private synchronized void finish(Call call, boolean done) {
    call.running = false;
    if (done) {
      calls.remove(call);
    }
    advance();
  }
}
