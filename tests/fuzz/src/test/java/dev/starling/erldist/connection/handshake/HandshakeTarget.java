package dev.starling.erldist.connection.handshake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.fuzz.Target;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/**
 * A byte of options, and what a peer sends in a handshake. The handshake ends exactly once, however
 * the bytes arrive. It succeeds only with the digest of the cookie, and its errors are fit for a
 * log.
 */
public final class HandshakeTarget implements Target {
  private static final int DIALS = 1;
  private static final int TLS = 2;
  private static final int UNWANTED = 4;
  private static final int STATUS_SHIFT = 3;

  private static final HandshakePeer SELF = new HandshakePeer("a@h", DistFlags.VISIBLE, 77);
  private static final HandshakePeer PEER = new HandshakePeer("b@h", DistFlags.VISIBLE, 78);
  private static final Cookie COOKIE = Cookie.of("biscuit");
  private static final int CHALLENGE = 0x01020304;
  private static final byte[] DIGEST = COOKIE.digest(CHALLENGE);

  @Override
  public List<byte[]> seeds() {
    HandshakePeer nameless = new HandshakePeer("h", DistFlags.HIDDEN | DistFlags.NAME_ME, 0);
    ByteBuf name = HandshakeMessages.name(PEER);
    ByteBuf reply = HandshakeMessages.reply(5, DIGEST);
    ByteBuf challenge = HandshakeMessages.challenge(PEER, 5);
    ByteBuf ack = HandshakeMessages.ack(DIGEST);
    int ok = options(HandshakeStatus.OK);
    return List.of(
        seed(ok, name, reply),
        seed(ok | TLS, name, reply),
        seed(ok, HandshakeMessages.name(nameless), reply),
        seed(options(HandshakeStatus.ALIVE), name, HandshakeMessages.status("true"), reply),
        seed(DIALS, HandshakeMessages.status("ok"), challenge, ack),
        seed(DIALS | TLS, HandshakeMessages.status("alive"), challenge, ack));
  }

  private static int options(HandshakeStatus status) {
    return List.of(HandshakeStatus.values()).indexOf(status) << STATUS_SHIFT;
  }

  private static byte[] seed(int options, ByteBuf... messages) {
    ByteBuf out = Unpooled.buffer().writeByte(options);
    for (ByteBuf message : messages) {
      out.writeBytes(side(options).lengthPadding()).writeBytes(message.duplicate());
    }
    return ByteBufUtil.getBytes(out);
  }

  private static Handshake side(int options) {
    HandshakeStatus[] statuses = HandshakeStatus.values();
    HandshakeStatus status = statuses[Math.floorMod(options >> STATUS_SHIFT, statuses.length)];
    Handshake side =
        (options & DIALS) == 0
            ? new Acceptor(SELF, List.of(COOKIE), CHALLENGE, peer -> status)
            : new Initiator(
                SELF, PEER.node(), COOKIE, CHALLENGE, any -> {}, () -> (options & UNWANTED) == 0);
    if ((options & TLS) != 0) {
      side.useTls();
    }
    return side;
  }

  @Override
  public boolean check(byte[] input) {
    if (input.length == 0) {
      return false;
    }
    List<HandshakeEffect> effects = play(input, input.length);
    assertEquals(effects, play(input, 1 + input.length % 23));
    assertEquals(1, effects.stream().filter(e -> !(e instanceof HandshakeEffect.Send)).count());
    HandshakeEffect last = effects.get(effects.size() - 1);
    if (last instanceof HandshakeEffect.Failed failed) {
      assertFalse(failed.message().chars().anyMatch(Character::isISOControl), failed.message());
      return false;
    }
    assertTrue(ByteBufUtil.hexDump(input).contains(ByteBufUtil.hexDump(DIGEST)), "no digest");
    assertTrue(NodeName.isValid(((HandshakeEffect.Established) last).peer().node()));
    return true;
  }

  private static List<HandshakeEffect> play(byte[] input, int pieceBytes) {
    Handshake side = side(input[0]);
    List<HandshakeEffect> effects = new ArrayList<>(side.start());
    ByteBuf in = Unpooled.buffer();
    for (int from = 1; from < input.length && !side.isOver(); from += pieceBytes) {
      assertTrue(
          in.readableBytes()
              < HandshakeMessages.TLS_LENGTH_BYTES + HandshakeMessages.MAX_NAME_MESSAGE);
      in.writeBytes(input, from, Math.min(pieceBytes, input.length - from));
      effects.addAll(side.receive(in));
    }
    effects.addAll(side.peerClosed());
    effects.addAll(side.timedOut());
    return effects;
  }

  @Override
  public long maxAllocatedBytes(int length) {
    return 100_000 + 100L * length;
  }
}
