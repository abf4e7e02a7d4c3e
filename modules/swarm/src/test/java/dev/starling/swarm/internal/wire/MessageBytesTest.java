package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.value.OverlayLimits;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.erldist.term.Terms;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** Writing and reading bytes directly gives the same results as going through terms. */
class MessageBytesTest {
  private static final TermDecoder DECODER = new TermDecoder(TermLimits.DEFAULT);

  static void assertSameAsWithTerms(Message message) throws Exception {
    byte[] bytes = bytesOf(message);
    assertArrayEquals(TermBuffer.encode(MessageCodec.encode(message)), bytes, message::toString);
    assertReadAlike(bytes);
  }

  private static byte[] bytesOf(Message message) {
    return ByteBufUtil.getBytes(new MessageEncoder().toBytes(message));
  }

  private static void assertReadAlike(byte[] bytes) throws Exception {
    assertEquals(
        outcome(() -> MessageCodec.receive(DECODER.decode(Unpooled.wrappedBuffer(bytes)), 0)),
        outcome(() ->
            new MessageReader(DECODER)
                .receive(Unpooled.buffer().writeZero(3).writeBytes(bytes).skipBytes(3), 0)));
  }

  private static Object outcome(Callable<Object> reading) throws Exception {
    try {
      return reading.call();
    } catch (TermFormatException e) {
      return e.getMessage();
    }
  }

  private static Message ordinary(Value body) {
    return new CommsMessage.Ordinary(Priority.HIGH, body);
  }

  @Test
  void eachKindOfValueHasTheBytesOfItsTerm() throws Exception {
    List<Value> values =
        new ArrayList<>(
            List.of(
                Value.NULL,
                Value.of(1.5),
                Value.of(""),
                Value.of("größe".repeat(2_000)),
                new Value.Bytes(new byte[300]),
                Value.tuple(),
                Value.tuple(Value.atom("$bytes"), Value.of(1)),
                Value.list(Value.of(1), Value.of(2)),
                Value.map(Map.of()),
                Value.map(Map.of("b", Value.TRUE, "a", Value.of(2)))));
    for (int bits = 0; bits <= 65; bits++) {
      BigInteger power = BigInteger.ONE.shiftLeft(bits);
      for (BigInteger near : List.of(power, power.not(), power.negate(), power.negate().not())) {
        values.add(new Value.Int(near));
      }
    }
    values.add(new Value.Tuple(values));
    for (Value value : values) {
      Value nested = Value.map(List.of(value), List.of(Value.tuple(value, value)));
      TermBuffer out = new TermBuffer();
      ValueCodec.writeExact(nested, out);
      assertArrayEquals(TermBuffer.encode(ValueCodec.toExactTerm(nested)), out.toArray());
      assertSameAsWithTerms(new CommsMessage.Critical(1, 2, 3, 1, false, List.of(value, value)));
    }
  }

  @Test
  void damagedMessagesHaveTheSameFaults() throws Exception {
    byte[] whole = bytesOf(new CommsMessage.Critical(1L << 50, 2, 3, 1, false, Value.of("x")));
    for (int at = 0; at < whole.length; at++) {
      assertReadAlike(Arrays.copyOf(whole, at));
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        byte[] damaged = whole.clone();
        damaged[at] ^= (byte) (1 << bit);
        assertReadAlike(damaged);
      }
    }
    assertReadAlike(Arrays.copyOf(whole, whole.length + 1));
  }

  @Test
  void anEncoderGoesOnAfterLargeMessagesAndFailures() {
    Value tooDeep = Value.NULL;
    for (int i = 0; i <= Terms.MAX_DEPTH; i++) {
      tooDeep = Value.list(tooDeep);
    }
    Message failing = ordinary(tooDeep);
    Message large = ordinary(Value.of("x".repeat(100_000)));
    Message small = ordinary(Value.of("y"));
    MessageEncoder encoder = new MessageEncoder();
    for (Message message : List.of(large, large, small, small, large)) {
      assertArrayEquals(bytesOf(message), ByteBufUtil.getBytes(encoder.toBytes(message)));
      assertThrows(IllegalArgumentException.class, () -> encoder.toBytes(failing));
      assertArrayEquals(bytesOf(message), ByteBufUtil.getBytes(encoder.toBytes(message)));
      encoder.trim();
    }
  }

  @Test
  void sortingTheFieldsNeedsNoRoomForACopyOfTheBody() throws Exception {
    for (int length : new int[] {1, 40_000, 1_000_000}) {
      Value body = Value.of("x".repeat(length));
      Message unsorted =
          new StoredMessage.Batch(1, 1, 1, 1, List.of(new StoredMessage.Item(1, 1, false, body)));
      assertSameAsWithTerms(unsorted);
      assertEquals(
          new MessageEncoder().toBytes(ordinary(body)).capacity(),
          new MessageEncoder().toBytes(unsorted).capacity());
    }
  }

  @Test
  void receivedBodiesAreRefusedExactlyBeyondTheirLimits() {
    int characters = (CommsConfig.DEFAULT.maxMessageBytes() - 5) / 3;
    assertNull(MessageCheck.fault(ordinary(Value.of("€".repeat(characters))), 0));
    assertNotNull(MessageCheck.fault(ordinary(Value.of("€".repeat(characters + 1))), 0));
    Value deepest = Value.of(1);
    for (int i = 0; i < OverlayLimits.DEFAULT.maxDepth(); i++) {
      deepest = Value.tuple(deepest);
    }
    assertNull(MessageCheck.fault(ordinary(deepest), 0));
    assertNotNull(MessageCheck.fault(ordinary(Value.tuple(deepest)), 0));
  }
}
