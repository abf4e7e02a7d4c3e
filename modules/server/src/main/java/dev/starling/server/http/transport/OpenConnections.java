package dev.starling.server.http.transport;

import dev.starling.erldist.internal.Eviction;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.server.http.transport.LimitCounters.Limit;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the number of connections. Anybody can open them without a token, and each takes memory
 * and a file descriptor. Used on the event loop.
 */
final class OpenConnections {
  static final int MAX = 512;

  private final LogLimiter log;
  private final LimitCounters limits;

  /** Oldest first. */
  private final Set<HttpConnection> open = new LinkedHashSet<>();

  OpenConnections(LogLimiter log, LimitCounters limits) {
    this.log = log;
    this.limits = limits;
  }

  /** The server ends. */
  void refuseUnfinishedRequests() {
    List.copyOf(open).forEach(HttpConnection::refuseUnfinishedRequest);
  }

  /**
   * Adds a new connection. Above the limit, closes the oldest idle one of the host that has the
   * most. There always is one, because far fewer requests are handled at once. The connections of
   * waiting calls do not count, since {@link RequestWorkers} limits those.
   */
  void add(HttpConnection connection) {
    open.add(connection);
    connection.whenClosed(() -> open.remove(connection));
    if (open.size() > MAX && open.stream().filter(it -> !it.hasCall()).count() > MAX) {
      Set<HttpConnection> idle = new LinkedHashSet<>(open);
      idle.removeIf(HttpConnection::isBusy);
      HttpConnection oldest = Eviction.oldestFromBusiestHost(idle, HttpConnection::host);
      if (oldest != null) {
        limits.increment(Limit.CONNECTIONS);
        log.log(
            Limit.CONNECTIONS,
            Level.WARNING,
            "closed an idle HTTP connection from "
                + oldest.host().getHostAddress()
                + ": at most "
                + MAX
                + " connections can be open");
        oldest.abort();
      }
    }
  }
}
