package dev.starling.discovery.gossip;

import dev.starling.erldist.connection.NodeName;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A heartbeat: the bytes {@code heartbeat::}, followed by <code>#{node => 'name@host'}</code> in
 * Erlang's external term format. Starling adds <code>{@literal <<"proof">>} => Binary</code>, and
 * sends a {@linkplain #copyForBeam copy} without it. Since anyone on the network can send a
 * heartbeat, the decoder accepts only maps of a few atoms and binaries.
 *
 * <p>The tags are defined in the chapter "External Term Format" of the ERTS User's Guide. OTP 25
 * and earlier encode an atom as ATOM_EXT, later releases as SMALL_ATOM_UTF8_EXT; all of them decode
 * both.
 */
final class Heartbeat {
  final String node;

  /** The value of {@link HeartbeatProof}, empty if there is none. */
  final byte[] proof;

  Heartbeat(String node, byte[] proof) {
    this.node = node;
    this.proof = proof;
  }

  private static final byte[] PREFIX = ascii("heartbeat::");
  private static final byte[] KEY = ascii("node");
  private static final String PROOF_KEY = "proof";

  private static final int VERSION = 131;
  private static final int MAP_EXT = 116;
  private static final int BINARY_EXT = 109;
  private static final int ATOM_EXT = 100;
  private static final int SMALL_ATOM_EXT = 115;
  private static final int ATOM_UTF8_EXT = 118;
  private static final int SMALL_ATOM_UTF8_EXT = 119;

  static final int MAX_ATOM_BYTES = 4 * 255;
  private static final int MAX_ATOM_HEADER_BYTES = 3;
  private static final int MAP_HEADER_BYTES = 6;
  private static final int BINARY_HEADER_BYTES = 5;

  private static final byte[] COPY_START =
      ByteBuffer.allocate(PREFIX.length + MAP_HEADER_BYTES + MAX_ATOM_HEADER_BYTES + KEY.length)
          .put(PREFIX)
          .put((byte) VERSION)
          .put((byte) MAP_EXT)
          .putInt(1)
          .put((byte) ATOM_UTF8_EXT)
          .putShort((short) KEY.length)
          .put(KEY)
          .array();

  /** More than there are now, so that later versions can add some. */
  private static final int MAX_KEYS = 8;

  /** The maximum length of a valid heartbeat. */
  static final int MAX_BYTES =
      PREFIX.length
          + MAP_HEADER_BYTES
          + MAX_ATOM_HEADER_BYTES
          + KEY.length
          + MAX_ATOM_HEADER_BYTES
          + MAX_ATOM_BYTES
          + BINARY_HEADER_BYTES
          + PROOF_KEY.length()
          + BINARY_HEADER_BYTES
          + HeartbeatProof.MAX_BYTES;

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(MAX_BYTES);
    out.put(PREFIX).put((byte) VERSION).put((byte) MAP_EXT).putInt(proof.length == 0 ? 1 : 2);
    putAtom(out, KEY);
    putAtom(out, node.getBytes(StandardCharsets.UTF_8));
    if (proof.length > 0) {
      putBinary(out, ascii(PROOF_KEY));
      putBinary(out, proof);
    }
    byte[] bytes = new byte[out.position()];
    out.get(0, bytes);
    return bytes;
  }

  /**
   * Returns a heartbeat without a proof, since libcluster 3.6.1 accepts no second key. Its key has
   * a length of two bytes in UTF-8, which each Erlang node reads and none writes. So Starling nodes
   * can tell it from the heartbeat of a BEAM node, and do not answer each other's copies for ever.
   */
  static byte[] copyForBeam(String node) {
    ByteBuffer out = ByteBuffer.allocate(MAX_BYTES).put(COPY_START);
    putAtom(out, node.getBytes(StandardCharsets.UTF_8));
    return Arrays.copyOf(out.array(), out.position());
  }

  static boolean isCopyForBeam(byte[] datagram) {
    return startsWith(datagram, COPY_START);
  }

  private static void putAtom(ByteBuffer out, byte[] utf8) {
    if (utf8.length <= 0xff) {
      out.put((byte) SMALL_ATOM_UTF8_EXT).put((byte) utf8.length);
    } else {
      out.put((byte) ATOM_UTF8_EXT).putShort((short) utf8.length);
    }
    out.put(utf8);
  }

  private static void putBinary(ByteBuffer out, byte[] bytes) {
    out.put((byte) BINARY_EXT).putInt(bytes.length).put(bytes);
  }

  /** Returns null if the datagram is not a valid heartbeat. */
  static @Nullable Heartbeat decode(byte[] datagram) {
    if (datagram.length > MAX_BYTES || !hasPrefix(datagram)) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(datagram).position(PREFIX.length);
    if (in.remaining() < MAP_HEADER_BYTES || unsigned(in) != VERSION || unsigned(in) != MAP_EXT) {
      return null;
    }
    int keys = in.getInt();
    String node = null;
    byte[] proof = {};
    for (int i = 0; i < keys && i < MAX_KEYS; i++) {
      boolean isAtom = !startsWithBinary(in);
      String key = isAtom ? readAtom(in) : binaryText(in);
      if (key == null) {
        return null;
      }
      if (isAtom && key.equals("node")) {
        node = readAtom(in);
      } else {
        byte[] value = startsWithBinary(in) ? readBinary(in) : ignoreAtom(in);
        if (value == null) {
          return null;
        }
        proof = !isAtom && key.equals(PROOF_KEY) ? value : proof;
      }
    }
    boolean isComplete = keys >= 1 && keys <= MAX_KEYS && !in.hasRemaining();
    return isComplete && node != null && isNodeName(node) ? new Heartbeat(node, proof) : null;
  }

  private static boolean startsWithBinary(ByteBuffer in) {
    return in.hasRemaining() && in.get(in.position()) == BINARY_EXT;
  }

  private static byte @Nullable [] readBinary(ByteBuffer in) {
    if (in.remaining() < BINARY_HEADER_BYTES) {
      return null;
    }
    in.get();
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      return null;
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static @Nullable String binaryText(ByteBuffer in) {
    byte[] bytes = readBinary(in);
    return bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static byte @Nullable [] ignoreAtom(ByteBuffer in) {
    return readAtom(in) == null ? null : new byte[0];
  }

  /** Returns whether {@code datagram} starts with the prefix of a heartbeat. */
  static boolean hasPrefix(byte[] datagram) {
    return startsWith(datagram, PREFIX);
  }

  private static boolean startsWith(byte[] datagram, byte[] start) {
    return datagram.length >= start.length
        && Arrays.equals(datagram, 0, start.length, start, 0, start.length);
  }

  private static @Nullable String readAtom(ByteBuffer in) {
    if (in.remaining() < 2) {
      return null;
    }
    int tag = unsigned(in);
    boolean longLength = tag == ATOM_EXT || tag == ATOM_UTF8_EXT;
    boolean utf8 = tag == SMALL_ATOM_UTF8_EXT || tag == ATOM_UTF8_EXT;
    if (!longLength && !utf8 && tag != SMALL_ATOM_EXT) {
      return null;
    }
    if (longLength && in.remaining() < 2) {
      return null;
    }
    int length = longLength ? Short.toUnsignedInt(in.getShort()) : unsigned(in);
    if (length > in.remaining()) {
      return null;
    }
    ByteBuffer text = in.slice(in.position(), length);
    in.position(in.position() + length);
    return text(text, utf8 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1);
  }

  private static @Nullable String text(ByteBuffer bytes, Charset charset) {
    try {
      return charset.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  private static boolean isNodeName(String text) {
    try {
      NodeName.parse(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static int unsigned(ByteBuffer in) {
    return Byte.toUnsignedInt(in.get());
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
