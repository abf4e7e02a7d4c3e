package dev.starling.erldist.connection.handshake;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.DistFlags;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Connects both sides of the handshake, with messages split at random positions. */
class HandshakePairTest {
  private static final HandshakePeer A = new HandshakePeer("a@h", DistFlags.VISIBLE, 1);
  private static final HandshakePeer B = new HandshakePeer("b@h", DistFlags.HIDDEN, 2);

  private final List<String> endings = new ArrayList<>();

  @Test
  void bothSidesSucceedHoweverTheBytesAreSplit() {
    for (long seed = 0; seed < 500; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      HandshakeStatus status = seed % 2 == 0 ? HandshakeStatus.OK : HandshakeStatus.ALIVE;
      play(random, status, "biscuit", "biscuit");
      assertEquals(
          List.of("b@h connected to a@h", "a@h connected to b@h"), endings, "seed " + seed);
      endings.clear();
    }
  }

  @Test
  void acceptingSideDetectsDifferentCookiesFirst() {
    play(new SplittableRandom(1), HandshakeStatus.OK, "biscuit", "crumbs");
    assertEquals(List.of("b@h: COOKIE_REJECTED", "a@h: COOKIE_REJECTED"), endings);
  }

  private void play(
      SplittableRandom random, HandshakeStatus status, String cookieA, String cookieB) {
    Initiator a =
        new Initiator(A, "b@h", Cookie.of(cookieA), random.nextInt(), message -> {}, () -> true);
    Acceptor b = new Acceptor(B, List.of(Cookie.of(cookieB)), random.nextInt(), peer -> status);
    ByteBuf toA = Unpooled.buffer();
    ByteBuf toB = Unpooled.buffer();
    ByteBuf seenByA = Unpooled.buffer();
    ByteBuf seenByB = Unpooled.buffer();
    apply("a@h", a.start(), toB);
    while (toA.isReadable() || toB.isReadable()) {
      transferSome(random, toA, seenByA);
      apply("a@h", a.receive(seenByA), toB);
      transferSome(random, toB, seenByB);
      apply("b@h", b.receive(seenByB), toA);
    }
    apply("a@h", a.peerClosed(), toB);
  }

  private void apply(String who, List<HandshakeEffect> effects, ByteBuf out) {
    for (HandshakeEffect effect : effects) {
      if (effect instanceof HandshakeEffect.Send send) {
        out.writeBytes(send.message());
      } else if (effect instanceof HandshakeEffect.Established established) {
        endings.add(who + " connected to " + established.peer().node());
      } else if (effect instanceof HandshakeEffect.Failed failed) {
        endings.add(who + ": " + failed.failure());
      }
    }
  }

  private static void transferSome(SplittableRandom random, ByteBuf from, ByteBuf to) {
    from.readBytes(to, random.nextInt(Math.min(from.readableBytes(), 9) + 1));
  }
}
