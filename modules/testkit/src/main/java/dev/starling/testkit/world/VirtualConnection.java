package dev.starling.testkit.world;

/**
 * A TCP connection between two processes: two streams that keep the order of frames. Each end has
 * its own state, open or closed.
 */
final class VirtualConnection {
  final SimulatedProcess dialer;
  final SimulatedProcess acceptor;
  private final Wire.Lane toDialer;
  private final Wire.Lane toAcceptor;
  private boolean openAtDialer;
  private boolean openAtAcceptor;
  private boolean reset;

  VirtualConnection(
      SimulatedProcess dialer,
      SimulatedProcess acceptor,
      Wire.Lane toDialer,
      Wire.Lane toAcceptor) {
    this.dialer = dialer;
    this.acceptor = acceptor;
    this.toDialer = toDialer;
    this.toAcceptor = toAcceptor;
    toDialer.pairWith(toAcceptor);
    toDialer.onBytes = () -> bytesArrived(dialer);
    toAcceptor.onBytes = () -> bytesArrived(acceptor);
  }

  private void bytesArrived(SimulatedProcess end) {
    if (isOpenAt(end)) {
      to(end).lastReceivedNanos = end.world().nowNanos();
      end.bytesReceived(other(end).node);
    }
  }

  SimulatedProcess other(SimulatedProcess end) {
    return end == dialer ? acceptor : dialer;
  }

  /** Returns the stream on which {@code end} sends. */
  Wire.Lane from(SimulatedProcess end) {
    return end == dialer ? toAcceptor : toDialer;
  }

  /** Returns the stream on which {@code end} receives. */
  Wire.Lane to(SimulatedProcess end) {
    return from(other(end));
  }

  boolean isOpenAt(SimulatedProcess end) {
    return end == dialer ? openAtDialer : openAtAcceptor;
  }

  void setOpenAt(SimulatedProcess end, boolean open) {
    if (end == dialer) {
      openAtDialer = open;
    } else {
      openAtAcceptor = open;
    }
    if (!open) {
      from(end).close();
      if (to(end).isClosed()) {
        abort();
      }
    }
  }

  /** Returns whether data in transit is lost. */
  boolean isReset() {
    return reset;
  }

  void reset() {
    reset = true;
    abort();
  }

  private void abort() {
    toDialer.abort();
    toAcceptor.abort();
  }
}
