package dev.starling.bucket4j;

import dev.starling.core.value.SharedKey;
import dev.starling.erldist.support.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Turns any key of a bucket into a key of a map. Nodes of all releases must agree on the result, or
 * each would have a bucket of its own.
 */
final class MapKeys {
  private static final String HASHED = "sha256:";

  private MapKeys() {}

  /** A key that looks like a hash is hashed, too, so that no client can name another's bucket. */
  static String of(String key) {
    byte[] utf8 = key.getBytes(StandardCharsets.UTF_8);
    boolean fits =
        utf8.length <= SharedKey.MAX_KEY_BYTES
            && new String(utf8, StandardCharsets.UTF_8).equals(key);
    return fits && !key.startsWith(HASHED)
        ? key
        : HASHED + HexFormat.of().formatHex(Sha256.ofChars(key));
  }
}
