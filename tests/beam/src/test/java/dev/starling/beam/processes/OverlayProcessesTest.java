package dev.starling.beam.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.OverlaySwarm;
import dev.starling.beam.support.Results;
import dev.starling.erldist.support.Ports;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the shared state of three processes on one host, and measures its latency. */
class OverlayProcessesTest {
  private static final int WRITES = Boolean.getBoolean("starling.long") ? 5_000 : 1_000;

  /** Number of writes before the measurement, while classes are loaded and compiled. */
  private static final int WARM_UP = 300;

  private final OverlaySwarm swarm = new OverlaySwarm();

  @AfterEach
  void end() {
    swarm.close();
  }

  @Test
  @Tag("long")
  void eachWriteBecomesVisibleOnAllOtherNodes() throws Exception {
    int epmdPort = Ports.free();
    for (String alive : List.of("a", "b", "c")) {
      swarm.add(OverlayProcess.start(alive, epmdPort, OverlayProcess.Times.DEFAULT));
    }
    swarm.connectAll();
    List<Long> ages = new ArrayList<>();
    for (int i = 0; i < WARM_UP + WRITES; i++) {
      OverlayProcess writer = swarm.node(i % 3);
      writer.act("stamp " + i);
      for (OverlayProcess reader : swarm.others(writer)) {
        long age = reader.ageOfStamp(i);
        if (i >= WARM_UP) {
          ages.add(age);
        }
      }
    }
    assertEquals(2 * WRITES, ages.size());
    Collections.sort(ages);
    Results.record(
        "time from a write on one of three processes until listeners of the others are called, "
            + WRITES
            + " writes, one at a time",
        String.format(
            "p50 %d µs, p90 %d µs, p99 %d µs, p99.9 %d µs, max %d µs",
            micros(ages, 0.5),
            micros(ages, 0.9),
            micros(ages, 0.99),
            micros(ages, 0.999),
            micros(ages, 1)));
    swarm.awaitEqual();
  }

  private static long micros(List<Long> ascendingNanos, double quantile) {
    int index = (int) Math.ceil(quantile * ascendingNanos.size()) - 1;
    return ascendingNanos.get(Math.max(0, index)) / 1_000;
  }
}
