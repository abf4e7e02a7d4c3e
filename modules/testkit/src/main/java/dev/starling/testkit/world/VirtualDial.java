package dev.starling.testkit.world;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An attempt of one process to connect to a node. */
final class VirtualDial {
  final SimulatedProcess dialer;
  final String target;
  final String targetHost;
  final long startedNanos;

  /** Whether the target has stopped answering, so that its last address is tried at once. */
  final boolean wasOutOfReach;

  /** Whether the connector waits for the result. */
  boolean reportsFailure;

  /** Whether it was asked to replace a stalled connection. */
  boolean isRedial;

  /** Returns false once the connection that it is to replace works again. */
  BooleanSupplier isNeeded = () -> true;

  /** Whether its first packet was answered; always true on a wire without packets. */
  boolean answered;

  /** The streams of its first steps. */
  List<Wire.Lane> lanes = List.of();

  /** Whether the dialer knows the result. */
  boolean settled;

  /** Whether a connection has resumed on its socket. */
  boolean resumed;

  /** The connection that the other side has accepted; null if it has not. */
  @Nullable VirtualConnection accepted;

  VirtualDial(SimulatedProcess dialer, String target, long startedNanos) {
    this.dialer = dialer;
    this.target = target;
    this.targetHost = dialer.world().resolve(dialer.host, target);
    this.startedNanos = startedNanos;
    this.wasOutOfReach = dialer.outOfReach.contains(target);
  }

  /** Returns the round trips before the last one: for the port mapper, for TCP, and for names. */
  int firstRoundTrips() {
    return wasOutOfReach ? 2 : 4;
  }
}
