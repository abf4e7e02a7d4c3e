package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Token;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Two instances of one application, each with a context of its own. */
@Tag("full")
class TwoInstancesTest {
  private int epmdPort;
  private final BlockingQueue<ConfigurableApplicationContext> contexts =
      new LinkedBlockingQueue<>();

  /** The application. */
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableScheduling
  static class Application {
    @Bean
    Log log() {
      return new Log(
          new LinkedBlockingQueue<>(), new LinkedBlockingQueue<>(), new LinkedBlockingQueue<>());
    }

    @Bean
    Job job(Log log) {
      return new Job(log);
    }
  }

  /** What happened to one instance. */
  record Log(
      BlockingQueue<Token> runs,
      BlockingQueue<String> interrupted,
      BlockingQueue<SwarmEvent.NodeUp> joined) {}

  /** A job for one instance only. */
  static class Job {
    private final Log log;

    Job(Log log) {
      this.log = log;
    }

    @Scheduled(fixedDelay = 50)
    @CommanderOnly
    void run() {
      log.runs().add(CommanderGate.term().token());
    }

    @Scheduled(fixedDelay = 50)
    @CommanderOnly
    void work() {
      try {
        Thread.sleep(60_000);
      } catch (InterruptedException e) {
        log.interrupted().add("at the end of the term");
      }
    }

    @EventListener
    void on(SwarmEvent.NodeUp event) {
      log.joined().add(event);
    }
  }

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  @RegisterExtension final Warnings warnings = new Warnings();

  @AfterEach
  void close() {
    contexts.forEach(ConfigurableApplicationContext::close);
  }

  private ConfigurableApplicationContext start(String name, String... more) {
    SpringApplicationBuilder builder =
        new SpringApplicationBuilder(Application.class)
            .initializers(context ->
                context
                    .getBeanFactory()
                    .registerSingleton(
                        "epmd", (SwarmBuilderCustomizer) swarm -> swarm.epmdPort(epmdPort)))
            .properties(
                "starling.name=" + name + "@127.0.0.1",
                "starling.cookie=two-instances",
                "spring.task.scheduling.pool.size=4",
                "spring.lifecycle.timeout-per-shutdown-phase=1s",
                "spring.main.log-startup-info=false", // would look up the name of this host
                "management.endpoints.web.exposure.include=*")
            .properties(more);
    ConfigurableApplicationContext context = builder.run();
    contexts.add(context);
    return context;
  }

  @Test
  void theJobRunsOnOneInstanceAndMovesWhenThatStops() throws Exception {
    ConfigurableApplicationContext a =
        start("a", "starling.voters=2", "starling.http.address=127.0.0.1:0");
    assertFalse(a.getBean(Swarm.class).topology().quorum().isMet(), "one of two voters");
    assertEquals("UP", health(a, "liveness"));
    assertTrue(a.getBean(Log.class).runs().isEmpty());

    ConfigurableApplicationContext b = start("b", "starling.voters=2");
    await(() -> health(a, "readiness").equals("UP") && health(b, "readiness").equals("UP"));
    assertEquals("b@127.0.0.1", take(a.getBean(Log.class).joined()).node());
    await(() ->
        a.getBean(SwarmEndpoint.class).state().commander() != null
            && b.getBean(Swarm.class).topology().voters().seats().size() == 2);
    SwarmEndpoint.State state = a.getBean(SwarmEndpoint.class).state();
    assertEquals("b@127.0.0.1", state.members().get(0).node());
    boolean isA = state.commander().equals("a@127.0.0.1");
    ConfigurableApplicationContext commander = isA ? a : b;
    ConfigurableApplicationContext other = isA ? b : a;
    assertEquals(state.token(), take(commander.getBean(Log.class).runs()).toString());
    assertTrue(other.getBean(Log.class).runs().isEmpty());
    MeterRegistry meters = commander.getBean(MeterRegistry.class);
    assertEquals(1, meters.get("starling.commander.known").gauge().value());

    Token last = Token.parse(state.token());
    Log log = commander.getBean(Log.class);
    commander.close();
    assertEquals("at the end of the term", take(log.interrupted()));
    assertTrue(take(other.getBean(Log.class).runs()).compareTo(last) > 0);
    assertEquals("UP", health(other, "readiness"), "it has taken over both seats");
  }

  @Test
  void aNodeThatMayNotFoundASwarmStartsOnlyWhenItHasJoinedOne() throws Exception {
    var joining =
        CompletableFuture.supplyAsync(() ->
            start(
                "a",
                "starling.voters=1",
                "starling.join-only=true",
                "starling.swarm=shop",
                "starling.discovery-grace=100ms"));
    warnings.await("join-only");
    assertFalse(joining.isDone());

    start("b", "starling.voters=1", "starling.swarm=shop");
    ConfigurableApplicationContext joined = joining.get(1, TimeUnit.MINUTES);
    await(() -> health(joined, "readiness").equals("UP"));
  }

  @Test
  void aContextWithoutANodeStarts() {
    ConfigurableApplicationContext context = start("off", "starling.enabled=false");
    assertFalse(context.getBeanFactory().containsSingleton("swarm"), "no bean has asked for it");
    assertFalse(context.containsBean("starlingHealthIndicator"));
    assertEquals("UP", health(context, "readiness"));
  }

  @Test
  void aWrongPropertyIsAClearError() {
    Throwable error = assertThrows(RuntimeException.class, () -> start("x", "starling.voters=99"));
    while (error.getCause() != null) {
      error = error.getCause();
    }
    assertInstanceOf(IllegalArgumentException.class, error);
    assertEquals("majorityOf: 99 voters are not usable; accepted: 1 to 64", error.getMessage());
  }

  private static String health(ConfigurableApplicationContext context, String group) {
    var health = context.getBean(HealthEndpoint.class).healthForPath(group);
    assertNotNull(health, group);
    return health.getStatus().getCode();
  }

  private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(30, TimeUnit.SECONDS);
    assertNotNull(next, "nothing within 30 s");
    return next;
  }

  private static void await(BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, "not within 30 s");
      LockSupport.parkNanos(10_000_000);
    }
  }
}
