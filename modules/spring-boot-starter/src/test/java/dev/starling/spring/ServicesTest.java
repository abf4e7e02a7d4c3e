package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Role;
import dev.starling.core.api.Token;
import dev.starling.swarm.Swarm;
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
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Where a {@link CommanderOnly} method runs if the instances of a swarm differ. */
@Tag("full")
class ServicesTest {
  @RegisterExtension final Contexts contexts = new Contexts();
  private final List<Swarm> swarms = new ArrayList<>();

  static class Jobs {
    @CommanderOnly
    void first(List<Token> runs) {
      runs.add(CommanderGate.term().token());
    }

    @CommanderOnly
    void second(Runnable work) {
      work.run();
    }
  }

  static class Added {
    @CommanderOnly
    void third(List<Token> runs) {
      runs.add(CommanderGate.term().token());
    }
  }

  /** Starts an instance that joins the earlier ones. The first one commands. */
  private AnnotationConfigApplicationContext start(
      String name, String application, List<Class<?>> beans, String... more) {
    var context =
        contexts.join(
            name,
            all -> {
              all.registerBean("join", Object.class, () -> join(all.getBean(Swarm.class)));
              beans.forEach(all::register);
            },
            Stream.concat(Stream.of("spring.application.name=" + application), Stream.of(more))
                .toArray(String[]::new));
    swarms.add(context.getBean(Swarm.class));
    return context;
  }

  private Object join(Swarm swarm) {
    swarms.forEach(other -> swarm.connect(other.self().name()).toCompletableFuture().join());
    Role role = swarms.isEmpty() ? Role.COMMANDER : Role.WINGMATE;
    await(
        "it has its role",
        () -> swarm.topology().role() == role && swarm.topology().commander().isPresent());
    return swarm.self();
  }

  /** Calls the first job on all instances until it has run, and returns its one token. */
  private static Token runFirst(ConfigurableApplicationContext... instances) {
    List<Token> runs = new ArrayList<>();
    await(
        "the job runs",
        () -> {
          Stream.of(instances).forEach(each -> each.getBean(Jobs.class).first(runs));
          return !runs.isEmpty();
        });
    assertEquals(1, runs.size(), runs::toString);
    return runs.get(0);
  }

  private static void promote(ConfigurableApplicationContext context) {
    Swarm swarm = context.getBean(Swarm.class);
    swarm.topology().requestRole(Role.COMMANDER).toCompletableFuture().join();
    await("it commands", () -> swarm.topology().role() == Role.COMMANDER);
  }

  /** Runs the second job until the latch opens, and ignores interrupts. */
  private static CompletableFuture<Void> block(
      ConfigurableApplicationContext context, CountDownLatch interrupted, CountDownLatch mayEnd) {
    CountDownLatch began = new CountDownLatch(1);
    Runnable work =
        () -> {
          began.countDown();
          while (mayEnd.getCount() > 0) {
            try {
              mayEnd.await();
            } catch (InterruptedException e) {
              interrupted.countDown();
            }
          }
        };
    Runnable calls =
        () ->
            await(
                "the job has a term",
                () -> {
                  context.getBean(Jobs.class).second(work);
                  return began.getCount() == 0;
                });
    var done = CompletableFuture.runAsync(calls, task -> new Thread(task).start());
    await("the job runs", () -> began.getCount() == 0);
    return done;
  }

  private static boolean runsSecond(ConfigurableApplicationContext context) {
    List<Token> runs = new ArrayList<>();
    context.getBean(Jobs.class).second(() -> runs.add(CommanderGate.term().token()));
    return !runs.isEmpty();
  }

  @Test
  void eachServiceRunsItsJobsOnOneInstanceWithRisingTokens() {
    var shop = start("shop", "shop", List.of(Jobs.class));
    var mail1 = start("mail1", "mail", List.of(Jobs.class));
    Token first = runFirst(mail1);
    var mail2 = start("mail2", "mail", List.of(Jobs.class));
    assertEquals(swarms.get(0).topology().commander().orElseThrow().token(), runFirst(shop));
    assertEquals(first, runFirst(mail1, mail2));
    mail1.getBean(Jobs.class).second(() -> assertEquals(first, CommanderGate.term().token()));
    assertTrue(runsSecond(mail1), "the jobs of a service stay together");

    mail1.close();
    Token second = runFirst(mail2);
    assertTrue(second.compareTo(first) > 0);

    Token shopBefore = runFirst(shop);
    promote(mail2);
    await("the commander has the job", () -> !runFirst(mail2).equals(second));
    assertEquals(swarms.get(2).topology().commander().orElseThrow().token(), runFirst(mail2));
    assertTrue(runFirst(mail2).compareTo(second) > 0);
    await("a deputy has the job", () -> runFirst(shop).compareTo(shopBefore) > 0);
  }

