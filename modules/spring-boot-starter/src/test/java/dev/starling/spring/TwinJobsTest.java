package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Role;
import dev.starling.swarm.Swarm;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** One {@link CommanderOnly} method that instances know by different names. */
@Tag("full")
class TwinJobsTest {
  @RegisterExtension final Contexts contexts = new Contexts();
  @RegisterExtension final Warnings warnings = new Warnings();

  private final List<Swarm> swarms = new ArrayList<>();
  private final AtomicInteger runs = new AtomicInteger();
  private final ZonedDateTime due = Instant.now().minusSeconds(1).atZone(ZoneOffset.UTC);

  @EnableScheduling
  static class Bills {
    private final AtomicInteger runs;

    Bills(AtomicInteger runs) {
      this.runs = runs;
    }

    @Scheduled(cron = "${cron}", zone = "UTC")
    @CommanderOnly
    public void send() {
      runs.incrementAndGet();
    }
  }

  static class Renamed extends Bills {
    Renamed(AtomicInteger runs) {
      super(runs);
    }
  }

  /** The first instance commands. */
  private ApplicationContext start(String application, Class<?> bean, String deputies) {
    var context =
        contexts.join(
            "n" + swarms.size(),
            beans -> {
              beans.registerBean(AtomicInteger.class, () -> runs);
              beans.register(bean);
            },
            "spring.application.name=" + application,
            "starling.deputies=" + deputies,
            "cron=%d %d %d * * *".formatted(due.getSecond(), due.getMinute(), due.getHour()));
    Swarm swarm = context.getBean(Swarm.class);
    swarms.add(swarm);
    await("a commander", () -> swarm.topology().commander().isPresent());
    return context;
  }

  private void runOnce(ApplicationContext on) {
    int before = runs.get();
    await(
        "the job runs",
        () -> {
          on.getBean(Bills.class).send();
          return runs.get() > before;
        });
  }

  private static void callScheduled(ApplicationContext on) {
    on.getBean(ScheduledTaskHolder.class)
        .getScheduledTasks()
        .forEach(task -> task.getTask().getRunnable().run());
  }

  @Test
  void aDeputyNamesItsJobAndTheCureUnlessItIsWanted() {
    start("till", Bills.class, "");
    runOnce(start("post", Bills.class, "true"));
    start("till", Renamed.class, "");
    assertTrue(warnings.await("runs till/TwinJobsTest.Renamed.send").contains("deputies=false"));
    assertEquals(List.of(), warnings.with("runs post/"));
  }

  @Test
  void soDoesTheSecondOfTwoDeputies() {
    start("idle", Object.class, "");
    runOnce(start("desk", Bills.class, ""));
    start("desk-canary", Bills.class, "");
    assertTrue(warnings.await("runs desk-canary/TwinJobsTest.Bills.send").contains("n1@"));
  }

  @Test
  void withoutDeputiesACronTimeRunsOnceAlsoIfTheCommandMoves() {
    var stable = start("kiosk", Bills.class, "false");
    var canary = start("kiosk-canary", Bills.class, "false");
    runOnce(stable);
    callScheduled(stable);
    callScheduled(canary);
    canary.getBean(Bills.class).send();
    assertEquals(2, runs.get(), "one call and one cron time");

    swarms.get(1).topology().requestRole(Role.COMMANDER).toCompletableFuture().join();
    runOnce(canary);
    callScheduled(canary);
    assertEquals(3, runs.get(), "one further call");
  }
}
