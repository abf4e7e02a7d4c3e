package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Role;
import dev.starling.erldist.support.Ports;
import dev.starling.spring.internal.settings.DiscoverySettings;
import dev.starling.spring.internal.settings.TestIsolation;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.BuilderAccess;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Whatever an application sets for production, its jobs, locks and outbox work in a test. */
@Tag("full")
class ProductionSettingsTest {
  private static final String SERVICE =
      """
      starling.enabled=true
      starling.strict=true
      starling.test.isolated=true
      starling.name=shop@shop-0.invalid
      starling.swarm=production
      starling.former-swarm=pilot
      starling.cookie-file=/absent/cookie
      starling.former-cookie=the-cookie-of-last-year
      starling.rights-file=/absent/rights
      starling.tags.zone=eu-1
      starling.voters=3
      starling.lease=1m
      starling.join-only=true
      starling.discovery-grace=5m
      starling.leave-timeout=50s
      starling.deputies=false
      starling.shutdown=after-beans
      starling.solo-bean=false
      starling.ready-needs-majority=true
      starling.listen=shop-0.invalid
      starling.dist-port=1
      starling.epmd=external
      starling.mesh=partial
      starling.hidden=true
      starling.busy-polling=true
      starling.pacing=false
      starling.register=units
      starling.discovery.strategies=kubernetes
      starling.tls.cert=/absent/node.pem
      starling.tls.key=classpath:absent-key.pem
      starling.tls.ca=/absent/ca.pem
      starling.tls.mode=require
      starling.data-directory=/absent/data
      starling.durable-acks=true
      starling.fsync=always
      starling.store-memory=64GB
      starling.buffer-memory=64GB
      starling.outbox-limit=100TB
      starling.redeliver-on-failure=true
      starling.cache.evict-everywhere=true
      starling.cache.group=shops
      starling.cache.exempt=countries
      starling.http.address=shop-0.invalid:4040
      starling.http.token-file=/absent/token
      starling.http.read-token-file=/absent/read-token
      starling.http.tls-cert=/absent/http.pem
      starling.http.tls-key=/absent/http-key.pem
      starling.http.inbox=true
      """;

  private static final String POD =
      """
      starling.leases=kubernetes
      starling.lease-name=shop
      starling.cookie=${SHOP_COOKIE:}
      starling.tls.bundle=absent
      starling.role=relay
      starling.data-directory=${SHOP_DATA:}
      starling.fsync=os
      starling.grants-carry-data=false
      starling.http.token=${SHOP_TOKEN:}
      starling.http.read-token=${SHOP_READ_TOKEN:}
      starling.http.handle-messages=true
      """;

  private static final String LEAF =
      """
      starling.cookie=${FLEET_COOKIE}
      starling.leaf=true
      starling.role=observer
      starling.bases[0]=base.invalid:9100
      starling.quorum-size=2
      starling.data-directory=/absent/data
      starling.ping-interval=20s
      starling.suspect-after=2m
      starling.down-after=10m
      starling.forget-after=30d
      starling.sync-interval=30s
      starling.anti-entropy-interval=1h
      starling.replica-retention=90d
      starling.critical-deadline=1h
      starling.wait-for-absent=true
      """;

  private final List<AnnotationConfigApplicationContext> contexts = new ArrayList<>();
  private final List<SwarmBuilder> builders = new CopyOnWriteArrayList<>();
  private final int epmdPort = Ports.free();

  @ImportAutoConfiguration({
    SwarmLockAutoConfiguration.class,
    SwarmCacheAutoConfiguration.class,
    SwarmHttpAutoConfiguration.class,
    SwarmActuatorAutoConfiguration.class
  })
  static class Adapters {}

  static class Work {
    @CommanderOnly
    void job(List<String> runs) {
      runs.add("job");
    }

    @SwarmLock("order")
    void locked(List<String> runs) {
      runs.add("lock");
    }
  }

  @AfterEach
  void close() {
    contexts.forEach(AnnotationConfigApplicationContext::close);
  }

