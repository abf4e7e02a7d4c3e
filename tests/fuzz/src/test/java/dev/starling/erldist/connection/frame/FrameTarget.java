package dev.starling.erldist.connection.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.codec.TermTarget;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.fuzz.Target;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The frames of a connection. The result does not depend on the pieces in which they arrive, the
 * messages survive a round trip, and all memory is released.
 */
public final class FrameTarget implements Target {
  private static final int MAX_MESSAGE_BYTES = 1_024;
  private static final int MAX_MEMORY_BYTES = 16_384;

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false, true);

  private record Message(TupleTerm control, @Nullable Term payload) {}

  /** What a reader has reported. The problems are lost messages and the final error. */
  private record Result(List<Message> messages, List<String> problems) implements FrameParser.Sink {
    @Override
    public void message(TupleTerm control, @Nullable Term payload) {
      messages.add(new Message(control, payload));
    }

    @Override
    public void lost(@Nullable TupleTerm control, String why) {
      problems.add(control + ": " + why);
    }
  }

  @Override
  public List<byte[]> seeds() {
    TupleTerm control = TupleTerm.of(IntegerTerm.of(2), new Pid(Atom.of("a@h"), 1, 0, 7));
    Message message = new Message(control, TupleTerm.of(Atom.OK, IntegerTerm.of(1_000)));
    List<Message> messages = List.of(message, message, new Message(control, null), message);
    byte[] whole = TermTarget.encode(control);
    // Two interleaved messages.
    ByteBuf fragments = Unpooled.buffer();
    for (int left = 3; left > 0; left--) {
      for (int sequence = 1; sequence <= 2; sequence++) {
        int start = fragments.writerIndex();
        fragments.writeInt(0);
        if (left == 3) {
          DistHeader.writeFirst(fragments, sequence, left);
          fragments.writeBytes(whole);
        } else {
          DistHeader.writeNext(fragments, sequence, left);
          fragments.writeBytes(whole, left == 2 ? 0 : 5, left == 2 ? 5 : whole.length - 5);
        }
        fragments.setInt(start, fragments.writerIndex() - start - FrameParser.LENGTH_BYTES);
      }
    }
    return List.of(write(messages, false), write(messages, true), ByteBufUtil.getBytes(fragments));
  }

  @Override
  public boolean check(byte[] input) {
    Result result = read(input, input.length, MAX_MESSAGE_BYTES);
    assertEquals(result, read(input, 1 + input.length % 23, MAX_MESSAGE_BYTES));
    byte[] written = write(result.messages(), input.length % 2 == 0);
    assertEquals(
        new Result(result.messages(), List.of()), read(written, written.length, Integer.MAX_VALUE));
    return !result.messages().isEmpty();
  }

  private byte[] write(List<Message> messages, boolean withHeader) {
    FrameWriter writer = new FrameWriter(channel, withHeader, Integer.MAX_VALUE);
    ByteBuf out = Unpooled.buffer();
    messages.forEach(message -> writer.encode(message.control(), message.payload(), out));
    return ByteBufUtil.getBytes(out);
  }

  private Result read(byte[] stream, int pieceBytes, int maxFrameBytes) {
    Result result = new Result(new ArrayList<>(), new ArrayList<>());
    MemoryBudget memory = new MemoryBudget(Math.max(MAX_MEMORY_BYTES, maxFrameBytes));
    long usedBefore = allocator.metric().usedHeapMemory();
    FrameReader reader =
        new FrameReader(
            new FrameParser(maxFrameBytes, memory),
            new FragmentAssembler(MAX_MESSAGE_BYTES, MAX_MESSAGE_BYTES, memory, allocator),
            result,
            allocator,
            null);
    try {
      for (int from = 0; from < stream.length; from += pieceBytes) {
        reader.read(
            Unpooled.wrappedBuffer(stream, from, Math.min(pieceBytes, stream.length - from)));
      }
      for (int i = 0; i <= FragmentAssembler.MAX_IDLE_TICKS; i++) {
        reader.tick();
      }
      assertEquals(0, memory.usedBytes(), "memory of idle messages");
    } catch (FrameException e) {
      result.problems().add(e.getMessage());
    } finally {
      reader.release();
    }
    assertEquals(0, memory.usedBytes(), "reserved memory");
    assertEquals(usedBefore, allocator.metric().usedHeapMemory(), "buffers");
    return result;
  }

  @Override
  public long maxAllocatedBytes(int length) {
    return 200_000 + 2_000L * length;
  }
}
