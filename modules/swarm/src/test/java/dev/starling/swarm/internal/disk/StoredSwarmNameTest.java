package dev.starling.swarm.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.SwarmException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node is started with the data directory of another swarm. */
@Tag("slow")
class StoredSwarmNameTest {
  @TempDir Path stopped;
  @TempDir Path crashed;

  private static SwarmBuilder node(Path directory, String swarm) {
    return Swarm.builder()
        .name("a@127.0.0.1")
        .cookie("the-cookie-of-this-test")
        .epmdPort(Ports.free())
        .discoveryGrace(Duration.ofMillis(100))
        .dataDirectory(directory)
        .swarmName(swarm);
  }

  @Test
  void theRefusalChangesNoFileAndAFormerNameKeepsTheData() throws IOException {
    try (Swarm staging = node(stopped, "staging").start()) {
      staging.map("prices", String.class, Integer.class).put("tea", 1).toCompletableFuture().join();
      for (Path file : files(stopped)) {
        Files.createDirectories(crashed.resolve(file).getParent());
        Files.copy(stopped.resolve(file), crashed.resolve(file));
      }
    }
    for (Path directory : List.of(stopped, crashed)) {
      Map<Path, String> before = content(directory);
      SwarmException refused =
          assertThrows(SwarmException.class, () -> node(directory, "production").start());
      assertTrue(String.valueOf(refused.getMessage()).contains("belongs to the swarm \"staging\""));
      assertEquals(before, content(directory));

      node(directory, "production").formerSwarmName("staging").start().close();
      try (Swarm renamed = node(directory, "production").start()) {
        assertEquals(
            Map.of("tea", 1), renamed.map("prices", String.class, Integer.class).entries());
      }
    }
  }

  @Test
  void aFormerNameIsCheckedAsAName() {
    var refused =
        assertThrows(IllegalArgumentException.class, () -> Swarm.builder().formerSwarmName(" "));
    assertTrue(String.valueOf(refused.getMessage()).startsWith("former-swarm: "));
  }

  /** Leaves out the lock files, which name the last process. */
  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(file -> Files.isRegularFile(file) && !file.endsWith("lock"))
          .map(directory::relativize)
          .toList();
    }
  }

  private static Map<Path, String> content(Path directory) throws IOException {
    Map<Path, String> content = new TreeMap<>();
    for (Path file : files(directory)) {
      content.put(file, HexFormat.of().formatHex(Files.readAllBytes(directory.resolve(file))));
    }
    return content;
  }
}