  @Test
  @Tag("long")
  void aDeputyKeepsItsTermWhileVotersElectAnotherCommander() {
    String[] voters = {"starling.voters=3", "starling.lease=1s", "starling.leave-timeout=2s"};
    var first = contexts.start("shop1", voters);
    var second = contexts.start("shop2", voters);
    swarms.addAll(List.of(first.getBean(Swarm.class), second.getBean(Swarm.class)));
    swarms.get(0).connect("shop2@127.0.0.1").toCompletableFuture().join();
    await("a commander", () -> swarms.get(0).topology().commander().isPresent());
    var mail = start("mail", "mail", List.of(Jobs.class), voters);
    Token token = runFirst(mail);
    promote(swarms.get(0).topology().role() == Role.COMMANDER ? second : first);
    assertEquals(token, runFirst(mail));
  }

  @Test
  @Tag("long")
  void aJobThatARolloutAddsRunsAtOnce() {
    var old = start("old", "shop", List.of(Jobs.class));
    var next = start("new", "shop", List.of(Jobs.class, Added.class));
    List<Token> runs = new ArrayList<>();
    await(
        "the new job runs",
        () -> {
          next.getBean(Added.class).third(runs);
          return !runs.isEmpty();
        });
    assertEquals("old@127.0.0.1", runFirst(old, next).node());
  }

  @Test
  void aCommanderWaitsForTheDeputyOfOneJobOnly() {
    start("shop", "shop", List.of());
    var deputy = start("mail1", "mail", List.of(Jobs.class));
    CountDownLatch interrupted = new CountDownLatch(1);
    CountDownLatch mayEnd = new CountDownLatch(1);
    var done = block(deputy, interrupted, mayEnd);
    var next = start("mail2", "mail", List.of(Jobs.class));
    promote(next);
    await("the deputy is interrupted", () -> interrupted.getCount() == 0);
    assertEquals("mail2@127.0.0.1", runFirst(deputy, next).node());
    assertFalse(runsSecond(next));
    mayEnd.countDown();
    done.join();
    await("the commander runs it", () -> runsSecond(next));
  }

  @Test
  void aStuckMethodDoesNotKeepOthersFromTheNextTerm() {
    var a = start("a", "shop", List.of(Jobs.class));
    var b = start("b", "shop", List.of(Jobs.class));
    CountDownLatch mayEnd = new CountDownLatch(1);
    var done = block(a, new CountDownLatch(1), mayEnd);
    try {
      promote(b);
      runFirst(b);
      promote(a);
      runFirst(a);
      assertFalse(runsSecond(a));
    } finally {
      mayEnd.countDown();
    }
    done.join();
    await("it runs again", () -> runsSecond(a));
  }

  @Test
  @Tag("long")
  void aJobThatIsStuckOnADeputyIsReportedAndMoves() {
    var shop = start("shop", "shop", List.of());
    var deputy = start("mail1", "mail", List.of(Jobs.class));
    CountDownLatch mayEnd = new CountDownLatch(1);
    var done = block(deputy, new CountDownLatch(1), mayEnd);
    var next = start("mail2", "mail", List.of(Jobs.class));
    promote(next);
    runFirst(next);
    promote(shop);
    await("it moves", () -> runsSecond(next));
    await(
        "a problem",
        () -> swarms.get(1).problems().toString().contains("Jobs.second [task-stuck]"));
    runFirst(deputy, next);
    mayEnd.countDown();
    done.join();
    await("the problem ends", () -> swarms.get(1).problems().isEmpty());
  }

  @Test
  void aChildContextLeavesTheParentItsJobs() {
    var shop = start("shop", "shop", List.of());
    var parent = start("mail", "mail", List.of(Jobs.class));
    Token asDeputy = runFirst(parent);
    contexts.start("child", child -> child.setParent(parent));
    promote(parent);
    await("the commander has the job", () -> !runFirst(parent).equals(asDeputy));
    promote(shop);
    await("a deputy has it", () -> runFirst(parent).term() > asDeputy.term());
  }

