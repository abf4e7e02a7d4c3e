package dev.starling.swarm.internal.security;

import dev.starling.core.port.LeafRoom;
import dev.starling.core.port.SwarmSize;
import dev.starling.erldist.input.TypedValues;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How many leaves the heap and the files of this process allow. The estimates are cautious, so they
 * apply only beyond {@link SwarmSize#ORDINARY} leaves. Not thread-safe.
 */
public final class FleetRoom implements LeafRoom {
  /** Three quarters of the heap are for buffers and shared data, which are rarely full together. */
  private static final int HEAP_FOR_CONNECTED = 80 << 10;

  private static final int HEAP_FOR_LISTED = 16 << 10;
  private static final int HEAP_FOR_SPARED_HANDSHAKE = 2 << 20;
  private static final int MAX_SPARED_HANDSHAKES = 512;

  /** For handshakes, refused leaves, other nodes, clients of the HTTP API, and the program. */
  private static final int AMPLE_FILES = 2_048;

  /** The further places for handshakes leave so many files to the disk. */
  private static final int LAST_FILES = 20;

  private final long heapBytes;
  private final LongSupplier freeFiles;
  private long files = -1;

  FleetRoom(long heapBytes, LongSupplier freeFiles) {
    this.heapBytes = heapBytes;
    this.freeFiles = freeFiles;
  }

  public static FleetRoom ofProcess() {
    return new FleetRoom(Runtime.getRuntime().maxMemory(), OpenFiles::leftForSockets);
  }

  /** Returns how many leaves may be members, including those of other bases. */
  public int maxListed() {
    return (int)
        Math.max(SwarmSize.ORDINARY, Math.min(SwarmSize.LEAVES, heapBytes / HEAP_FOR_LISTED));
  }

  @Override
  public @Nullable String lack(int connectedLeaves) {
    if (connectedLeaves < SwarmSize.ORDINARY) {
      return null;
    } else if (connectedLeaves >= files() - AMPLE_FILES) {
      return "its limit of open files allows "
          + connectedLeaves
          + " leaves; raise that limit of the base (ulimit -n, LimitNOFILE)";
    }
    return connectedLeaves >= heapBytes / HEAP_FOR_CONNECTED
        ? "its heap allows "
            + connectedLeaves
            + " leaves; give the base "
            + TypedValues.sizeText(HEAP_FOR_CONNECTED)
            + " for each (-Xmx)"
        : null;
  }

  int sparedHandshakes() {
    return (int) Math.min(MAX_SPARED_HANDSHAKES, heapBytes / HEAP_FOR_SPARED_HANDSHAKE);
  }

  int maxSockets() {
    return (int) (files() - LAST_FILES);
  }

  /** Asked only when it first matters, so that the files of the start are open. */
  private long files() {
    if (files < 0) {
      files = Math.max(0, Math.min(Integer.MAX_VALUE, freeFiles.getAsLong()));
    }
    return files;
  }
}
