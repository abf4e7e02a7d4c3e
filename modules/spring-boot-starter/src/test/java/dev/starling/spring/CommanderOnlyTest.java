package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.springframework.core.NestedExceptionUtils.getMostSpecificCause;

import dev.starling.core.api.Role;
import dev.starling.spring.internal.jobs.CommanderJobs;
import dev.starling.spring.internal.jobs.CronTimes;
import dev.starling.swarm.Swarm;
import jakarta.annotation.PostConstruct;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.support.CronExpression;

/** Which methods {@link CommanderOnly} accepts, and when they run. */
@Tag("slow")
class CommanderOnlyTest {
  @RegisterExtension final Contexts contexts = new Contexts();
  private final List<String> runs = new CopyOnWriteArrayList<>();

  static class FinalMethod {
    @CommanderOnly
    final void work() {}
  }

  static class StaticMethod {
    @CommanderOnly
    static void work() {}
  }

  static final class FinalClass {
    @CommanderOnly
    void work() {}
  }

  static class WithResult {
    @CommanderOnly
    CompletableFuture<Void> work() {
      return new CompletableFuture<>();
    }
  }

  static class Callback {
    @PostConstruct
    @CommanderOnly
    void work() {}
  }

  static Stream<Arguments> unguardable() {
    return Stream.of(
        Arguments.of(new FinalMethod(), "is final"),
        Arguments.of(new StaticMethod(), "is static"),
        Arguments.of(new FinalClass(), "its class is final"),
        Arguments.of(new WithResult(), "does not return void"),
        Arguments.of(new Callback(), "is a lifecycle callback"));
  }

  @ParameterizedTest
  @MethodSource("unguardable")
  void aMethodThatCannotBeGuardedStopsTheStart(Object bean, String fault) {
    Throwable error =
        assertThrows(
            RuntimeException.class,
            () ->
                contexts.start(
                    "a",
                    context -> context.registerBean("job", Object.class, () -> bean),
                    "starling.enabled=false"));
    String message = String.valueOf(getMostSpecificCause(error).getMessage());
    assertTrue(
        message.startsWith(bean.getClass().getName() + ".work has @CommanderOnly, but " + fault),
        message);
  }

  interface Work {
    @CommanderOnly
    void work();
  }

  /** Notes the nodes on which it runs. */
  abstract static class Job implements Work {
    List<String> runs = new ArrayList<>();

    void note() {
      runs.add(CommanderGate.term().token().node().replace("@127.0.0.1", ""));
    }
  }

  static class Hourly extends Job {
    @Override
    @Scheduled(fixedRateString = "1h")
    public void work() {
      note();
    }
  }

  static class Cron extends Job {
    @Override
    @Scheduled(cron = "${cron}", zone = "UTC")
    public void work() {
      note();
    }
  }

  private ConfigurableApplicationContext start(String name, Job job, String... properties) {
    job.runs = runs;
    return contexts.start(
        name,
        context -> {
          context.registerBean("job", Job.class, () -> job);
          context.register(Scheduling.class);
          context.registerBean(ThreadPoolTaskScheduler.class);
        },
        properties);
  }

  @EnableScheduling
  static class Scheduling {}

  /** Returns after the tasks that are due, because the scheduler has one thread. */
  private static void awaitScheduler(ConfigurableApplicationContext context) throws Exception {
    context.getBean(ThreadPoolTaskScheduler.class).submit(() -> {}).get();
  }

  private static Swarm swarm(ConfigurableApplicationContext context) {
    return context.getBean(Swarm.class);
  }

  @Test
  @Tag("smoke")
  void theFirstRunWaitsForTheFirstElectionAndRunsOnce() throws Exception {
    String[] settings = {"starling.voters=3", "starling.lease=2s"};
    var a = start("a", new Hourly(), settings);
    var b = start("b", new Hourly(), settings);
    awaitScheduler(a);
    awaitScheduler(b);
    a.getBean(Work.class).work();
    assertEquals(List.of(), runs, "the annotation of the interface counts");

    swarm(a).connect("b@127.0.0.1").toCompletableFuture().join();
    await("the first run", () -> !runs.isEmpty());
    awaitScheduler(a);
    awaitScheduler(b);
    assertEquals(1, runs.size());
  }

