package dev.starling.erldist.connection.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.erldist.connection.frame.Ledger.Positions;
import dev.starling.erldist.connection.handshake.HandshakeException;
import dev.starling.erldist.connection.handshake.HandshakePeer;
import dev.starling.erldist.connection.handshake.Resumption;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The numbers that a peer sends about a stream, and the memory of that stream. */
class LedgerTest {
  private static final int LIMIT_BYTES = 10_000;
  private static final HandshakePeer PEER = new HandshakePeer("b@h", DistFlags.VISIBLE, 1);

  private final MemoryBudget memory = new MemoryBudget(1 << 20);
  private final Ledger ledger = new Ledger(7, new SentBytes(LIMIT_BYTES, memory));

  private static ByteBuf bytes(int count) {
    return Unpooled.wrappedBuffer(new byte[count]);
  }

  private static ByteBuf empty() {
    return bytes(64).clear();
  }

  @Test
  void receiptsFreeTheMemoryAndMustBePossible() throws FrameException {
    ledger.keep(bytes(100));
    ledger.keep(bytes(5_000));
    assertThrows(FrameException.class, () -> ledger.handleReceipt(5_101));
    assertThrows(FrameException.class, () -> ledger.handleReceipt(-1));

    ledger.handleReceipt(5_100);

    assertEquals(0, memory.usedBytes());
  }

  @Test
  void theOldestBytesGiveWayAtTheLimit() {
    for (int size : new int[] {LIMIT_BYTES + 1, 4_000, 4_000, 4_000}) {
      assertEquals(size, ledger.keep(bytes(size)).readableBytes());
      assertTrue(memory.usedBytes() <= LIMIT_BYTES);
    }
    assertFalse(ledger.keeps(14_000));
    assertTrue(ledger.keeps(14_001));
  }

  @Test
  void bytesAndReceiptsMayOvertakeTheHandshake() throws FrameException {
    ledger.keep(bytes(100));
    ledger.handleRead(bytes(30));
    ledger.handleReceipt(60);
    assertEquals(new Positions(60, 30), ledger.positionsFor(50));

    assertEquals(40, ledger.resumeAt(new Positions(60, 20)).get(0).readableBytes());
    ByteBuf repeated = bytes(15);
    ledger.handleRead(repeated);
    assertEquals(5, repeated.readableBytes());
  }

  @Test
  void fewBytesNeedNoReceipt() {
    ByteBuf out = empty();
    for (int count : new int[] {4_095, 1, 4_095}) {
      ledger.handleRead(bytes(count));
      ledger.writeReceiptIfDue(out);
    }
    assertEquals("00000009520000000000001000", ByteBufUtil.hexDump(out));
  }

  @ParameterizedTest
  @CsvSource({"-1,0", "1,0", "0,-1", "0,1"})
  void impossiblePositionsAreRefused(long outbound, long inbound) {
    assertFalse(ledger.canResumeAt(new Positions(outbound, inbound)));
  }

  @ParameterizedTest
  @CsvSource({"8,0", "7,1", "7,-1"})
  void aWrongOfferBeginsANewConnection(long id, long received) throws HandshakeException {
    Resumption resumption = Resumption.of(peer -> ledger);
    ByteBuf ack = resumption.answer(PEER, empty().writeLong(id).writeLong(received), empty());
    assertEquals(0, ack.readableBytes());
    assertNull(resumption.agreement());
  }

  @Test
  void malformedFieldsEndTheHandshake() {
    Resumption resumption = Resumption.of(peer -> ledger);
    assertThrows(HandshakeException.class, () -> resumption.answer(PEER, bytes(15), empty()));
    assertThrows(HandshakeException.class, () -> resumption.readAnswer(bytes(16)));
  }
}
