package dev.starling.simulator.fleet;

import dev.starling.swarm.SwarmBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The settings of one node of a fleet. */
record Unit(
    String name,
    boolean isLeaf,
    int pingSeconds,
    boolean hasDisk,
    boolean waitsForAbsent,
    Duration deadline,
    List<String> seeds) {
  int suspectSeconds() {
    return Math.max(5, 3 * pingSeconds);
  }

  void configure(SwarmBuilder builder) {
    builder
        .leaf(isLeaf)
        .criticalDeadline(deadline)
        .pingInterval(Duration.ofSeconds(pingSeconds))
        .suspectAfter(Duration.ofSeconds(suspectSeconds()))
        .downAfter(Duration.ofSeconds(Math.max(30, 9 * pingSeconds)));
    if (pingSeconds > 1) {
      builder.syncInterval(Duration.ofSeconds(30));
    }
    if (hasDisk) {
      builder.dataDirectory(Path.of("data"));
    }
    if (waitsForAbsent) {
      builder.waitForAbsent(true);
    }
    if (!seeds.isEmpty()) {
      builder.discovery("epmd", Map.of("hosts", String.join(",", seeds)));
    }
  }
}
