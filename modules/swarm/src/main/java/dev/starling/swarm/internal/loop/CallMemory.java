package dev.starling.swarm.internal.loop;

import dev.starling.core.api.LockException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits what the unfinished atomic calls of a node hold. A call enters on its caller's thread,
 * because a loop of calls is faster than the event loop. Thread-safe.
 */
public final class CallMemory {
  /** What a call takes besides its values. */
  public static final long CALL_BYTES = 1 << 10;

  /** More calls would only wait longer. */
  private static final long MOST_BYTES = 32 << 20;

  private final long maxBytes;
  private final long maxKeyBytes;

  /** The results of accepted calls have further room, so that a flood does not fail them. */
  private final long maxWithResultsBytes;

  private final Map<Object, Long> byKey = new HashMap<>();
  private long bytes;

  /** Creates the limits for a process with such a heap. */
  public CallMemory(long heapBytes) {
    this.maxBytes = Math.min(MOST_BYTES, heapBytes / 8);
    this.maxKeyBytes = maxBytes / 8;
    this.maxWithResultsBytes = heapBytes / 4;
  }

  /**
   * Admits a call.
   *
   * @throws LockException with the reason {@code FULL} if its key or the node has no room
   */
  public synchronized Share admit(Object key, long argumentBytes) {
    long more = CALL_BYTES + argumentBytes;
    long ofKey = checkRoom(key, more);
    if (bytes > 0 && bytes + more > maxBytes) {
      throw full("the atomic calls of this node", maxBytes);
    }
    byKey.put(key, ofKey + more);
    bytes += more;
    return new Share(key, more, ofKey == 0);
  }

  /** Returns what the calls of a key take so far. */
  private long checkRoom(Object key, long more) {
    long ofKey = byKey.getOrDefault(key, 0L);
    if (ofKey > 0 && ofKey + more > maxKeyBytes) {
      throw full("the calls of this node for that key", maxKeyBytes);
    }
    return ofKey;
  }

  private static LockException full(String what, long limitBytes) {
    return new LockException(
        LockException.Reason.FULL,
        what + " take " + (limitBytes >> 10) + " KiB, the maximum; try again later");
  }

  /** What one call holds. */
  public final class Share {
    private List<?> keys;
    private final long admittedBytes;
    private final boolean first;

    /** 0 once it is released. */
    private long heldBytes;

    private Share(Object key, long admittedBytes, boolean first) {
      this.keys = List.of(key);
      this.admittedBytes = admittedBytes;
      this.first = first;
      this.heldBytes = admittedBytes;
    }

    /** Returns whether no other call of its key was unfinished when this one came. */
    public boolean isFirst() {
      return first;
    }

    /**
     * Makes room for what the call has decided, which usually contains its arguments.
     *
     * @throws LockException with the reason {@code FULL} if there is none
     */
    public void holdResult(long resultBytes) {
      synchronized (CallMemory.this) {
        long more = CALL_BYTES + resultBytes - heldBytes;
        if (heldBytes == 0 || more <= 0) {
          return;
        } else if (bytes + more > maxWithResultsBytes) {
          throw full("the atomic calls of this node and their results", maxWithResultsBytes);
        }
        bytes += more;
        heldBytes += more;
      }
    }

    /**
     * Counts a transaction for the keys that its last run writes, in place of the former ones.
     *
     * @throws LockException with the reason {@code FULL} if one of them has no room
     */
    public void countFor(List<?> written) {
      synchronized (CallMemory.this) {
        if (heldBytes > 0) {
          leaveKeys();
          written.forEach(key -> checkRoom(key, admittedBytes));
          written.forEach(key -> byKey.merge(key, admittedBytes, Long::sum));
          keys = written;
        }
      }
    }

    private void leaveKeys() {
      for (Object key : keys) {
        byKey.computeIfPresent(key, (_, had) -> had == admittedBytes ? null : had - admittedBytes);
      }
      keys = List.of();
    }

    /** Gives all back. May be repeated. */
    public void release() {
      synchronized (CallMemory.this) {
        if (heldBytes > 0) {
          leaveKeys();
          bytes -= heldBytes;
          heldBytes = 0;
        }
      }
    }
  }
}
