package dev.starling.swarm.discovery;

import java.util.Map;
import java.util.Set;

/**
 * Creates a strategy from text options, such as those of the command line. Register implementations
 * as a service for {@link java.util.ServiceLoader}.
 */
public interface DiscoveryProvider {
  /** Returns the name of the strategy, as given to {@code --strategy}. */
  String name();

  /**
   * Returns the names of all options that {@link #create} reads. Options that no provider lists are
   * rejected as unknown.
   */
  default Set<String> options() {
    return Set.of();
  }

  /**
   * Creates a strategy.
   *
   * @param options by their names on the command line without leading dashes, such as {@code
   *     gossip-port}. Absent options have their default; ignore options of other strategies
   * @throws IllegalArgumentException if a value is not usable; the message is one line with the
   *     option, its value and the accepted values
   */
  DiscoveryStrategy create(Map<String, String> options);
}
