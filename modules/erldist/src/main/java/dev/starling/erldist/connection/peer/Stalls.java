package dev.starling.erldist.connection.peer;

import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.connection.contract.ConnectFailure;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.LongSupplier;

/** Remembers to which nodes packets were lost, which changes how they are dialed. */
final class Stalls {
  private static final int MAX_NODES = 4_096;

  /**
   * The sizes of TCP segments that are tried in turn. The first fits the 1,280 bytes that IPv6
   * guarantees, the second leaves room for tunnels within these, and the last fits IPv4's 576.
   */
  private static final int[] SEGMENT_BYTES = {1_220, 1_024, 536};

  /** A stall does not prove its cause, so the smaller sizes are given up after this time. */
  private static final long STEP_NANOS = 600_000_000_000L;

  private final Set<String> outOfReach =
      Collections.newSetFromMap(new BoundedMap<>(MAX_NODES, true));
  private final Map<String, Step> narrow = new BoundedMap<>(MAX_NODES, true);
  private final LongSupplier nanoTime;

  private record Step(int segmentBytes, long sinceNanos) {}

  Stalls(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** A socket has stalled. The first step costs so little that it is taken whatever the cause. */
  void handleStalled(String node) {
    outOfReach.add(node);
    narrow.putIfAbsent(node, new Step(SEGMENT_BYTES[0], nanoTime.getAsLong()));
  }

  /**
   * Segments of this size seem not to pass. If there is no smaller one, the size was not the cause.
   */
  void handleTooLarge(String node, int segmentBytes) {
    int next =
        Arrays.stream(SEGMENT_BYTES)
            .filter(bytes -> bytes < segmentBytes)
            .findFirst()
            .orElse(SEGMENT_BYTES[0]);
    narrow.put(node, new Step(next, nanoTime.getAsLong()));
  }

  /** A handshake has stalled after its first packets. Only certificates fill a segment. */
  void handleHandshakeStalled(String node, boolean hasCertificates) {
    if (hasCertificates) {
      handleTooLarge(node, segmentBytes(node).orElse(Integer.MAX_VALUE));
    }
    handleStalled(node);
  }

  void handleDialFailed(String node, ConnectFailure failure) {
    if (failure.isTimeout()) {
      outOfReach.add(node);
    } else if (failure != ConnectFailure.LOCAL && failure != ConnectFailure.UNREACHABLE) {
      outOfReach.remove(node);
    }
  }

  void handleConnected(String node) {
    outOfReach.remove(node);
  }

  /** Returns whether nothing has come from the host of a node since it stopped answering. */
  boolean isOutOfReach(String node) {
    return outOfReach.contains(node);
  }

  /** Returns the largest segment for the next dial; empty if the path has never stalled. */
  OptionalInt segmentBytes(String node) {
    Step step = narrow.get(node);
    if (step == null) {
      return OptionalInt.empty();
    }
    boolean isRecent = nanoTime.getAsLong() - step.sinceNanos < STEP_NANOS;
    return OptionalInt.of(isRecent ? step.segmentBytes : SEGMENT_BYTES[0]);
  }
}
