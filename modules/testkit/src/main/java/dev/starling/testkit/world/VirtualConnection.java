package dev.starling.testkit.world;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A connection between two processes: two streams that keep the order of frames. Each end has its
 * own state. It keeps the frames that have not arrived, and sends them again when it resumes on
 * another socket.
 */
final class VirtualConnection {
  private enum Phase {
    CLOSED,
    CARRIED,
    /** Open, but its socket is known to have failed. */
    INTERRUPTED
  }

  private record Frame(Runnable arrival, int bytes) {}

  private static final class End {
    final Queue<Frame> underWay = new ArrayDeque<>(2);
    Phase phase = Phase.CLOSED;
    VirtualSocket socket;
    long socketSinceNanos;
    long allowedSilenceNanos;

    /** When the process last handled a frame, or a part of one arrived. */
    long lastReceivedNanos;

    /** Bytes that were written after the socket had failed. */
    long strandedBytes;

    End(VirtualSocket socket) {
      this.socket = socket;
    }
  }

  final SimulatedProcess dialer;
  final SimulatedProcess acceptor;

  private final End ofDialer;
  private final End ofAcceptor;
  private boolean reset;

  /** The end that does not dial to resume it; null if both do. */
  @Nullable SimulatedProcess passiveEnd;

  VirtualConnection(SimulatedProcess dialer, SimulatedProcess acceptor, VirtualSocket socket) {
    this.dialer = dialer;
    this.acceptor = acceptor;
    this.ofDialer = new End(socket);
    this.ofAcceptor = new End(socket);
    listen(dialer);
    listen(acceptor);
  }

  private End at(SimulatedProcess end) {
    return end == dialer ? ofDialer : ofAcceptor;
  }

  private void listen(SimulatedProcess end) {
    at(end).socketSinceNanos = end.world().nowNanos();
    socketAt(end).from(other(end)).onBytes =
        () -> {
          if (isOpenAt(end)) {
            handleReceived(end);
            end.bytesReceived(other(end).node);
          }
        };
  }

  SimulatedProcess other(SimulatedProcess end) {
    return end == dialer ? acceptor : dialer;
  }

  VirtualSocket socketAt(SimulatedProcess end) {
    return at(end).socket;
  }

  /** Returns the stream on which {@code end} sends. */
  Wire.Lane from(SimulatedProcess end) {
    return socketAt(end).from(end);
  }

  /** Sends a frame with a payload of that size. It arrives once, and after all earlier ones. */
  void send(SimulatedProcess end, int bytes, Runnable arrival) {
    Frame frame = new Frame(arrival, bytes);
    at(end).underWay.add(frame);
    transmit(end, frame);
  }

  private void transmit(SimulatedProcess end, Frame frame) {
    End sender = at(end);
    VirtualSocket socket = sender.socket;
    if (socket.hasFailed()) {
      sender.strandedBytes += frame.bytes;
      return;
    }
    socket.send(end, frame.bytes, () -> sender.underWay.remove().arrival.run());
  }

  /** Returns the bytes that no kernel has accepted yet. */
  long pendingBytes(SimulatedProcess end) {
    return from(end).pendingBytes() + at(end).strandedBytes;
  }

  void handleReceived(SimulatedProcess end) {
    at(end).lastReceivedNanos = end.world().nowNanos();
  }

  long silentNanos(SimulatedProcess end) {
    return end.world().nowNanos() - at(end).lastReceivedNanos;
  }

  /** Returns whether a new socket would do better than the current one. */
  boolean isStalledAt(SimulatedProcess end, long quietNanos) {
    long ageNanos = end.world().nowNanos() - at(end).socketSinceNanos;
    return isInterruptedAt(end)
        || from(end).isStuck(silentNanos(end) < quietNanos)
        || Math.min(silentNanos(end), ageNanos) >= quietNanos;
  }

  /** Returns for how long an end can still resume; 0 or less if it cannot. */
  long untilTooLateNanos(SimulatedProcess end) {
    return reset || !isOpenAt(end)
        ? 0
        : Math.max(end.config().health().downAfter().toNanos(), at(end).allowedSilenceNanos)
            - silentNanos(end);
  }

  void allowSilence(SimulatedProcess end, long nanos) {
    at(end).allowedSilenceNanos = nanos;
  }

  boolean needsTicks(SimulatedProcess end) {
    return silentNanos(end) >= at(end).allowedSilenceNanos;
  }

  void interruptAt(SimulatedProcess end) {
    at(end).phase = Phase.INTERRUPTED;
  }

  boolean isInterruptedAt(SimulatedProcess end) {
    return at(end).phase == Phase.INTERRUPTED;
  }

  /** Gives up the socket of an open end, and sends what has not arrived on another. */
  void resumeAt(SimulatedProcess end, VirtualSocket next) {
    End resuming = at(end);
    resuming.socket.fail();
    resuming.socket = next;
    resuming.phase = Phase.CARRIED;
    resuming.strandedBytes = 0;
    listen(end);
    resuming.underWay.forEach(frame -> transmit(end, frame));
  }

  boolean isOpenAt(SimulatedProcess end) {
    return at(end).phase != Phase.CLOSED;
  }

  void setOpenAt(SimulatedProcess end, boolean open) {
    at(end).phase = open ? Phase.CARRIED : Phase.CLOSED;
    if (!open) {
      socketAt(end).closeAt(end);
    }
  }

  /** Returns whether data in transit is lost for good. */
  boolean isReset() {
    return reset;
  }

  void reset() {
    reset = true;
    ofDialer.socket.stopPackets();
    ofAcceptor.socket.stopPackets();
  }
}