  private static Properties parse(String text) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(text));
    return properties;
  }

  private AnnotationConfigApplicationContext start(String application, String... ofTest)
      throws IOException {
    return start(application, context -> {}, ofTest);
  }

  private AnnotationConfigApplicationContext start(
      String application, Consumer<AnnotationConfigApplicationContext> beans, String... ofTest)
      throws IOException {
    var context = new AnnotationConfigApplicationContext();
    Properties file = parse("starling.cookie=ours\nstarling.epmd-port=" + epmdPort);
    if (application.contains("starling.cookie-file")) {
      file.remove("starling.cookie");
    }
    file.putAll(parse(application));
    context
        .getEnvironment()
        .getPropertySources()
        .addLast(new PropertiesPropertySource("file", file));
    TestIsolation.apply(context);
    TestPropertyValues.of(ofTest).applyTo(context);
    ConfigurationPropertySources.attach(context.getEnvironment());
    context.registerBean("builders", SwarmBuilderCustomizer.class, () -> builders::add);
    beans.accept(context);
    context.register(Contexts.Starter.class, Adapters.class, Work.class);
    contexts.add(context);
    context.refresh();
    return context;
  }

  private @Nullable Path directory() {
    return BuilderAccess.settingsOf(builders.get(builders.size() - 1)).storage().dataDirectory();
  }

  private static Set<String> allProperties() {
    var environment = new StandardEnvironment();
    var none =
        new DiscoverySettings(new SwarmProperties.Discovery(List.of(), Map.of()), environment);
    return new TreeSet<>(new PropertyCheck(environment, none).names());
  }

  /** Gives each property a placeholder, except for the one that only tests have. */
  private static String fromVariables() {
    StringBuilder text = new StringBuilder("starling.tags.pod=${SHOP_POD}\n");
    for (String name : allProperties()) {
      if (!name.matches("starling\\.(test\\.isolated|tags)")) {
        text.append(name).append("=${shop.absent}\n");
      }
    }
    return text.toString();
  }

  static Stream<String> deployments() {
    return Stream.of(SERVICE, POD, LEAF, fromVariables(), "starling.durable-acks=true");
  }

  @Test
  void eachPropertyHasAValueInOneOfTheseDeployments() throws IOException {
    Set<String> missing = allProperties();
    for (String name : parse(SERVICE + POD + LEAF).stringPropertyNames()) {
      missing.remove(name.replaceAll("\\[0]$|\\.zone$", ""));
    }
    missing.remove("starling.epmd-port"); // All of them have one.
    missing.removeIf(name -> name.startsWith("starling.discovery.options.")); // Of no strategy.
    assertEquals(Set.of(), missing, "give these the value that is the hardest for a test");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("deployments")
  void jobsLocksAndTheOutboxWork(String application) throws IOException {
    var context = start(application, "starling.epmd-port=" + epmdPort);
    List<String> runs = new CopyOnWriteArrayList<>();
    context.getBean(Work.class).job(runs);
    context.getBean(Work.class).locked(runs);
    assertEquals(List.of("job", "lock"), runs);

    Swarm swarm = context.getBean(Swarm.class);
    swarm.comms().onMessage(message -> runs.add(message.body().as(String.class)));
    Duration day = Duration.ofDays(1);
    swarm.outbox().send("base@absent.invalid", "waits", day).toCompletableFuture().join();
    assertEquals(1, swarm.outbox().pending().size());
    swarm.outbox().send(swarm.self().name(), "stored", day).toCompletableFuture().join();
    await("the stored message arrives", () -> runs.contains("stored"));

    Path folder = Objects.requireNonNull(directory());
    assertTrue(folder.startsWith(System.getProperty("java.io.tmpdir")) && Files.exists(folder));
    context.close();
    assertFalse(Files.exists(folder), "the folder is deleted");
  }

  @ParameterizedTest(name = "{index}")
  @ValueSource(strings = {SERVICE, POD})
  void aTestMayServeTheApiWithoutTheSecretsOfProduction(String application) throws IOException {
    var context = start(application, "starling.http.address=127.0.0.1:" + Ports.free());
    assertTrue(context.getBean("swarmHttpServer", Lifecycle.class).isRunning());
  }

  /** A test that never closes its context. */
  public static void main(String[] args) throws IOException {
    var context =
        new ProductionSettingsTest().start(SERVICE + "spring.main.register-shutdown-hook=false");
    Swarm swarm = context.getBean(Swarm.class);
    swarm.counter("tests").add(1).toCompletableFuture().join();
    System.exit(0);
  }

  @Test
  void aTestNeedsNoHomeAndNoShutdownHookOfSpring(@TempDir Path folder) throws Exception {
    Path temporary = Files.createDirectory(folder.resolve("tmp"));
    Path log = folder.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Duser.home=" + log.resolve("home"),
            "-Djava.io.tmpdir=" + temporary,
            "-cp",
            System.getProperty("java.class.path"),
            getClass().getName());
    builder.environment().remove("XDG_CONFIG_HOME");
    builder.environment().put("HOME", log.resolve("home").toString());
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      await("the test ends", () -> !process.isAlive());
    } finally {
      process.destroyForcibly();
    }
    assertEquals(0, process.exitValue(), Files.readString(log));
    try (Stream<Path> files = Files.list(temporary)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void theFolderOfAFailedStartIsDeleted() {
    assertThrows(RuntimeException.class, () -> start(SERVICE, "starling.http.address=no port"));
    assertFalse(Files.exists(Objects.requireNonNull(directory())));
  }

  @Test
  void onlyAnApplicationWithADirectoryGetsAFolder(@TempDir Path own) throws IOException {
    start("starling.data-directory=");
    assertNull(directory());
    start(LEAF, "starling.data-directory=");
    assertNull(directory());
    start(SERVICE, "starling.data-directory=" + own).close();
    assertEquals(own, directory());
    try (Stream<Path> files = Files.list(own)) {
      assertTrue(files.findAny().isPresent(), "the directory of the test stays");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"starling.lease=soon", "starling.leaf=perhaps"})
  void aValueThatIsWrongEverywhereStillFailsTheTest(String mistake) {
    assertThrows(RuntimeException.class, () -> start(mistake));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLeafStaysOneIfTheTestGivesItABase(boolean byCustomizer) throws IOException {
    int port = Ports.free();
    Swarm base = start("", "starling.dist-port=" + port).getBean(Swarm.class);
    String address = "127.0.0.1:" + port;
    SwarmBuilderCustomizer bases = builder -> builder.bases(address);
    var context =
        byCustomizer
            ? start(
                "starling.leaf=true",
                beans -> beans.registerBean(SwarmBuilderCustomizer.class, () -> bases))
            : start("starling.leaf=true", "starling.bases=" + address);
    Swarm leaf = context.getBean(Swarm.class);
    await("the leaf meets its base", () -> base.monitor().health(leaf.self().name()).isPresent());
    assertEquals(Role.OBSERVER, leaf.topology().role());
  }
}
