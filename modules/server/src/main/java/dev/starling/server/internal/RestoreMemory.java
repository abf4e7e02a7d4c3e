package dev.starling.server.internal;

import dev.starling.core.api.OverlayException;
import dev.starling.core.config.OverlayMemory;
import dev.starling.crdt.CausalStore;
import dev.starling.swarm.Swarm;

/**
 * Bounds what a restore holds until its backup is known to be whole. The bound is the same as for
 * changes that arrive from other nodes.
 */
public final class RestoreMemory {
  private final long limitBytes;
  private long bytes;

  public RestoreMemory(Swarm swarm) {
    this.limitBytes = swarm.gauges().getOrDefault("store_limit_bytes", Long.MAX_VALUE / 2);
  }

  /**
   * Counts more bytes that are held beside the store.
   *
   * @throws OverlayException if they do not fit
   */
  public void reserve(long more, CausalStore<?, ?> store) {
    bytes += more;
    if (bytes + store.heapBytes() > 2 * limitBytes) {
      throw new OverlayException(
          OverlayException.Reason.FULL,
          "the backup does not fit into the memory of this node: "
              + OverlayMemory.of(limitBytes).describe(store.heapBytes())
              + "; nothing was restored. Start the nodes with more store-memory");
    }
  }
}
