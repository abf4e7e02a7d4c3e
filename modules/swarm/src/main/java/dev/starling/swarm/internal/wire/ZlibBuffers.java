package dev.starling.swarm.internal.wire;

import java.nio.ByteBuffer;

/**
 * The input and output of zlib for one piece, outside the heap. While zlib works on an array, the
 * JVM cannot collect garbage. If a busy machine interrupts it there, other threads get an {@link
 * OutOfMemoryError} although the heap has room.
 */
record ZlibBuffers(ByteBuffer input, ByteBuffer output) {
  private static final int BYTES = BundleWriter.MAX_BUNDLE_BYTES;

  private static final ThreadLocal<ZlibBuffers> OF_THREAD =
      ThreadLocal.withInitial(() ->
          new ZlibBuffers(ByteBuffer.allocateDirect(BYTES), ByteBuffer.allocateDirect(BYTES)));

  /** Returns empty buffers, which the next call on this thread uses again. */
  static ZlibBuffers get() {
    ZlibBuffers buffers = OF_THREAD.get();
    buffers.input.clear();
    buffers.output.clear();
    return buffers;
  }
}
