package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.Ports;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;

/** What a program that embeds a node is told when something is wrong. */
class HostProgramTest {
  @Test
  void aFailingDiscoveryIsLoggedWhenItBeginsAndEnds() throws Exception {
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    Logger logger = Logger.getLogger("dev.starling.problems.reaching");
    logger.setFilter(entry -> {
      String text = new SimpleFormatter().formatMessage(entry);
      return !text.contains("registry") || !lines.add(entry.getLevel() + " " + text);
    });
    Registry registry = new Registry(new CompletableFuture<>());
    SwarmBuilder builder =
        Swarm.builder().name("a@127.0.0.1").cookie("host").epmdPort(Ports.free());
    try (Swarm unused = builder.discovery(registry).start()) {
      DiscoveryContext context = registry.context().join();
      context.failed("no answer");
      assertEquals("WARNING a@127.0.0.1: registry: no answer", lines.poll(60, TimeUnit.SECONDS));
      context.failed("no answer");
      context.succeeded();
      assertEquals(
          "INFO a@127.0.0.1: registry: solved, was: no answer", lines.poll(60, TimeUnit.SECONDS));
    } finally {
      logger.setFilter(null);
    }
  }

  private record Registry(CompletableFuture<DiscoveryContext> context)
      implements DiscoveryStrategy {
    @Override
    public String name() {
      return "registry";
    }

    @Override
    public Running start(DiscoveryContext started) {
      context.complete(started);
      return () -> {};
    }
  }

  @Test
  void anOldNettyIsRefusedWithTheCure() throws Exception {
    List<URL> jars = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      jars.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader old =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.startsWith("io.netty.channel.IoHandler")) {
              throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
          }
        }) {
      var builder = old.loadClass(Swarm.class.getName()).getMethod("builder");
      Throwable error =
          assertThrows(InvocationTargetException.class, () -> builder.invoke(null)).getCause();
      assertTrue(error.getMessage().startsWith("Starling needs Netty 4.2"), error.toString());
    }
  }
}
