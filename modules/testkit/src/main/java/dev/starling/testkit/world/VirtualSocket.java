package dev.starling.testkit.world;

/** The two TCP streams that carry a {@link VirtualConnection} for some time. */
final class VirtualSocket {
  private final SimulatedProcess dialer;
  private final Wire.Lane toDialer;
  private final Wire.Lane toAcceptor;
  private boolean failed;

  VirtualSocket(SimulatedProcess dialer, Wire.Lane toDialer, Wire.Lane toAcceptor) {
    this.dialer = dialer;
    this.toDialer = toDialer;
    this.toAcceptor = toAcceptor;
    toDialer.pairWith(toAcceptor);
  }

  /** Returns the stream on which {@code end} sends. */
  Wire.Lane from(SimulatedProcess end) {
    return end == dialer ? toAcceptor : toDialer;
  }

  /** Sends a frame, which is lost if the socket fails before it arrives. */
  void send(SimulatedProcess end, int bytes, Runnable arrival) {
    Runnable unlessFailed =
        () -> {
          if (!failed) {
            arrival.run();
          }
        };
    from(end).send(unlessFailed, bytes);
  }

  void closeAt(SimulatedProcess end) {
    from(end).close();
    if (toDialer.isClosed() && toAcceptor.isClosed()) {
      stopPackets();
    }
  }

  void fail() {
    failed = true;
    stopPackets();
  }

  boolean hasFailed() {
    return failed;
  }

  void stopPackets() {
    toDialer.abort();
    toAcceptor.abort();
  }
}
