package dev.starling.discovery.epmd;

import dev.starling.discovery.Poller;
import dev.starling.discovery.internal.Options;
import dev.starling.erldist.connection.NodeName;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.net.InetAddress;
import java.time.Duration;

/**
 * Finds the nodes that are registered with the EPMD of this host. Their names are completed with
 * the host part of this node's name, because EPMD does not store it. Immutable; can be started any
 * number of times.
 */
public final class LocalEpmd implements DiscoveryStrategy {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Duration pollInterval;

  private LocalEpmd(Duration pollInterval) {
    this.pollInterval = pollInterval;
  }

  /** Queries EPMD every 5 s. */
  public static LocalEpmd defaults() {
    return every(Poller.Timing.DEFAULT_INTERVAL);
  }

  /**
   * Queries EPMD at this interval.
   *
   * @param pollInterval from 100 ms to 24 h
   * @throws IllegalArgumentException if the interval is outside that range
   */
  public static LocalEpmd every(Duration pollInterval) {
    return new LocalEpmd(Poller.requireValidInterval(pollInterval));
  }

  Duration pollInterval() {
    return pollInterval;
  }

  @Override
  public String name() {
    return Options.LOCAL_EPMD;
  }

  @Override
  public Running start(DiscoveryContext context) {
    LocalNames names =
        new LocalNames(
            InetAddress.getLoopbackAddress(),
            context.epmdPort(),
            NodeName.parse(context.localNode()),
            TIMEOUT);
    return Poller.start(
        Options.LOCAL_EPMD, Poller.Timing.of(pollInterval, TIMEOUT), context, names);
  }
}
