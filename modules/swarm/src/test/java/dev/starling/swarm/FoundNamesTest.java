package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SwarmEvent;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Discovery of nodes under names other than their own. */
class FoundNamesTest {
  private static final Duration HOLDS = Duration.ofMinutes(1);

  private final BlockingQueue<SwarmEvent> events = new LinkedBlockingQueue<>();
  private int epmdPort;

  @BeforeEach
  void choosePort() throws IOException {
    epmdPort = Ports.free();
  }

  @Test
  void connectsToANodeReportedByAddressUnderItsOwnName() throws Exception {
    try (Swarm b = node("b@localhost").start();
        Swarm a = finding(context -> context.found("b@127.0.0.1", HOLDS))) {
      assertEquals(b.self().name(), next(SwarmEvent.NodeUp.class).node());
    }
  }

  @Test
  void connectsToANodeReportedByAPrefixOfItsName() throws Exception {
    try (Swarm b = node("app-01HXYZ@127.0.0.1").start();
        Swarm a = finding(context -> context.found("app@127.0.0.1", HOLDS))) {
      assertEquals(b.self().name(), next(SwarmEvent.NodeUp.class).node());
    }
  }

  @Test
  void connectsToTheSourceAddressIfTheHostNameCannotBeResolved() throws Exception {
    InetAddress address = InetAddress.getByName("127.0.0.1");
    try (Swarm b = node("b@no-such-host.invalid").listen("127.0.0.1").start();
        Swarm a = finding(context -> context.found(b.self().name(), HOLDS, address))) {
      assertEquals(b.self().name(), next(SwarmEvent.NodeUp.class).node());
    }
  }

  @Test
  void explainsWhyANodeIsNotFound() throws Exception {
    try (Swarm b = node("b@127.0.0.1").start();
        Swarm a = finding(context -> context.found("c@127.0.0.1", HOLDS))) {
      SwarmEvent.DiscoveryFailed failed = next(SwarmEvent.DiscoveryFailed.class);
      assertEquals("c@127.0.0.1", failed.node());
      assertTrue(failed.detail().startsWith("EPMD at "), failed.detail());
      assertTrue(failed.detail().endsWith("it knows a, b"), failed.detail());
    }
  }

  @Test
  void reportsNoProblemIfDiscoveryFindsTheNodeItself() throws Exception {
    try (Swarm a =
        finding(context -> {
          context.found("a@localhost", HOLDS);
          context.found("c@127.0.0.1", HOLDS);
        })) {
      CompletionException failed =
          assertThrows(
              CompletionException.class,
              () -> a.connect("a@localhost").toCompletableFuture().join());
      assertTrue(failed.getMessage().contains("is this node itself"), failed.getMessage());
      assertEquals("c@127.0.0.1", next(SwarmEvent.DiscoveryFailed.class).node());
      assertEquals(0, a.monitor().all().size());
    }
  }

  /** Starts node a with a strategy that calls {@code report} once events are recorded. */
  private Swarm finding(Consumer<DiscoveryContext> report) {
    BlockingQueue<DiscoveryContext> started = new LinkedBlockingQueue<>();
    DiscoveryStrategy strategy =
        new DiscoveryStrategy() {
          @Override
          public String name() {
            return "test";
          }

          @Override
          public Running start(DiscoveryContext context) {
            started.add(context);
            return () -> {};
          }
        };
    Swarm swarm = node("a@127.0.0.1").discovery(strategy).start();
    swarm.subscribe(events::add);
    report.accept(started.remove());
    return swarm;
  }

  private SwarmBuilder node(String name) {
    return Swarm.builder().name(name).cookie("found-names").epmdPort(epmdPort);
  }

  private <E extends SwarmEvent> E next(Class<E> type) throws InterruptedException {
    for (int i = 0; i < 100; i++) {
      SwarmEvent event = events.poll(20, TimeUnit.SECONDS);
      if (type.isInstance(event)) {
        return type.cast(event);
      }
      assertTrue(event != null, "no " + type.getSimpleName());
    }
    throw new AssertionError("100 events, and no " + type.getSimpleName());
  }
}
