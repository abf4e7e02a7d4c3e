package dev.starling.erldist.internal;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.security.MessageDigest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What the handshake asks of a {@code Cookie}, which has no public method for that. */
public final class CookieAccess {
  /** Takes a {@code Cookie}, on whose package this one must not depend. */
  public interface Reader {
    byte[] digest(Object cookie, int challenge);
  }

  private static volatile @Nullable Reader reader;

  private CookieAccess() {}

  /** Called when the class {@code Cookie} is initialized. */
  public static void grant(Reader access) {
    reader = access;
  }

  /** Returns the answer to a challenge. */
  public static byte[] digest(Object cookie, int challenge) {
    return Objects.requireNonNull(reader).digest(cookie, challenge);
  }

  /** Checks the answer of a peer, in constant time. */
  public static boolean verifies(Object cookie, ByteBuf digest, int challenge) {
    return MessageDigest.isEqual(ByteBufUtil.getBytes(digest), digest(cookie, challenge));
  }
}
