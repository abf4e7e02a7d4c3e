package dev.starling.bucket4j;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.testkit.VirtualSwarm;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bucket4j 8.10 has another artifact with the same packages, so Maven keeps it beside ours. */
class OldBucket4jTest {
  /** Runs with the class path of the test. */
  public static final class Program implements Runnable {
    @Override
    public void run() {
      VirtualSwarm swarm = new VirtualSwarm(1);
      swarm.add("a");
      swarm.start("a");
      var unused = SwarmProxyManager.builder(swarm.node("a"), "limits").build();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theErrorNamesTheArtifactToExclude(boolean besideTheNewOne) throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (besideTheNewOne || !entry.contains("bucket4j_jdk17-core")) {
        int place = entry.endsWith("bucket4j-core-8.10.1.jar") ? 0 : path.size();
        path.add(place, Path.of(entry).toUri().toURL());
      }
    }
    assertTrue(path.get(0).getPath().endsWith("8.10.1.jar"), path::toString);
    try (var loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Runnable program =
          (Runnable) loader.loadClass(Program.class.getName()).getConstructor().newInstance();
      assertEquals(
          "starling-bucket4j needs Bucket4j 8.12 or later, but an older one is on the class path;"
              + " exclude the artifact bucket4j-core from the dependency that brings it, and use"
              + " com.bucket4j:bucket4j_jdk17-core",
          assertThrows(IllegalStateException.class, program::run).getMessage());
    }
  }
}
