package dev.starling.erldist.connection.peer;

import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.internal.PatientTimeout;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The time in which a connection has no socket. It dials the peer until the connection resumes, and
 * ends the connection if the peer refuses, or if that takes too long.
 */
final class Interruption {
  /** Limits the rate of dials that fail at once, and of sockets that do. */
  static final long PAUSE_NANOS = 500_000_000;

  /** A proxy in front of a dead process closes each socket, and a faulty path only some. */
  private static final int HANDSHAKES_OF_A_REFUSAL = 3;

  private final TcpConnection connection;
  private final TcpConnection.Table table;
  private final EventLoop loop;
  private final CloseReason cause;
  private final Future<?> deadline;
  private int brokenHandshakes;
  private long pauseNanos;
  private boolean awaitsOwner;

  /**
   * @param cause how the socket has ended
   * @param limit how long the connection waits for another
   */
  Interruption(
      TcpConnection connection,
      TcpConnection.Table table,
      EventLoop loop,
      CloseReason cause,
      Duration limit) {
    this.connection = connection;
    this.table = table;
    this.loop = loop;
    this.cause = cause;
    this.deadline =
        PatientTimeout.start(loop, limit, () -> connection.end(CloseReason.UNREACHABLE));
  }

  void dialAfter(long nanos) {
    pauseNanos = nanos;
    var unused = loop.schedule(this::dial, nanos, TimeUnit.NANOSECONDS);
  }

  /** Ends the connection early, unless a handshake is then under way. */
  void expectHandshakeWithin(Duration time) {
    endUnless(
        table::hasHandshakeWith,
        time,
        cause == CloseReason.REMOTE_CLOSED ? cause : CloseReason.UNREACHABLE);
  }

  /** Ends the connection early, unless a socket is open that long after the first dial is due. */
  void expectSocketWithin(Duration time) {
    endUnless(table::mayHaveSocketTo, time.plusNanos(pauseNanos), cause);
  }

  private void endUnless(Predicate<String> isHopeful, Duration time, CloseReason reason) {
    Runnable check =
        () -> {
          if (!isHopeful.test(connection.peer().node())) {
            connection.end(reason);
          }
        };
    Future<?> timer = PatientTimeout.start(loop, time, check);
    deadline.addListener(over -> timer.cancel(false));
  }

  /** The connection has resumed or ended. */
  void finish() {
    deadline.cancel(false);
  }

  /** Makes the attempt that has waited for the owner, if there is one. */
  void retry() {
    if (awaitsOwner) {
      awaitsOwner = false;
      dial();
    }
  }

  private void dial() {
    if (!deadline.isDone() && connection.mayDial()) {
      table.dialBeside(connection).whenComplete((resumed, error) -> dialed(error));
    }
  }

  private void dialed(@Nullable Throwable error) {
    if (error == null || deadline.isDone()) {
      return;
    }
    Throwable failure = error.getCause();
    if (mayBeAnotherReset(failure) && ++brokenHandshakes < HANDSHAKES_OF_A_REFUSAL) {
      dialAfter((brokenHandshakes - 1) * PAUSE_NANOS);
    } else if (isRefusal(failure) && !table.hasHandshakeWith(connection.peer().node())) {
      // With a handshake, a peer behind NAT may be about to resume, although its address refuses.
      connection.end(cause);
    } else {
      awaitsOwner = true;
      if (!connection.askForRetry()) {
        awaitsOwner = false;
        dialAfter(PAUSE_NANOS);
      }
    }
  }

  private static boolean mayBeAnotherReset(@Nullable Throwable error) {
    return error instanceof ConnectException failed
        && switch (failed.failure()) {
          case CLOSED, COOKIE_REJECTED -> true;
          default -> failed.failure().isOfTls() && isRefusal(error);
        };
  }

  private static boolean isRefusal(@Nullable Throwable error) {
    return error instanceof ConnectException failed
        && switch (failed.failure()) {
          case TIMEOUT, STALLED, TLS_STALLED, UNREACHABLE, ALREADY_CONNECTED -> false;
          default -> true;
        };
  }
}