  static class Hidden {
    @Bean
    @Lazy
    Runnable hidden() {
      return new Sweeper();
    }
  }

  static class Sweeper implements Runnable {
    @Override
    @CommanderOnly
    public void run() {}
  }

  @Test
  @Tag("long")
  void aJobThatIsFoundAfterTheStartIsReportedIfTheCommanderLacksIt() {
    start("shop", "shop", List.of());
    var mail = start("mail", "mail", List.of(Hidden.class));
    mail.getBean("hidden", Runnable.class).run();
    contexts.start(
        "child",
        child -> {
          child.setParent(mail);
          child.register(Added.class);
        });
    for (String job : List.of("Sweeper.run", "Added.third")) {
      await(job, () -> swarms.get(1).problems().toString().contains(job + " runs nowhere"));
    }
    promote(mail);
    await("the problems end", () -> swarms.get(1).problems().isEmpty());
  }

  static class Named {
    @CommanderOnly(name = "shop/ServicesTest.Jobs.first")
    void renamed(List<Token> runs) {
      runs.add(CommanderGate.term().token());
    }
  }

  @Test
  @Tag("long")
  void aRenamedJobKeepsItsName() {
    var old = start("old", "shop", List.of(Jobs.class));
    var next = start("new", "store", List.of(Jobs.class, Named.class));
    runFirst(next);
    List<Token> runs = new ArrayList<>();
    next.getBean(Named.class).renamed(runs);
    assertEquals(List.of(), runs);
    runFirst(old);
  }

  @EnableScheduling
  static class Nightly {
    final List<String> runs = new CopyOnWriteArrayList<>();

    @Scheduled(cron = "${cron}", zone = "UTC")
    @CommanderOnly(name = "${spring.application.name}-nightly")
    void clean() {
      runs.add("cleaned");
    }

    @Scheduled(cron = "${cron}", zone = "UTC")
    @CommanderOnly(name = "${spring.application.name}-nightly")
    void report() {
      runs.add("reported");
    }

    List<String> runs() {
      return runs;
    }
  }

  /** Returns a property with a daily time that has just passed. */
  private static String justDue() {
    var utc = Instant.now().minusSeconds(1).atZone(ZoneOffset.UTC);
    return "cron=%d %d %d * * *".formatted(utc.getSecond(), utc.getMinute(), utc.getHour());
  }

  private static void callScheduled(ConfigurableApplicationContext context) {
    context
        .getBean(ScheduledTaskHolder.class)
        .getScheduledTasks()
        .forEach(task -> task.getTask().getRunnable().run());
  }

  @EnableScheduling
  static class Billing {
    @Scheduled(cron = "${cron}", zone = "UTC")
    @CommanderOnly
    void send() {}
  }

  @EnableScheduling
  static class RenamedBilling {
    @Scheduled(cron = "${cron}", zone = "UTC")
    @CommanderOnly(name = "shop/ServicesTest.Billing.send")
    void sendAll() {
      throw new AssertionError("the cron time runs again");
    }

    @CommanderOnly(name = "shop/ServicesTest.Billing.send")
    void probe(List<String> runs) {
      runs.add("ran");
    }
  }

  @Test
  void aRenamedMethodDoesNotRepeatACronTime() {
    String cron = justDue();
    var old = start("old", "shop", List.of(Billing.class), cron);
    var next = start("new", "shop", List.of(RenamedBilling.class), cron);
    callScheduled(old);
    await("a claim", () -> !swarms.get(0).locks().toCompletableFuture().join().isEmpty());
    promote(next);
    List<String> runs = new ArrayList<>();
    await(
        "the job has moved",
        () -> {
          next.getBean(RenamedBilling.class).probe(runs);
          return !runs.isEmpty();
        });
    callScheduled(next);
  }

  @Test
  void servicesWithTheSameBeanEachRunACronTime() {
    String cron = justDue();
    for (String service : List.of("shop", "mail")) {
      var context = start(service, service, List.of(Nightly.class), cron);
      callScheduled(context);
      await(service + " runs it", () -> context.getBean(Nightly.class).runs().size() == 2);
    }
  }
}
