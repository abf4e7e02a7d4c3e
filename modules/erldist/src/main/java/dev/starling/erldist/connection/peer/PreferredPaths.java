package dev.starling.erldist.connection.peer;

import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.connection.socket.Sockets;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Brings a connection back to an address that its owner prefers to the present one. It probes only
 * addresses at which the same process has answered, with sockets that carry no data. Used on the
 * event loop.
 */
final class PreferredPaths {
  /** Lets TCP send its opening packet only two or three times. */
  private static final int PROBE_MILLIS = 2_500;

  private static final long LONGEST_PAUSE_STEPS = 30;
  private static final long FAILED = -1;

  /** So many probes of the present path precede a move, since one may meet a queue. */
  private static final int COMPARISONS = 3;

  private final TcpConnection connection;
  private final TcpConnection.Table table;
  private final EventLoop loop;
  private final List<String> order;
  private final long stepNanos;
  private final Map<String, Watch> watches = new HashMap<>();

  PreferredPaths(
      TcpConnection connection,
      TcpConnection.Table table,
      EventLoop loop,
      List<String> order,
      Duration step) {
    this.connection = connection;
    this.table = table;
    this.loop = loop;
    this.order = order;
    this.stepNanos = step.toNanos();
  }

  /** The connection has a further address, or uses another one. */
  void review() {
    for (String address : connection.destinations()) {
      if (isBetter(address)) {
        watches.computeIfAbsent(address, Watch::new).start();
      }
    }
  }

  private boolean isBetter(String address) {
    int rank = order.indexOf(address);
    return !connection.hasEnded()
        && rank >= 0
        && rank < order.indexOf(connection.destinations().get(0));
  }

  /** Tells how many nanoseconds a socket takes to open, or {@link #FAILED}. */
  private void time(SocketAddress target, LongConsumer result) {
    long startNanos = System.nanoTime();
    ChannelFuture opening =
        SocketTransport.client(loop)
            .disableResolver()
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, PROBE_MILLIS)
            .handler(new ChannelInboundHandlerAdapter())
            .connect(target);
    opening.addListener(done -> {
      long tookNanos = System.nanoTime() - startNanos;
      if (done.isSuccess()) {
        Sockets.close(opening.channel());
      }
      result.accept(done.isSuccess() ? tookNanos : FAILED);
    });
  }

  /** Has one timer, probe or dial under way while it runs. */
  private final class Watch {
    private final String address;
    private final PathTrial trial = new PathTrial();
    private boolean runs;

    Watch(String address) {
      this.address = address;
    }

    void start() {
      if (!runs) {
        trial.handleLeft(System.nanoTime());
        pause();
      }
    }

    private void pause() {
      runs = isBetter(address);
      if (runs) {
        var unused =
            loop.schedule(this::lookUp, trial.pauseSteps() * stepNanos, TimeUnit.NANOSECONDS);
      }
    }

    private void lookUp() {
      runs = isBetter(address);
      if (runs) {
        table
            .addresses()
            .lookUp(address, false)
            .whenCompleteAsync((found, error) -> probe(error == null ? found : List.of()), loop);
      }
    }

    private void probe(List<InetSocketAddress> found) {
      if (found.isEmpty()) {
        missed();
        return;
      }
      time(
          found.get(0),
          tookNanos -> {
            if (tookNanos == FAILED || !trial.handleOpened(System.nanoTime(), tookNanos)) {
              missed();
            } else if (trial.isSteady()) {
              compare(COMPARISONS);
            } else {
              pause();
            }
          });
    }

    private void compare(int probesLeft) {
      if (!isBetter(address)) {
        pause();
        return;
      }
      SocketAddress present =
          connection.isInterrupted() ? null : connection.channel().remoteAddress();
      if (present == null || probesLeft == 0 || !trial.isMuchSlowerThan(0)) {
        move();
        return;
      }
      time(
          present,
          tookNanos -> {
            if (tookNanos != FAILED && trial.isMuchSlowerThan(tookNanos)) {
              trial.handleNotResumed();
              pause();
            } else {
              compare(probesLeft - 1);
            }
          });
    }

    private void missed() {
      // An owner that allows a long silence pays for its bytes.
      long ofOwner = connection.allowedSilenceNanos() / 4 / stepNanos;
      trial.handleMissed(System.nanoTime(), Math.max(LONGEST_PAUSE_STEPS, ofOwner));
      pause();
    }

    private void move() {
      table
          .move(connection, address)
          .whenComplete((moved, error) -> {
            if (isBetter(address)) {
              trial.handleNotResumed();
            } else {
              trial.handleReturned();
            }
            pause();
          });
    }
  }
}
