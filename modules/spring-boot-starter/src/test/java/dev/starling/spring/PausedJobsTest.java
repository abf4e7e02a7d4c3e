package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Role;
import dev.starling.swarm.Swarm;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Spring Cloud pauses an instance by stopping its context. Its node stays. */
@Tag("full")
class PausedJobsTest {
  @RegisterExtension final Contexts contexts = new Contexts();
  private final List<String> runs = new CopyOnWriteArrayList<>();

  @EnableScheduling
  static class Scheduling {}

  static class Billing {
    private final List<String> runs;

    Billing(List<String> runs) {
      this.runs = runs;
    }

    @Scheduled(fixedDelay = 50)
    @CommanderOnly
    void bill() {
      runs.add(CommanderGate.term().token().node());
    }
  }

  private ConfigurableApplicationContext start(String name, String... properties) {
    return contexts.join(
        name,
        context -> {
          context.register(Scheduling.class, ThreadPoolTaskScheduler.class);
          context.registerBean(Billing.class, () -> new Billing(runs));
        },
        properties);
  }

  private static Swarm swarm(ConfigurableApplicationContext context) {
    return context.getBean(Swarm.class);
  }

  private void awaitRunOn(String name) {
    runs.clear();
    await("the job runs on " + name, () -> runs.contains(name + "@127.0.0.1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "relay"})
  void eachNewInstanceGetsTheJobOfOneThatWasPausedAlone(String role) {
    var a = start("a", "starling.discovery-grace=10ms", "starling.role=" + role);
    for (String name : List.of("b", "c")) {
      awaitRunOn("a");
      a.stop();
      var other = start(name);
      awaitRunOn(name);
      other.close();
      await("a leads again", () -> swarm(a).topology().role() == Role.COMMANDER);
      a.start();
    }
    awaitRunOn("a");
  }

  @Test
  void whenAllArePausedTheFirstThatResumesGetsTheJob() {
    var a = start("a", "starling.discovery-grace=10ms");
    awaitRunOn("a");
    a.stop();
    var b = start("b");
    awaitRunOn("b");
    b.stop();
    b.start();
    awaitRunOn("b");
    b.stop();
    a.start();
    awaitRunOn("a");
    assertEquals(List.of(), swarm(b).problems());
  }
}
