package dev.starling.swarm.internal.events;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.value.ValueMemory;
import dev.starling.erldist.endpoint.DistEndpointBuilder;
import dev.starling.erldist.node.NodeLimits;
import org.jspecify.annotations.Nullable;

/**
 * Divides the memory for queues and buffers into shares, which {@code docs/reference/limits.md}
 * lists.
 *
 * @param bytes the total
 */
public record BufferMemory(long bytes) {
  /** Estimated size of an event without its values. */
  private static final int EVENT_BYTES = 256;

  /**
   * A monitor or link takes about 300 bytes; leaves room for more than ten peers at their limit.
   */
  private static final int BYTES_PER_RELATION = 4_096;

  /** A running function call may occupy a thread. */
  private static final int BYTES_PER_CALL = 256 * 1_024;

  private static final int MIN_MESSAGE_BYTES = 1 << 21;
  private static final int MAX_MESSAGE_BYTES = 128 << 20;

  /** Uses half of the maximum heap size. */
  public static BufferMemory ofHeap() {
    return new BufferMemory(Runtime.getRuntime().maxMemory() / 2);
  }

  /** Returns one share, a twelfth of the total. */
  public long share() {
    return bytes / 12;
  }

  /** Returns the maximum size of a message of the distribution protocol, in both directions. */
  public int largestMessageBytes() {
    return (int) Math.max(MIN_MESSAGE_BYTES, Math.min(share(), MAX_MESSAGE_BYTES));
  }

  /** Returns what the compression of slow links may take outside the heap. */
  public long compressionBytes() {
    return 2 * share();
  }

  public void applyTo(DistEndpointBuilder connections) {
    int largest = largestMessageBytes();
    connections
        .maxConnections(SwarmSize.NODES)
        .maxFrameBytes(largest)
        .maxUnfinishedBytes(2L * largest)
        .maxPendingBytes(2 * largest)
        .maxTotalPendingBytes(4L * largest);
  }

  public NodeLimits nodeLimits() {
    NodeLimits most = NodeLimits.DEFAULTS;
    return new NodeLimits(
        most.maxProcesses(),
        most.maxRegistrations(),
        (int) Math.min(most.maxRelationsPerConnection(), bytes / BYTES_PER_RELATION),
        most.maxOutstandingCalls(),
        (int) Math.min(most.maxFunctionCalls(), bytes / BYTES_PER_CALL),
        most.maxLocalBacklog(),
        share());
  }

  public CommsConfig applyTo(CommsConfig comms) {
    return comms.withMemory(share(), share());
  }

  public OverlayConfig applyTo(OverlayConfig overlay) {
    return overlay.withRecords(overlay.maxRecords(), Math.min(overlay.maxRecordBytes(), share()));
  }

  /** Estimates the memory of an event. */
  public static long bytes(SwarmEvent event) {
    if (event instanceof SwarmEvent.MessageReceived message) {
      return EVENT_BYTES + ValueMemory.bytes(message.body());
    } else if (event instanceof SwarmEvent.OverlayChanged change) {
      return EVENT_BYTES + bytes(change.before()) + bytes(change.after());
    } else if (event instanceof SwarmEvent.SharedChanged change) {
      return EVENT_BYTES + bytes(change.before()) + bytes(change.after());
    }
    return EVENT_BYTES;
  }

  private static long bytes(@Nullable Value value) {
    return value == null ? 0 : ValueMemory.bytes(value);
  }
}
