package dev.starling.beam;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Removes pings from the stream of the node that opened the connection, to simulate loss on TCP.
 * Parses the handshake and the frames itself, and shares no code with Starling.
 */
final class LostPings {
  private static final byte[] PING = "w\u0004ping".getBytes(StandardCharsets.US_ASCII);

  /** The last message of the handshake on this side. */
  private static final int CHALLENGE_REPLY = 'r';

  private byte[] rest = {};
  private boolean handshakeDone;
  private int pings;

  /**
   * Returns the bytes to forward.
   *
   * @param each one ping of this many is removed; 0 for none
   */
  byte[] filter(byte[] bytes, int each) {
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
      } else if (isPing(frame) && each > 0 && ++pings % each == 0) {
        continue;
      }
      out.writeBytes(frame);
    }
    rest = Arrays.copyOfRange(all, in.position(), all.length);
    return out.toByteArray();
  }

  private static boolean isPing(byte[] frame) {
    for (int i = 0; i + PING.length <= frame.length; i++) {
      if (Arrays.equals(frame, i, i + PING.length, PING, 0, PING.length)) {
        return true;
      }
    }
    return false;
  }
}
