package dev.starling.fuzz;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * The class that Jazzer calls; {@code scripts/fuzz.sh} starts it. The first byte of an input
 * selects one of the targets of a format.
 */
public final class JazzerEntry {
  /** Processor time for one input; most need less than a millisecond. */
  private static final Duration MAX_TIME = Duration.ofSeconds(1);

  private static List<Target> targets = List.of();

  private JazzerEntry() {}

  /** Takes the name of a format, and writes its seeds to the folder that the second one names. */
  public static void fuzzerInitialize(String[] arguments) throws Exception {
    targets = Format.valueOf(arguments[0].toUpperCase(Locale.ROOT)).targets();
    int number = 0;
    for (int target = 0; target < targets.size(); target++) {
      for (byte[] seed : targets.get(target).seeds()) {
        byte[] input = ByteBuffer.allocate(1 + seed.length).put((byte) target).put(seed).array();
        Files.write(Path.of(arguments[1], "seed-" + number++), input);
      }
    }
  }

  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    // The first use of a class takes time to instrument it.
    assertTrue(input.length == 0 || isQuick(input) || isQuick(input), "the input is too slow");
  }

  private static boolean isQuick(byte[] input) throws Exception {
    long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    Target target = targets.get(Math.floorMod(input[0], targets.size()));
    Format.check(target, Arrays.copyOfRange(input, 1, input.length));
    long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
    return nanos <= MAX_TIME.toNanos();
  }
}
