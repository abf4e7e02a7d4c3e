package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.AdaptiveByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketBuffersTest {
  private static final int LARGEST_SMALL_BYTES = 8_192;

  @ParameterizedTest
  @CsvSource({"0, 512", "512, 512", "513, 2048", "2049, 8192", "8192, 8192", "8193, 8193"})
  void onlySmallBuffersAreRoundedUp(int requested, int capacity) {
    ByteBuf buffer = SocketBuffers.INSTANCE.ioBuffer(requested);

    assertTrue(buffer.isDirect());
    assertEquals(capacity, buffer.capacity());
    buffer.release();
  }

  @Test
  void roundingStopsAtTheMaximumCapacity() {
    ByteBuf buffer = SocketBuffers.INSTANCE.ioBuffer(10, 100);

    assertEquals(100, buffer.capacity());
    buffer.release();
  }

  @Test
  void smallBuffersOfAllSizesReserveLessThanHalfOfTheMemory() {
    AdaptiveByteBufAllocator plain = new AdaptiveByteBufAllocator();
    AdaptiveByteBufAllocator rounded = new AdaptiveByteBufAllocator();

    useAllSmallSizes(plain);
    useAllSmallSizes(new SocketBuffers(rounded));

    assertTrue(
        rounded.usedDirectMemory() < plain.usedDirectMemory() / 2,
        rounded.usedDirectMemory() + " bytes instead of " + plain.usedDirectMemory());
  }

  private static void useAllSmallSizes(ByteBufAllocator allocator) {
    for (int bytes = 1; bytes <= LARGEST_SMALL_BYTES; bytes++) {
      allocator.ioBuffer(bytes).release();
    }
  }
}
