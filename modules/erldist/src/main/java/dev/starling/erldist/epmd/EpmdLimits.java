package dev.starling.erldist.epmd;

import java.time.Duration;

/**
 * The limits of an {@link EpmdServer}. At the limit, a registration is refused. A new connection
 * replaces the oldest one without a registration, from the host that has most of them; if there is
 * none, the new connection is closed.
 *
 * @param connections maximum number of sockets, including those with a registration
 * @param remoteConnections maximum number of sockets from other hosts, so that these cannot lock
 *     out the nodes of this host
 * @param registrations maximum number of registered nodes
 * @param requestTime timeout from accepting a connection until the response is sent
 */
record EpmdLimits(int connections, int remoteConnections, int registrations, Duration requestTime) {
  static final EpmdLimits DEFAULT = new EpmdLimits(1_024, 256, 512, Duration.ofSeconds(10));
}
