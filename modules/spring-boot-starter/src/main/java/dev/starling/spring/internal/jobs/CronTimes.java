package dev.starling.spring.internal.jobs;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/** The times at which all instances call a method that has only cron schedules. */
public record CronTimes(List<Schedule> schedules) {
  /** How long after its time another instance may still make up for a run. */
  static final Duration MAX_DELAY = Duration.ofMinutes(2);

  /** A timer may fire this early, since it does not follow the wall clock. */
  private static final Duration MAX_LEAD = Duration.ofMillis(200);

  public record Schedule(CronExpression cron, ZoneId zone) {
    /** Returns {@link Instant#MAX} if no time follows. */
    Instant next(Instant after) {
      ZonedDateTime next = cron.next(after.atZone(zone));
      return next == null ? Instant.MAX : next.toInstant();
    }
  }

  /**
   * One run.
   *
   * @param time when it is due
   * @param deadline until when an instance that did not command at that time may start it
   */
  public record Due(Instant time, Instant deadline) {}

  /**
   * Returns null if one of the schedules is a rate or a delay, which each instance counts alone.
   */
  static @Nullable CronTimes of(Collection<Scheduled> annotations, UnaryOperator<String> resolver) {
    List<Schedule> schedules = new ArrayList<>();
    for (Scheduled each : annotations) {
      String cron = resolver.apply(each.cron());
      String zone = resolver.apply(each.zone());
      if (cron.isEmpty()) {
        return null;
      } else if (CronExpression.isValidExpression(cron)) { // Spring reports or ignores the others.
        schedules.add(
            new Schedule(
                CronExpression.parse(cron),
                zone.isEmpty()
                    ? ZoneId.systemDefault()
                    : StringUtils.parseTimeZoneString(zone).toZoneId()));
      }
    }
    return new CronTimes(schedules);
  }

  /**
   * Returns the run that a call of the scheduler at {@code now} stands for. For a call that is more
   * than {@link #MAX_DELAY} late, the time is only an upper bound.
   */
  public Due latest(Instant now) {
    Instant time = now.minus(MAX_DELAY);
    Instant next = next(time);
    while (!next.isAfter(now.plus(MAX_LEAD))) {
      time = next;
      next = next(time);
    }
    Instant limit = time.plus(MAX_DELAY);
    return new Due(time, next.isBefore(limit) ? next : limit);
  }

  private Instant next(Instant after) {
    return schedules.stream()
        .map(schedule -> schedule.next(after))
        .min(Comparator.naturalOrder())
        .orElse(Instant.MAX);
  }
}
