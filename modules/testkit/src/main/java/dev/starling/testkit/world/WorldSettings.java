package dev.starling.testkit.world;

import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.topology.TopologyConfig;
import java.util.List;
import java.util.function.Function;

/**
 * The configuration of a {@link World}.
 *
 * @param staticHosts whether every node knows all names from the start instead of learning them
 *     from heartbeats
 * @param printed whether to print each step to standard output
 * @param persistentVotes whether votes and locks, and nothing else, are stored on a disk that
 *     survives every crash
 * @param persistentState whether nodes store their state on disks with faults
 * @param observers created for each process that starts
 */
public record WorldSettings(
    long seed,
    boolean staticHosts,
    boolean printed,
    OverlayConfig overlay,
    CommsConfig comms,
    TopologyConfig topology,
    boolean persistentVotes,
    boolean persistentState,
    List<Function<SimulatedProcess, Observer>> observers) {
  public WorldSettings {
    observers = List.copyOf(observers);
  }

  /** Settings with {@link CommsConfig#DEFAULT}. */
  public WorldSettings(
      long seed,
      boolean staticHosts,
      boolean printed,
      OverlayConfig overlay,
      TopologyConfig topology,
      boolean persistentVotes,
      boolean persistentState,
      List<Function<SimulatedProcess, Observer>> observers) {
    this(
        seed,
        staticHosts,
        printed,
        overlay,
        CommsConfig.DEFAULT,
        topology,
        persistentVotes,
        persistentState,
        observers);
  }

  /** Settings with the default topology, and without disks. */
  public WorldSettings(
      long seed,
      boolean staticHosts,
      boolean printed,
      OverlayConfig overlay,
      CommsConfig comms,
      List<Function<SimulatedProcess, Observer>> observers) {
    this(
        seed,
        staticHosts,
        printed,
        overlay,
        comms,
        TopologyConfig.DEFAULT,
        false,
        false,
        observers);
  }

  /** Settings with {@link CommsConfig#DEFAULT} and {@link TopologyConfig#DEFAULT}. */
  public WorldSettings(
      long seed,
      boolean staticHosts,
      boolean printed,
      OverlayConfig overlay,
      boolean persistentState,
      List<Function<SimulatedProcess, Observer>> observers) {
    this(
        seed,
        staticHosts,
        printed,
        overlay,
        TopologyConfig.DEFAULT,
        false,
        persistentState,
        observers);
  }
}
