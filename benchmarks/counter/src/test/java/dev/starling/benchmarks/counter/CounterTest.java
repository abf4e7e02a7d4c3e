package dev.starling.benchmarks.counter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CounterTest {
  /** Has 4 instructions before its loop, 3 in the condition, 5 in the body and 2 after it. */
  public static final class Sample {
    private Sample() {}

    public static byte[] allocate(int arrays) {
      byte[] last = null;
      for (int i = 0; i < arrays; i++) {
        last = new byte[10_000];
      }
      return last;
    }
  }

  private static Costs costsOfTenArrays(boolean isProduct) throws Exception {
    byte[] probed;
    try (var file = Sample.class.getResourceAsStream("CounterTest$Sample.class")) {
      probed = Probes.addTo(file.readAllBytes(), isProduct);
    }
    var allocate =
        new ClassLoader(Meter.class.getClassLoader()) {
          Class<?> define() {
            return defineClass(null, probed, 0, probed.length);
          }
        }.define().getMethod("allocate", int.class);
    allocate.invoke(null, 0);
    Costs start = Meter.read(0);
    allocate.invoke(null, 10);
    return Meter.read(0).meanSince(start, 1);
  }

  @Test
  void countsEachInstructionAndAllocationOfTheProduct() throws Exception {
    Costs costs = costsOfTenArrays(true);
    assertEquals(4 + 11 * 3 + 10 * 5 + 2, costs.bytecodes());
    assertEquals(100_000, costs.allocatedBytes(), 1_000);
  }

  @Test
  void theSimulatorCostsNothing() throws Exception {
    assertEquals(new Costs(0, 0, 0, 0), costsOfTenArrays(false));
  }

  @Test
  @Tag("slow")
  void aMajorityWriteCrossesTheNetworkAndIsSyncedByTwoNodesOrMore() throws Exception {
    String[] classPath = System.getProperty("java.class.path").split(File.pathSeparator, -1);
    try (Build build = new Build(Stream.of(classPath).map(Path::of).toList())) {
      Costs costs = build.measure(Operation.MAJORITY_WRITE).orElseThrow();
      assertTrue(costs.syncs() >= 2 && costs.wireBytes() > 200, costs::toString);
    }
  }

  @Test
  @Tag("slow")
  void findsTheStepsOfABase() throws Exception {
    String[] classPath = System.getProperty("java.class.path").split(File.pathSeparator, -1);
    try (Build build = new Build(Stream.of(classPath).map(Path::of).toList())) {
      var steps = build.measureSteps(3);
      assertEquals(
          3, steps.values().stream().filter(bytes -> bytes > 1_000).count(), steps::toString);
    }
  }

  @Test
  void aBuildWithoutTheFunctionsHasNoFigures() throws Exception {
    try (Build empty = new Build(List.of())) {
      assertEquals(Optional.empty(), empty.measure(Operation.TOPIC));
    }
  }

  @Test
  void aRowHasARatioWhereTheOtherBuildHasCosts() {
    Costs now = new Costs(80, 30, 5, 1);
    assertEquals(
        "topic | 80 100 0.80 | 30 20 1.50 | 5 5 1.00 | 1.00 0.00 -",
        Table.row(Operation.TOPIC, now, new Costs(100, 20, 5, 0)).replaceAll(" +", " "));
    assertEquals(
        "topic | 80 - - | 30 - - | 5 - - | 1.00 - -",
        Table.row(Operation.TOPIC, now, null).replaceAll(" +", " "));
  }
}
