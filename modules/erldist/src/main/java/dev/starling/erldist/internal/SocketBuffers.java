package dev.starling.erldist.internal;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;

/**
 * The memory through which all nodes of this process use their sockets.
 *
 * <p>Freeing direct memory interrupts every thread of the JVM, so buffers must be used again.
 * Netty's default pool does not keep those above 16 KiB if the heap has 512 MB or less.
 */
public final class SocketBuffers {
  private static final int PAGE_BYTES = 8 << 10;

  /** The pool grows by 2 to the power of this in pages, which is 1 MiB. */
  private static final int CHUNK_ORDER = 7;

  /** Has no caches for threads, which would keep memory for each node. */
  public static final ByteBufAllocator POOL =
      new PooledByteBufAllocator(
          /* preferDirect= */ true,
          /* nHeapArena= */ 1,
          /* nDirectArena= */ 1,
          PAGE_BYTES,
          CHUNK_ORDER,
          /* smallCacheSize= */ 0,
          /* normalCacheSize= */ 0,
          /* useCacheForAllThreads= */ false);

  private SocketBuffers() {}
}
