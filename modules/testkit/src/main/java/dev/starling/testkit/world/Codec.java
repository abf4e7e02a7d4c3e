package dev.starling.testkit.world;

import dev.starling.core.message.Message;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.swarm.internal.text.ReadableText;
import dev.starling.swarm.internal.wire.MessageCodec;
import dev.starling.swarm.internal.wire.MessageReader;
import dev.starling.swarm.internal.wire.MessageWriter;
import dev.starling.swarm.internal.wire.TermBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Encodes and decodes messages with the production code. */
final class Codec {
  private final ByteBuf buffer = Unpooled.buffer(1024);
  private final TermBuffer encoded = new TermBuffer();
  private final MessageWriter writer = new MessageWriter(encoded);
  private final MessageReader reader = new MessageReader(new TermDecoder(TermLimits.DEFAULT));

  /** The last message of each type. */
  private final Map<Class<?>, Encoded> last = new HashMap<>();

  private boolean sharesMessages;

  private record Encoded(Message message, Frame frame) {}

  /** A decoded message, with its bytes and their hash. Receivers share it. */
  @SuppressWarnings("ArrayRecordComponent") // Frames are not compared.
  record Frame(Message message, byte[] bytes, int hash) {}

  /**
   * From now on a receiver gets the object that was sent, if the decoded message equals it. A
   * thousand nodes then hold one copy of each record instead of a thousand.
   */
  void shareMessages() {
    sharesMessages = true;
  }

  /**
   * Encodes and decodes a message; reuses the frame if the message equals the last one of its type.
   */
  Frame transfer(Message message) {
    Encoded before = last.get(message.getClass());
    if (before != null && message.equals(before.message())) {
      return before.frame();
    }
    encoded.clear();
    writer.write(message);
    byte[] bytes = encoded.toArray();
    Message decoded = decode(bytes);
    Message received = sharesMessages && decoded.equals(message) ? message : decoded;
    Frame frame = new Frame(received, bytes, Arrays.hashCode(bytes));
    last.put(message.getClass(), new Encoded(message, frame));
    return frame;
  }

  private Message decode(byte[] bytes) {
    try {
      // A clock of 0 disables the check that timestamps are plausible.
      MessageCodec.Decoded decoded = reader.receive(buffer.clear().writeBytes(bytes), 0);
      if (decoded instanceof MessageCodec.Known known && known.refused() == 0) {
        return known.message();
      }
      throw new AssertionError("an encoded message was decoded to " + ReadableText.of(decoded));
    } catch (TermFormatException e) {
      throw new AssertionError("an encoded message cannot be decoded", e);
    }
  }
}
