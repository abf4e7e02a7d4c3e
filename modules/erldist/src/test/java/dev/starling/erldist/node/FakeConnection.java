package dev.starling.erldist.node;

import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.EncodedTerm;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A connection to a scripted peer. Records the messages sent to it. */
final class FakeConnection implements Connection {
  /** The flags of OTP 25, with those that MANDATORY_25_DIGEST implies. */
  static final long OTP_25 = 0xd07df7fbdL;

  private final PeerInfo peer;
  private final List<Frame> frames = new ArrayList<>();
  final List<Runnable> largeMessageCallbacks = new ArrayList<>();
  boolean writable = true;
  boolean closed;

  /**
   * Refuses payloads whose Erlang syntax contains this text, as a real connection refuses payloads
   * that are too large.
   */
  @Nullable String refused;

  record Frame(TupleTerm control, @Nullable Term payload) {
    @Override
    public String toString() {
      return payload == null ? control.toString() : control + " " + payload;
    }
  }

  FakeConnection(String node, long flags, boolean visible) {
    this.peer =
        new PeerInfo(
            node,
            flags,
            3,
            visible,
            false,
            false,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
            Duration.ZERO);
  }

  @Override
  public PeerInfo peer() {
    return peer;
  }

  @Override
  public boolean send(TupleTerm control) {
    frames.add(new Frame(control, null));
    return !closed;
  }

  @Override
  public boolean send(TupleTerm control, Term payload) {
    if (refused != null && payload.toString().contains(refused)) {
      throw new IllegalArgumentException("frame too large");
    }
    frames.add(new Frame(control, payload));
    return !closed;
  }

  /**
   * Records a large message, which counts as queued until its callback in {@link
   * #largeMessageCallbacks} is run.
   */
  @Override
  public boolean send(TupleTerm control, EncodedTerm payload, Runnable onDequeued) {
    frames.add(new Frame(control, payload.term()));
    largeMessageCallbacks.add(onDequeued);
    return !closed;
  }

  @Override
  public boolean isWritable() {
    return writable;
  }

  @Override
  public long silentNanos() {
    return 0;
  }

  @Override
  public long pendingBytes() {
    return 0;
  }

  @Override
  public long committedBytes() {
    return 0;
  }

  @Override
  public boolean hasLargeMessageOf(Pid sender) {
    return false;
  }

  @Override
  public void close() {
    closed = true;
  }

  /** Returns the frames that were sent since the last call. */
  List<Frame> taken() {
    List<Frame> taken = List.copyOf(frames);
    frames.clear();
    return taken;
  }
}
