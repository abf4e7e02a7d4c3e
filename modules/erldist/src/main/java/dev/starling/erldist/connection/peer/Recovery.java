package dev.starling.erldist.connection.peer;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.frame.Ledger;
import dev.starling.erldist.connection.frame.SentBytes;
import dev.starling.erldist.connection.handshake.Resumption;
import dev.starling.erldist.internal.LogLimiter;
import java.lang.System.Logger.Level;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides how the connections of an endpoint get through outages, and logs the results. */
final class Recovery {
  private enum LogKind {
    RESUMED
  }

  /** Several times what the kernels of both hosts buffer for one socket. */
  private static final long MAX_KEPT_BYTES = 64 << 20;

  /** A connection that ends so soon after it was found stalled has not recovered. */
  private static final Duration UNRECOVERED = Duration.ofSeconds(5);

  private final DistSettings settings;
  private final Stalls stalls;
  private final LogLimiter log;
  private final MemoryBudget keptOfAll;

  Recovery(DistSettings settings, Stalls stalls, LogLimiter log) {
    this.settings = settings;
    this.stalls = stalls;
    this.log = log;
    this.keptOfAll = new MemoryBudget(settings.maxTotalPendingBytes() / 2);
  }

  /** Returns the ledger of a new connection; null if it cannot resume. */
  @Nullable Ledger newLedger(Resumption handshake) {
    long maxBytes = Math.min(MAX_KEPT_BYTES, settings.maxPendingBytes());
    return handshake.isShared()
        ? new Ledger(handshake.id(), new SentBytes(maxBytes, keptOfAll))
        : null;
  }

  /**
   * Returns whether to dial beside a connection. If that would lose data, it is the last resort.
   */
  boolean needsNewSocket(TcpConnection connection, Duration quiet) {
    Carrier carrier = connection.carrier();
    if (!carrier.isStalled(quiet)) {
      return false;
    }
    String node = connection.peer().node();
    carrier.handleStalled();
    stalls.handleStalled(node);
    if (!connection.isResumable()) {
      return !carrier.awaitRecovery(quiet, settings.resumeWithin());
    }
    // A packet that is too large is sent again at once, and stops the new socket like the old one.
    if (!carrier.isAbandoned() && carrier.ageNanos() / 2 < quiet.toNanos()) {
      stalls.handleTooLarge(node, carrier.segmentBytes());
    }
    return true;
  }

  void handleResumed(TcpConnection connection) {
    String node = connection.peer().node();
    stalls.handleConnected(node);
    log.log(
        LogKind.RESUMED,
        Level.INFO,
        node + ": connection resumed on a new socket; nothing is lost");
  }

  void handleEnded(TcpConnection connection, CloseReason reason) {
    String node = connection.peer().node();
    Carrier carrier = connection.carrier();
    if (carrier.awaitedRecoveryWithin(UNRECOVERED)) {
      stalls.handleTooLarge(node, carrier.segmentBytes());
    }
    String why =
        switch (reason) {
          case REPLACED -> "a new one replaces it";
          case TICK_TIMEOUT -> "nothing has arrived for the tick time";
          case UNREACHABLE -> "the network has failed";
          case RESET -> "it was reset";
          case LOCAL -> carrier.hasFailed() ? "the peer does not answer" : null;
          case REMOTE_CLOSED -> carrier.isAbandoned() ? "it was closed and did not resume" : null;
          // These have their own lines.
          case PROTOCOL_ERROR, OVERFLOW -> null;
        };
    // A process that exits often resets its connections, and hidden tools do so all the time.
    boolean mayBeExit = reason == CloseReason.RESET || reason == CloseReason.REMOTE_CLOSED;
    boolean isAnnounced = connection.expectsClose() && (mayBeExit || carrier.isAbandoned());
    if (why != null && !isAnnounced && (connection.peer().visible() || !mayBeExit)) {
      log.log(
          reason,
          mayBeExit ? Level.INFO : Level.WARNING,
          node + ": connection lost, because " + why + "; messages under way may be lost");
    }
  }
}
