package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Role;
import dev.starling.spring.internal.jobs.CommanderJobs;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.TaskTerm;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Beans that a refresh creates again. A subclass in {@code tests/spring} uses Spring Cloud. */
@Tag("full")
class RefreshedJobsTest {
  @RegisterExtension final Contexts contexts = new Contexts();
  @RegisterExtension final Warnings warnings = new Warnings();
  private final Runs runs = new Runs(new CopyOnWriteArrayList<>());

  /** Has one object of each bean, until that is destroyed. */
  private static final class Refreshable extends SimpleThreadScope {
    private final Map<String, Object> beans = new ConcurrentHashMap<>();

    @Override
    public Object get(String name, ObjectFactory<?> factory) {
      return beans.computeIfAbsent(name, any -> factory.getObject());
    }

    @Override
    public @Nullable Object remove(String name) {
      return beans.remove(name);
    }
  }

  void addScope(AnnotationConfigApplicationContext context) {
    context.getBeanFactory().registerScope("refresh", new Refreshable());
  }

  void destroyScopedBeans(AnnotationConfigApplicationContext context) {
    context.getBeanFactory().destroyScopedBean("scopedTarget.billing");
  }

  record Runs(List<String> nodes) {}

  @EnableScheduling
  static class Scheduling {}

  static class Billing {
    private final Runs runs;

    Billing(Runs runs) {
      this.runs = runs;
    }

    @Scheduled(cron = "${cron}", zone = "${zone:UTC}")
    @CommanderOnly
    public void bill() {
      runs.nodes().add(CommanderGate.term().token().node().replace("@127.0.0.1", ""));
    }
  }

  @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
  static class ScopedBilling extends Billing {
    ScopedBilling(Runs runs) {
      super(runs);
    }
  }

  private AnnotationConfigApplicationContext start(
      String name, Class<? extends Billing> job, String cron) {
    var context =
        contexts.join(
            name,
            beans -> {
              addScope(beans);
              beans.register(Scheduling.class, ThreadPoolTaskScheduler.class);
              beans.registerBean(Runs.class, () -> runs);
              beans.registerBean("billing", job);
            },
            cron);
    create(context);
    if (name.equals("a")) {
      context.getBean(CommanderJobs.class).awaitOpen(Duration.ofMinutes(1));
    } else {
      Swarm swarm = context.getBean(Swarm.class);
      await("it follows a", () -> swarm.topology().commander().isPresent());
    }
    return context;
  }

  /** A scoped bean is created by its first call. */
  private static void create(AnnotationConfigApplicationContext context) {
    assertTrue(context.getBean("billing").toString().contains("Billing"));
  }

  private void refresh(AnnotationConfigApplicationContext context, String... properties) {
    TestPropertyValues.of(properties).applyTo(context);
    destroyScopedBeans(context);
    create(context);
  }

  /** Returns a daily cron, so that the scheduler itself makes no call during the test. */
  private static String dailyAt(Instant time) {
    var utc = time.atZone(ZoneOffset.UTC);
    return "cron=%d %d %d * * *".formatted(utc.getSecond(), utc.getMinute(), utc.getHour());
  }

  /** Does what the scheduler does at the cron time. */
  private static void fire(AnnotationConfigApplicationContext context) {
    context
        .getBean(ScheduledTaskHolder.class)
        .getScheduledTasks()
        .forEach(task -> task.getTask().getRunnable().run());
  }

  @Test
  void aJobFollowsEachNewCronAndRunsOnceForEachTime() throws Exception {
    Instant now = Instant.now();
    var a = start("a", ScopedBilling.class, dailyAt(now.minusSeconds(4)));
    var b = start("b", ScopedBilling.class, dailyAt(now.minusSeconds(4)));
    fire(a);
    for (int round = 1; round <= 2; round++) {
      for (var each : List.of(a, b)) {
        refresh(each, dailyAt(now.minusSeconds(4 - round)));
        fire(each);
        fire(each);
      }
      assertEquals(1 + round, runs.nodes().size());
    }
    refresh(a, dailyAt(now.minusSeconds(2)));
    fire(a);
    a.close();
    await("b leads", () -> b.getBean(Swarm.class).topology().role() == Role.COMMANDER);
    b.getBean(CommanderJobs.class).awaitOpen(Duration.ofMinutes(1));
    fire(b);
    assertEquals(List.of("a", "a", "a"), runs.nodes(), "an unchanged cron repeats no time");

    refresh(b, dailyAt(now.plusSeconds(3_600 - 1)), "zone=GMT+01:00");
    fire(b);
    assertEquals(List.of("a", "a", "a", "b"), runs.nodes());
  }

  @Test
  void theSchedulerRunsTheJobAtItsNewTimes() {
    var a = start("a", ScopedBilling.class, dailyAt(Instant.now().minusSeconds(1)));
    fire(a);
    refresh(a, "cron=* * * * * *");
    await("three further runs", () -> runs.nodes().size() >= 4);
  }

  @Test
  void aSingletonKeepsItsCronAsSpringDoes() {
    Instant now = Instant.now();
    var a = start("a", Billing.class, dailyAt(now.minusSeconds(1)));
    var b = start("b", Billing.class, dailyAt(now.minusSeconds(1)));
    TestPropertyValues.of(dailyAt(now.plusSeconds(3_600))).applyTo(b);
    fire(b);
    a.close();
    await("b makes up for the time of its schedule", () -> runs.nodes().equals(List.of("b")));
  }

  static class Poller {
    @ShardOwner(group = "devices", count = 1)
    public void poll(int shard, TaskTerm term) {}
  }

  @Scope(scopeName = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
  static class TunedPoller extends Poller {}

  @Test
  void theStartWarnsOfAShardOwnerInAScopedBean() {
    contexts.start(
        "a",
        beans -> {
          addScope(beans);
          beans.register(Poller.class, TunedPoller.class);
        },
        "starling.enabled=false");
    List<String> all = warnings.with("@RefreshScope");
    assertEquals(1, all.size(), all.toString());
    assertTrue(all.get(0).startsWith(TunedPoller.class.getName() + ".poll has @ShardOwner"));
    assertTrue(all.get(0).contains("Move the method to a singleton"), all.get(0));
  }
}
