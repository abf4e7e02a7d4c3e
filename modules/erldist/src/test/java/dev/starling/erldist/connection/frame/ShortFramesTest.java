package dev.starling.erldist.connection.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShortFramesTest {
  private static final Pid SENDER = new Pid(Atom.of("a@h"), 5, 0, 77);
  private static final Term BYTES = BinaryTerm.utf8("abc");

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final FrameWriter writer = new FrameWriter(channel, false, 1 << 20);
  private final List<Term> received = new ArrayList<>();
  private final FrameReader reader =
      new FrameReader(
          new FrameParser(1 << 20, new MemoryBudget(1 << 20)),
          null,
          new RecordingSink(received),
          ByteBufAllocator.DEFAULT,
          null);

  /** Returns how many bytes the message took. */
  private long carry(Pid from, String to, Term payload) throws FrameException {
    TupleTerm control = TupleTerm.of(IntegerTerm.of(6), from, Atom.EMPTY, Atom.of(to));
    long before = writer.streamBytes();
    writer.message(control, payload);
    writer.flush();
    received.clear();
    ByteBuf bytes = channel.readOutbound();
    while (bytes.isReadable()) {
      reader.read(bytes.readSlice(1));
    }
    bytes.release();
    assertEquals(List.of(control, payload), received);
    return writer.streamBytes() - before;
  }

  @Test
  void onlyTheBinariesOfOneSenderLeaveOutTheirControlMessage() throws FrameException {
    assertEquals(carry(SENDER, "x", BYTES), carry(SENDER, "x", BYTES));
    writer.shortenBinaries(SENDER);
    for (String to : List.of("x", "y", "x")) {
      assertTrue(carry(SENDER, to, BYTES) > 8);
      carry(new Pid(Atom.of("a@h"), 6, 0, 77), to, BYTES);
      carry(SENDER, to, Atom.OK);
      assertEquals(8, carry(SENDER, to, BYTES));
      assertEquals(5, carry(SENDER, to, BinaryTerm.EMPTY));
    }
    carry(SENDER, "x", BinaryTerm.of(new byte[FrameParser.MAX_SHORT_BYTES]));
    carry(SENDER, "x", BinaryTerm.of(new byte[FrameParser.MAX_SHORT_BYTES + 1]));
  }

  @Test
  void aShortFrameNeedsAControlMessage() {
    assertRefused(1);
  }

  @Test
  void aShortFrameHasALimit() throws FrameException {
    writer.shortenBinaries(SENDER);
    carry(SENDER, "x", BYTES);
    assertRefused(FrameParser.MAX_SHORT_BYTES + 1);
  }

  private void assertRefused(int bytes) {
    ByteBuf frame = Unpooled.buffer().writeInt(1 + bytes).writeByte('B').writeZero(bytes);
    assertThrows(FrameException.class, () -> reader.read(frame));
  }
}
