package dev.starling.swarm.internal.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.core.api.OutboxException;
import dev.starling.core.api.Value;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterKey;
import dev.starling.core.outbox.OutboxManager;
import dev.starling.core.value.OverlayLimits;
import dev.starling.erldist.support.Sha256;
import dev.starling.swarm.internal.wire.OutboxCodec;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.regex.Pattern;

/** Checks and hashes idempotency keys. The hashes are stored, so they must not change. */
final class Keys {
  /** Takes two uses of one key for equal, whatever their content is. */
  static final Comparator<LetterKey> ORDER =
      Comparator.comparingLong(LetterKey::high).thenComparingLong(LetterKey::low);

  /** What an HTTP header carries unchanged. */
  private static final Pattern USABLE = Pattern.compile("[!-~]([ -~]{0,253}[!-~])?");

  private static final OverlayLimits BODIES =
      new OverlayLimits(Letter.MAX_BYTES, OverlayLimits.DEFAULT.maxDepth(), 0);

  private Keys() {}

  /**
   * Returns what is kept of a key.
   *
   * @throws IllegalArgumentException if the key is not usable
   * @throws OutboxException if the body cannot be stored
   */
  static LetterKey hash(String key, String node, Value body) {
    if (!USABLE.matcher(key).matches()) {
      throw new IllegalArgumentException(
          "the idempotency key is not usable; accepted: 1 to 255 printable ASCII characters,"
              + " without a space at either end");
    }
    OutboxManager.checkBody(BODIES, body);
    ByteBuffer name = sha256(key.getBytes(UTF_8));
    ByteBuffer content =
        sha256((node + '\0').getBytes(UTF_8), OutboxCodec.toBytes(ValueCodec.toExactTerm(body)));
    return new LetterKey(name.getLong(), name.getLong(), content.getLong());
  }

  /** Returns what equals each use of a key in {@link #ORDER}. */
  static LetterKey anyUseOf(String key) {
    ByteBuffer name = sha256(key.getBytes(UTF_8));
    return new LetterKey(name.getLong(), name.getLong(), 0);
  }

  private static ByteBuffer sha256(byte[]... parts) {
    return ByteBuffer.wrap(Sha256.of(parts));
  }

  /** Returns the refusal of a key that belongs to another message. */
  static OutboxException conflict(String firstId) {
    return new OutboxException(
        OutboxException.Reason.BAD_VALUE,
        ("the idempotency key belongs to the message " + firstId)
            + ", which has another receiver or body; use a new key for a new message");
  }
}
