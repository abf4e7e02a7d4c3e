package dev.starling.testkit.world;

import org.jspecify.annotations.Nullable;

/** An attempt of one process to connect to a node. */
final class VirtualDial {
  final SimulatedProcess dialer;
  final String target;
  final String targetHost;
  final long startedNanos;

  /** Whether the dialer knows the result. */
  boolean settled;

  /** The connection that the other side has accepted; null if it has not. */
  @Nullable VirtualConnection accepted;

  VirtualDial(SimulatedProcess dialer, String target, long startedNanos) {
    this.dialer = dialer;
    this.target = target;
    this.targetHost = dialer.world().resolve(dialer.host, target);
    this.startedNanos = startedNanos;
  }
}
