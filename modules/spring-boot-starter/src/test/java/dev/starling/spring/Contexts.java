package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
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

  /** Starts a node {@code name@127.0.0.1} without discovery, unless the properties differ. */
  AnnotationConfigApplicationContext start(
      String name, Consumer<AnnotationConfigApplicationContext> beans, String... properties) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    TestPropertyValues.of(
            "starling.name=" + name + "@127.0.0.1",
            "starling.cookie=contexts",
            "starling.epmd-port=" + epmdPort,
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
