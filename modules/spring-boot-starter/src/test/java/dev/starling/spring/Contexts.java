package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Starts small contexts, whose nodes share an EPMD port, and closes them after each test. */
final class Contexts implements AfterEachCallback {
  private final List<AnnotationConfigApplicationContext> started = new ArrayList<>();
  private final int epmdPort = Ports.free();

  /** The starter without Actuator, which takes most of the time of a start. */
  @ImportAutoConfiguration({
    SslAutoConfiguration.class,
    SwarmAutoConfiguration.class,
    SwarmShedLockAutoConfiguration.class,
    DisabledAutoConfiguration.class
  })
  static class Starter {}

  AnnotationConfigApplicationContext start(String name, String... properties) {
    return start(name, context -> {}, properties);
  }

  /** Same as {@code start}, but the node joins those that run, and does not lead before it has. */
  AnnotationConfigApplicationContext join(
      String name, Consumer<AnnotationConfigApplicationContext> beans, String... properties) {
    String hosts =
        started.stream()
            .filter(AnnotationConfigApplicationContext::isActive)
            .map(each -> each.getBean(Swarm.class).self().name())
            .collect(Collectors.joining(","));
    List<String> all = new ArrayList<>();
    if (!hosts.isEmpty()) {
      all.add("starling.discovery.strategies=epmd");
      all.add("starling.discovery.options.hosts=" + hosts);
      all.add("starling.discovery-grace=1m");
    }
    all.addAll(List.of(properties));
    return start(name, beans, all.toArray(String[]::new));
  }

  /**
   * Starts a node {@code name@127.0.0.1} that leads alone at once, unless the properties differ.
   */
  AnnotationConfigApplicationContext start(
      String name, Consumer<AnnotationConfigApplicationContext> beans, String... properties) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    boolean hasVoters = Stream.of(properties).anyMatch(each -> each.startsWith("starling.voters="));
    TestPropertyValues.of(
            "starling.quorum-size=" + (hasVoters ? "" : "1"),
            "starling.name=" + name + "@127.0.0.1",
            "starling.cookie=contexts",
            "starling.epmd-port=" + epmdPort,
            "starling.discovery-grace=1ms",
            "starling.discovery.strategies=none")
        .and(properties)
        .applyTo(context);
    ConfigurationPropertySources.attach(context.getEnvironment());
    beans.accept(context);
    context.register(Starter.class);
    context.refresh();
    started.add(context);
    return context;
  }

  @Override
  public void afterEach(ExtensionContext test) {
    close();
  }

  void close() {
    started.forEach(AnnotationConfigApplicationContext::close);
  }

  static void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, "not within 90 s: " + what);
      LockSupport.parkNanos(10_000_000);
    }
  }
}
