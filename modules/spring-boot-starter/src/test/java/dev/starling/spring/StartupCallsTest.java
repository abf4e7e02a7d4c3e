package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;

/** {@link CommanderOnly} methods that Spring calls before the election. */
@Tag("slow")
class StartupCallsTest {
  @RegisterExtension final Contexts contexts = new Contexts();
  @RegisterExtension final Warnings warnings = new Warnings();
  private final List<String> runs = new CopyOnWriteArrayList<>();

  static class Listeners implements CommandLineRunner {
    private final List<String> runs;

    Listeners(List<String> runs) {
      this.runs = runs;
    }

    @EventListener
    @Order(1)
    @CommanderOnly
    void migrate(ContextRefreshedEvent event) throws InterruptedException {
      CommanderGate.term().sleep(Duration.ofMillis(100));
      runs.add("migrated");
    }

    @Override
    @CommanderOnly
    public void run(String... arguments) throws InterruptedException {
      runs.add("runs for ever");
      CommanderGate.term().sleep(Duration.ofDays(1));
    }

    @EventListener(ApplicationReadyEvent.class)
    @CommanderOnly
    void ready() {
      runs.add("ready");
    }

    @EventListener
    @CommanderOnly
    void other(String event) {
      runs.add(event);
    }
  }

  private ConfigurableApplicationContext start(String name) throws Exception {
    var context =
        contexts.start(
            name,
            all ->
                all.registerBean(
                    Listeners.class, () -> new Listeners(runs), bean -> bean.setLazyInit(true)),
            "starling.voters=3",
            "starling.lease=500ms",
            "starling.leave-timeout=2s");
    context.publishEvent("an event that is not kept");
    context.getBean(CommandLineRunner.class).run();
    context.publishEvent(
        new ApplicationReadyEvent(new SpringApplication(), new String[0], context, Duration.ZERO));
    return context;
  }

  @Test
  void anApplicationThatEndsBeforeTheElectionNamesThem() throws Exception {
    start("batch").close();
    warnings.await("Listeners.run");
  }

  @Test
  void aCallByABeanThatIsBeingCreatedWaitsToo() {
    contexts.start(
        "a",
        all -> {
          all.registerBean(Listeners.class, () -> new Listeners(runs));
          all.registerBean(
              "caller",
              String.class,
              () -> {
                all.getBean(Listeners.class).other("early");
                return "";
              });
        });
    await("it has run", () -> runs.contains("early"));
  }

  @Test
  void theyRunOnceAfterTheElection() throws Exception {
    var a = start("a");
    start("b");
    assertEquals(List.of(), runs);
    a.getBean(Swarm.class).connect("b@127.0.0.1").toCompletableFuture().join();
    await("all have run", () -> runs.size() >= 3);
    assertEquals("migrated", runs.get(0));
    assertEquals(List.of("migrated", "ready", "runs for ever"), runs.stream().sorted().toList());
  }
}
