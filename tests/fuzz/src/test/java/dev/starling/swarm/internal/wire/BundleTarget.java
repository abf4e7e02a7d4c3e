package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.Lane;
import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.fuzz.Target;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.DataFormatException;

/** A bundle of messages. Reading keeps the limit of a message, and returns all its memory. */
public final class BundleTarget implements Target {
  private static final int MAX_MESSAGE_BYTES = 20_000;

  /** Deflate turns one byte into at most this many. */
  private static final int MAX_RATIO = 1_032;

  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> messages = new MessageTarget().seeds();
    List<byte[]> bundles = new ArrayList<>();
    for (boolean compressing : new boolean[] {false, true}) {
      BundleWriter writer = new BundleWriter(bundles::add, false, new Compressors(0));
      writer.setCompressing(compressing);
      writer.write(Lane.STATE, Unpooled.wrappedBuffer(messages.get(0)), 10);
      writer.write(Lane.SIGNAL, Unpooled.wrappedBuffer(messages.get(1)), Integer.MAX_VALUE);
      writer.resume(Lane.STATE, Integer.MAX_VALUE);
      writer.flush();
      writer.close();
    }
    return bundles;
  }

  @Override
  public boolean check(byte[] input) {
    MemoryBudget memory = new MemoryBudget(2 * MAX_MESSAGE_BYTES);
    BundleReader reader = new BundleReader(MAX_MESSAGE_BYTES, memory);
    boolean accepted = true;
    try {
      reader.read(
          input,
          new BundleReader.Messages() {
            @Override
            public void received(Lane lane, ByteBuf message) {
              assertTrue(message.readableBytes() <= Math.max(MAX_MESSAGE_BYTES, input.length));
            }

            @Override
            public void lost(Lane lane) {}
          });
    } catch (DataFormatException e) {
      accepted = false;
    }
    reader.close();
    assertEquals(0, memory.usedBytes());
    return accepted;
  }

  @Override
  public long maxAllocatedBytes(int length) {
    return 100_000 + 4L * MAX_RATIO * length;
  }
}