  /** Starts two instances whose cron time has just passed, and lets a command. */
  private List<ConfigurableApplicationContext> afterCronTime() {
    Instant time = Instant.now().minusSeconds(1);
    var utc = time.atZone(ZoneOffset.UTC);
    String cron = "cron=%d %d %d * * *".formatted(utc.getSecond(), utc.getMinute(), utc.getHour());
    var both = List.of(start("a", new Cron(), cron), start("b", new Cron(), cron));
    swarm(both.get(1)).connect("a@127.0.0.1").toCompletableFuture().join();
    await("b follows a", () -> swarm(both.get(1)).topology().role() == Role.WINGMATE);
    both.get(0).getBean(CommanderJobs.class).awaitOpen(Duration.ofMinutes(1));
    return both;
  }

  /** Does what the scheduler does at the cron time. */
  private static void fire(ConfigurableApplicationContext context) {
    context
        .getBean(ScheduledTaskHolder.class)
        .getScheduledTasks()
        .forEach(task -> task.getTask().getRunnable().run());
  }

  @Test
  void theNextCommanderMakesUpForACronTimeThatTheLastOneMissed() {
    var both = afterCronTime();
    fire(both.get(1));
    both.get(0).close();
    await("b makes up for it", () -> runs.equals(List.of("b")));
  }

  @Test
  void theNextCommanderDoesNotRepeatACronTime() throws Exception {
    var both = afterCronTime();
    var b = both.get(1);
    both.forEach(CommanderOnlyTest::fire);
    // The meeting of the two can begin a new term, and the call then waits for that.
    await("a runs it", () -> !runs.isEmpty());
    assertEquals(List.of("a"), runs);
    both.get(0).close();
    b.getBean(CommanderJobs.class).awaitOpen(Duration.ofMinutes(1));
    awaitScheduler(b);
    fire(b);
    assertEquals(List.of("a"), runs);

    b.getBean(Work.class).work();
    assertEquals(List.of("a", "b"), runs, "a call of the program is no cron time");
  }

  @Test
  void aRunWaitsUntilTheNextTimeAndForTwoMinutesAtMost() {
    Instant noon = Instant.parse("2030-01-01T12:00:00Z");
    assertEquals(
        new CronTimes.Due(noon, noon.plusSeconds(10)),
        times("*/10 * * * * *").latest(noon.plusSeconds(9)));
    assertEquals(
        new CronTimes.Due(noon, noon.plusSeconds(120)),
        times("@hourly").latest(noon.minusMillis(5)));
    Instant late = noon.plusSeconds(600);
    assertEquals(late, times("@hourly").latest(late).deadline());
  }

  private static CronTimes times(String cron) {
    return new CronTimes(
        List.of(new CronTimes.Schedule(CronExpression.parse(cron), ZoneOffset.UTC)));
  }

  static class Slow extends Job {
    final CountDownLatch mayEnd = new CountDownLatch(1);

    @Override
    @Scheduled(fixedRateString = "1h")
    public void work() {
      note();
      try {
        mayEnd.await();
        runs.add("finished, current: " + CommanderGate.term().isCurrent());
      } catch (InterruptedException e) {
        runs.add("interrupted");
      }
    }
  }

  @Test
  @Tag("full")
  void aRunningJobMayFinishWhenTheApplicationStops() throws InterruptedException {
    Slow job = new Slow();
    var a = start("a", job);
    await("the job runs", () -> !runs.isEmpty());
    Thread closing = new Thread(a::close);
    closing.start();
    await("Spring waits", () -> closing.getState() == Thread.State.TIMED_WAITING);
    job.mayEnd.countDown();
    closing.join();
    assertEquals(List.of("a", "finished, current: true"), runs);
  }

  @Test
  void aStoppedContextGivesUpTheCommandAndGetsItBack() {
    var both = afterCronTime();
    var a = both.get(0);
    Swarm first = swarm(a);
    Swarm second = swarm(both.get(1));
    a.stop();
    await("b commands", () -> second.topology().role() == Role.COMMANDER);
    a.start();
    both.get(1).stop();
    await("a commands", () -> first.topology().role() == Role.COMMANDER);
  }

  static class InBackground extends Job {
    @Override
    @Async
    public void work() {
      note();
    }
  }

  @EnableAsync
  static class Background {}

  @Test
  void anAsynchronousMethodHasTheTermOnItsOwnThread() {
    Job job = new InBackground();
    job.runs = runs;
    var off =
        contexts.start(
            "off",
            context -> {
              context.register(Background.class);
              context.registerBean(Job.class, () -> job);
            },
            "starling.enabled=false");
    off.getBean(Work.class).work();
    await("the job runs", () -> runs.equals(List.of("nonode@nohost")));
  }

  @Test
  void withoutANodeAJobRunsWithTheLowestToken() {
    start("off", new Hourly(), "starling.enabled=false");
    await("the job runs", () -> runs.equals(List.of("nonode@nohost")));
  }
}
