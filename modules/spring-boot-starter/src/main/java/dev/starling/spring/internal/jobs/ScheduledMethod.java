package dev.starling.spring.internal.jobs;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * A method of one object, with the schedules that Spring has given it. Spring reads their
 * placeholders when it creates the bean, and so does this class: after a refresh, the properties
 * hold only for the beans that are created again.
 */
final class ScheduledMethod {
  /**
   * When and where the method is called.
   *
   * @param scheduler the qualifier of the scheduler
   * @param cron null for a rate or a delay
   */
  record Timing(String scheduler, @Nullable CronTimes cron) {}

  /** That of the bean and that of the method. */
  final String name;

  final String methodName;
  private final Set<Scheduled> schedules;

  /** The texts of the annotations, each with its placeholders replaced. */
  private final Map<String, String> texts = new HashMap<>();

  private volatile @Nullable Timing timing;

  ScheduledMethod(
      String bean, String method, Set<Scheduled> schedules, UnaryOperator<String> placeholders) {
    this.name = bean + "." + method;
    this.methodName = method;
    this.schedules = schedules;
    for (Scheduled each : schedules) {
      for (String text : List.of(each.cron(), each.zone(), each.scheduler())) {
        texts.computeIfAbsent(text, placeholders);
      }
    }
  }

  /**
   * Returns the same timing each time.
   *
   * @param expressions evaluates expressions, which may need beans that did not exist earlier
   */
  Timing timing(UnaryOperator<String> expressions) {
    Timing known = timing;
    if (known == null) {
      UnaryOperator<String> resolver = text -> expressions.apply(texts.getOrDefault(text, text));
      known =
          new Timing(
              resolver.apply(schedules.iterator().next().scheduler()),
              CronTimes.of(schedules, resolver));
      timing = known;
    }
    return known;
  }
}
