package dev.starling.erldist.connection.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FrameWriterTest {
  private static final int MAX_FRAME_BYTES = 100_000;
  private static final TupleTerm CONTROL = TupleTerm.of(IntegerTerm.of(5), Atom.OK);

  /** Control message {@code {5, ok}} with the payload {@code hi}. */
  private static final String FRAME = "0000000f708368026105" + "77026f6b" + "8377026869";

  private static final String FRAME_WITHOUT_PAYLOAD = "0000000a708368026105" + "77026f6b";

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final FrameWriter writer = new FrameWriter(channel, false, MAX_FRAME_BYTES);

  @AfterEach
  void release() {
    writer.release();
    channel.finishAndReleaseAll();
  }

  @Test
  void framesOfOneTurnAreSentTogetherAtItsEnd() {
    writer.message(CONTROL, Atom.of("hi"));
    writer.tick();
    writer.message(CONTROL, null);
    assertNull(channel.readOutbound(), "nothing is sent during the turn");
    assertEquals(19 + 4 + 14, writer.pendingBytes());

    channel.runPendingTasks();
    assertEquals(FRAME + "00000000" + FRAME_WITHOUT_PAYLOAD, nextWrite());
    assertNull(channel.readOutbound(), "all frames are in one buffer");

    writer.message(CONTROL, null);
    channel.runPendingTasks();
    assertEquals(FRAME_WITHOUT_PAYLOAD, nextWrite());
  }

  @Test
  void distributionHeaderReplacesVersionBytes() {
    FrameWriter withHeader = new FrameWriter(channel, true, MAX_FRAME_BYTES);
    withHeader.message(CONTROL, Atom.of("hi"));
    withHeader.message(CONTROL, null);
    channel.runPendingTasks();
    assertEquals(
        "0000000f"
            + "834400"
            + "6802610577026f6b"
            + "77026869"
            + "0000000b"
            + "834400"
            + "6802610577026f6b",
        nextWrite());
  }

  /** Messages from one sender to one receiver repeat the same control message. */
  @Test
  void repeatedControlMessageHasTheSameBytes() {
    TupleTerm other = TupleTerm.of(IntegerTerm.of(6));
    for (TupleTerm control : List.of(CONTROL, CONTROL, CONTROL, other, CONTROL)) {
      writer.message(control, Atom.of("hi"));
      writer.message(control, null);
    }
    channel.runPendingTasks();
    String usual = FRAME + FRAME_WITHOUT_PAYLOAD;
    assertEquals(
        usual.repeat(3) + "0000000b7083680161068377026869" + "00000006708368016106" + usual,
        nextWrite());
  }

  /** Includes a head that is too long to cache, and a payload larger than the encoder's buffer. */
  @Test
  void repeatedHeadsAndPayloadsCanHaveAnyLength() {
    FrameWriter withHeader = new FrameWriter(channel, true, MAX_FRAME_BYTES);
    for (int controlBytes : new int[] {0, 1_010, 1_011}) {
      for (int payloadBytes : new int[] {0, 7_500, 10_000}) {
        TupleTerm control = TupleTerm.of(BinaryTerm.wrap(new byte[controlBytes]));
        for (int i = 0; i < 3; i++) {
          withHeader.message(control, TupleTerm.of(BinaryTerm.wrap(new byte[payloadBytes])));
        }
        channel.runPendingTasks();
        String content = "834400" + tupleOfZeros(controlBytes) + tupleOfZeros(payloadBytes);
        assertEquals(("%08x".formatted(content.length() / 2) + content).repeat(3), nextWrite());
      }
    }
  }

  private static String tupleOfZeros(int bytes) {
    return "68016d" + "%08x".formatted(bytes) + "00".repeat(bytes);
  }

  @Test
  void fullBatchIsSentBeforeTheTurnEndsAndFitsIntoOnePacket() {
    byte[] kilobyte = new byte[1_024];
    for (int i = 0; i < 64; i++) {
      writer.message(CONTROL, BinaryTerm.wrap(kilobyte));
    }
    int bytes = nextWrite().length() / 2;
    assertTrue(bytes >= 60 * 1_024 && bytes < 64 * 1_024, bytes + " bytes");
  }

  @Test
  void rejectedMessageLeavesNoBytes() {
    Term deep = Atom.OK;
    for (int i = 0; i < 300; i++) {
      deep = ListTerm.of(deep);
    }
    Term tooDeep = deep;
    BinaryTerm tooLarge = BinaryTerm.wrap(new byte[MAX_FRAME_BYTES]);

    assertThrows(IllegalArgumentException.class, () -> writer.message(CONTROL, tooDeep));
    writer.message(CONTROL, Atom.of("hi"));
    assertThrows(IllegalArgumentException.class, () -> writer.message(CONTROL, tooDeep));
    IllegalArgumentException e =
        assertThrows(IllegalArgumentException.class, () -> writer.message(CONTROL, tooLarge));
    assertTrue(e.getMessage().contains("limit of 100000"), e.getMessage());
    writer.message(CONTROL, null);

    channel.runPendingTasks();
    assertEquals(FRAME + FRAME_WITHOUT_PAYLOAD, nextWrite());
  }

  @Test
  void reportsWhetherAMessageWasWritten() {
    assertFalse(writer.wroteSinceLastCall());
    writer.message(CONTROL, null);
    assertTrue(writer.wroteSinceLastCall());
    writer.tick();
    assertFalse(writer.wroteSinceLastCall());
  }

  private String nextWrite() {
    ByteBuf written = channel.readOutbound();
    try {
      return ByteBufUtil.hexDump(written);
    } finally {
      written.release();
    }
  }
}
