package dev.starling.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The library leaves the settings of the program around it alone. */
class HostProgramTest {
  @Test
  void aNodeAndItsServerSetNoPropertyOfNetty() throws Exception {
    try (Nodes nodes = new Nodes()) {
      nodes.start("a", settings -> settings);

      // The build sets these for all tests.
      List<String> given =
          List.of(
              "io.netty.jfr.enabled",
              "io.netty.leakDetection.level",
              "io.netty.leakDetection.targetRecords",
              "io.netty.machineId");
      assertEquals(
          List.of(),
          System.getProperties().stringPropertyNames().stream()
              .filter(name -> name.startsWith("io.netty.") && !given.contains(name))
              .toList());
    }
  }
}
