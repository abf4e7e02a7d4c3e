package dev.starling.beam.support;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Removes pings from the stream of the node that opened the connection, to simulate loss on TCP.
 * Parses the handshake and the frames itself, and shares no code with Starling.
 */
final class LostPings {
  private static final byte[] PING = "w\u0004ping".getBytes(StandardCharsets.US_ASCII);

  /** The last message of the handshake on this side. */
  private static final int CHALLENGE_REPLY = 'r';

  private static final byte[] RESUMPTION = "Rsm1".getBytes(StandardCharsets.US_ASCII);

  private static final int TLS_HANDSHAKE = 22;

  /** The end of a control message for the process starling, and the tag of a binary. */
  private static final byte[] BUNDLE = "w\bstarlingm".getBytes(StandardCharsets.US_ASCII);

  /** Begins a frame whose other bytes are a bundle. */
  private static final int SHORT_FRAME = 'B';

  private static final int DEFLATED = 0x10;

  private final Inflater inflater = new Inflater(true);
  private boolean encrypted;
  private byte[] rest = {};
  private boolean handshakeDone;
  private boolean rewriting;
  private int pings;

  /**
   * Returns the bytes to forward.
   *
   * @param each one ping of this many is removed; 0 for none
   */
  byte[] filter(byte[] bytes, int each) {
    encrypted |= !handshakeDone && rest.length == 0 && bytes[0] == TLS_HANDSHAKE;
    if (encrypted) {
      return bytes;
    }
    byte[] all = Arrays.copyOf(rest, rest.length + bytes.length);
    System.arraycopy(bytes, 0, all, rest.length, bytes.length);
    ByteBuffer in = ByteBuffer.wrap(all);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    while (true) {
      int prefixBytes = handshakeDone ? Integer.BYTES : Short.BYTES;
      if (in.remaining() < prefixBytes) {
        break;
      }
      int length =
          prefixBytes
              + (handshakeDone ? in.getInt(in.position()) : in.getShort(in.position()) & 0xffff);
      if (in.remaining() < length) {
        break;
      }
      byte[] frame = new byte[length];
      in.get(frame);
      if (!handshakeDone) {
        handshakeDone = frame[prefixBytes] == CHALLENGE_REPLY;
        // Nodes that can resume count the bytes of the stream, which this class changes.
        int announcement = indexOf(RESUMPTION, frame);
        if (announcement >= 0) {
          frame[announcement] = 0;
        }
      } else {
        // The inflater needs every frame. An inflated bundle of bulk data may exceed the limit.
        byte[] inflated = withoutPings(frame, each);
        rewriting |= each != 0;
        frame = rewriting ? inflated : frame;
      }
      out.writeBytes(frame);
    }
    rest = Arrays.copyOfRange(all, in.position(), all.length);
    return out.toByteArray();
  }

  /** Inflates the pieces of a bundle, because later ones would refer to those that are removed. */
  private byte[] withoutPings(byte[] frame, int each) {
    boolean isShort = frame.length > Integer.BYTES && frame[Integer.BYTES] == SHORT_FRAME;
    int found = indexOf(BUNDLE, frame);
    if (found < 0 && !isShort) {
      return frame;
    }
    int start = isShort ? Integer.BYTES + 1 : found + BUNDLE.length + Integer.BYTES;
    ByteBuffer in = ByteBuffer.wrap(frame).position(start);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(frame, 0, start);
    while (in.hasRemaining()) {
      int flags = in.get();
      byte[] piece = new byte[in.getShort() & 0xffff];
      in.get(piece);
      piece = (flags & DEFLATED) == 0 ? piece : inflate(piece);
      if (each == 0 || indexOf(PING, piece) < 0 || ++pings % each != 0) {
        out.write(flags & ~DEFLATED);
        out.write(piece.length >> 8);
        out.write(piece.length);
        out.writeBytes(piece);
      }
    }
    ByteBuffer result = ByteBuffer.wrap(out.toByteArray()).putInt(0, out.size() - Integer.BYTES);
    return (isShort ? result : result.putInt(start - Integer.BYTES, out.size() - start)).array();
  }

  private byte[] inflate(byte[] piece) {
    inflater.setInput(ByteBuffer.allocate(piece.length + 4).put(piece).putInt(0xffff).array());
    byte[] whole = new byte[1 << 14];
    try {
      return Arrays.copyOf(whole, inflater.inflate(whole));
    } catch (DataFormatException e) {
      throw new AssertionError(e);
    }
  }

  private static int indexOf(byte[] part, byte[] bytes) {
    for (int i = 0; i + part.length <= bytes.length; i++) {
      if (Arrays.equals(bytes, i, i + part.length, part, 0, part.length)) {
        return i;
      }
    }
    return -1;
  }
}
