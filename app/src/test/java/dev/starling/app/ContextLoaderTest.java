package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Discovery;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.discovery.DiscoveryProvider;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import dev.starling.testkit.support.Await;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Strategies are found on threads whose context class loader is not that of the library. */
@Tag("full")
class ContextLoaderTest {
  /** The strategy of an application. */
  public static final class Own implements DiscoveryProvider {
    @Override
    public String name() {
      return "own";
    }

    @Override
    public Set<String> options() {
      return Set.of();
    }

    @Override
    public DiscoveryStrategy create(Map<String, String> options) {
      throw new UnsupportedOperationException();
    }
  }

  private static <T> T with(ClassLoader context, Callable<T> work) throws Exception {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = new Thread(task);
    thread.setContextClassLoader(context);
    thread.start();
    return task.get();
  }

  @Test
  void aNodeFindsItsStrategyOnAThreadThatSeesNoJar() throws Exception {
    Callable<Swarm> start =
        Swarm.builder()
                .name("pooled@127.0.0.1")
                .cookie("context-loader")
                .epmdPort(Ports.free())
                .discovery("epmd", Map.of("hosts", "pooled@127.0.0.1"))
            ::start;
    try (Swarm swarm = with(ClassLoader.getPlatformClassLoader(), start)) {
      Await.until("the strategy runs", () -> swarm.strategies().toString().contains("epmd"));
    }
  }

  @Test
  void theProvidersOfBothLoadersCount(@TempDir Path folder) throws Exception {
    Path services = Files.createDirectories(folder.resolve("META-INF/services"));
    Files.writeString(services.resolve(DiscoveryProvider.class.getName()), Own.class.getName());
    URL[] path = {folder.toUri().toURL()};
    Set<String> expected = new TreeSet<>(Discovery.strategies());

    assertEquals(expected, with(null, Discovery::strategies));
    try (URLClassLoader unrelated = new URLClassLoader(path, null);
        URLClassLoader child = new URLClassLoader(path, Own.class.getClassLoader())) {
      assertEquals(expected, with(unrelated, Discovery::strategies));
      expected.add("own");
      assertEquals(expected, with(child, Discovery::strategies));
    }
  }
}
