package dev.starling.erldist.connection;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * Allocates socket buffers, and rounds each small one up to one of three sizes. Thread-safe.
 *
 * <p>Netty's pool has 16 size classes, and reserves at least 128 kB for each class that an event
 * loop uses. With fewer sizes, a node reserves less memory.
 */
final class SocketBuffers extends AbstractByteBufAllocator {
  static final SocketBuffers INSTANCE = new SocketBuffers(ByteBufAllocator.DEFAULT);

  private static final int[] SIZES = {512, 2_048, 8_192};

  private final ByteBufAllocator pool;

  SocketBuffers(ByteBufAllocator pool) {
    super(/* preferDirect= */ true);
    this.pool = pool;
  }

  @Override
  protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
    return pool.directBuffer(Math.min(roundUp(initialCapacity), maxCapacity), maxCapacity);
  }

  private static int roundUp(int bytes) {
    for (int size : SIZES) {
      if (bytes <= size) {
        return size;
      }
    }
    return bytes;
  }

  @Override
  protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
    return pool.heapBuffer(initialCapacity, maxCapacity);
  }

  @Override
  public boolean isDirectBufferPooled() {
    return pool.isDirectBufferPooled();
  }
}
