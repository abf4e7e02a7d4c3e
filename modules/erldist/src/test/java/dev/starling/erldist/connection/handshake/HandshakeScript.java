package dev.starling.erldist.connection.handshake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.contract.ConnectFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/** Plays the other side of a handshake with bytes written by hand. */
final class HandshakeScript {
  private final Handshake handshake;
  private final ByteBuf in = Unpooled.buffer();
  private List<HandshakeEffect> effects;

  HandshakeScript(Handshake handshake) {
    this.handshake = handshake;
    this.effects = handshake.start();
  }

  /** Asserts that exactly these messages were sent. */
  HandshakeScript sends(String... messages) {
    List<String> sent = new ArrayList<>();
    for (HandshakeEffect effect : effects) {
      sent.add(hex(assertInstanceOf(HandshakeEffect.Send.class, effect).message()));
    }
    assertEquals(withoutSpaces(messages), sent);
    effects = List.of();
    return this;
  }

  /** Passes bytes to the handshake, given in hexadecimal with optional spaces. */
  HandshakeScript gets(String bytes) {
    in.writeBytes(ByteBufUtil.decodeHexDump(bytes.replace(" ", "")));
    effects = handshake.receive(in);
    return this;
  }

  /** Passes a message to the handshake, with a length prefix added. */
  HandshakeScript getsMessage(String bytes) {
    String message = bytes.replace(" ", "");
    return gets(String.format("%04x", message.length() / 2) + message);
  }

  HandshakeScript peerCloses() {
    effects = handshake.peerClosed();
    return this;
  }

  HandshakeScript timesOut() {
    effects = handshake.timedOut();
    return this;
  }

  /**
   * Asserts that these messages were sent, and that the handshake then failed with a message
   * containing {@code text}.
   */
  void fails(ConnectFailure failure, String text, String... messages) {
    HandshakeEffect.Failed failed =
        assertInstanceOf(HandshakeEffect.Failed.class, effects.get(effects.size() - 1));
    assertEquals(failure, failed.failure(), failed.message());
    assertTrue(failed.message().contains(text), failed.message());
    effects = effects.subList(0, effects.size() - 1);
    sends(messages);
    assertOver();
  }

  /** Asserts that these messages were sent, and that the handshake then succeeded. */
  void establishes(HandshakePeer peer, String... messages) {
    HandshakeEffect last = effects.get(effects.size() - 1);
    assertEquals(peer, assertInstanceOf(HandshakeEffect.Established.class, last).peer());
    effects = effects.subList(0, effects.size() - 1);
    sends(messages);
    assertOver();
  }

  private void assertOver() {
    int left = in.readableBytes();
    in.writeBytes(new byte[] {0, 1, 's'});
    assertEquals(List.of(), handshake.receive(in));
    assertEquals(List.of(), handshake.peerClosed());
    assertEquals(List.of(), handshake.timedOut());
    assertEquals(left + 3, in.readableBytes(), "bytes after the handshake are not read");
  }

  private static List<String> withoutSpaces(String... messages) {
    return List.of(messages).stream().map(message -> message.replace(" ", "")).toList();
  }

  private static String hex(ByteBuf bytes) {
    return ByteBufUtil.hexDump(bytes);
  }
}
