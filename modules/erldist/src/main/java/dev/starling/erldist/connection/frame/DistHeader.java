package dev.starling.erldist.connection.frame;

import io.netty.buffer.ByteBuf;

/**
 * The distribution header, which precedes control messages if both sides support {@code
 * DistFlags#FRAGMENTS}. It never contains references to an atom cache, since {@code
 * DistFlags#DIST_HDR_ATOM_CACHE} is not supported.
 *
 * @see <a href="https://www.erlang.org/doc/apps/erts/erl_ext_dist.html">erl_ext_dist, Distribution
 *     Header</a>
 */
final class DistHeader {
  static final int VERSION = 131;
  static final int WHOLE = 68;
  static final int FIRST_FRAGMENT = 69;
  static final int NEXT_FRAGMENT = 70;

  /** Maximum number of payload bytes in one fragment. */
  static final int FRAGMENT_BYTES = 16 * 1024;

  static final int SEQUENCE_BYTES = Long.BYTES + Long.BYTES;
  static final int MAX_BYTES = 2 + SEQUENCE_BYTES + 1;

  private static final int NO_ATOMS = 0;

  private DistHeader() {}

  static void writeWhole(ByteBuf out) {
    out.writeMedium(VERSION << 16 | WHOLE << 8 | NO_ATOMS);
  }

  /**
   * @param fragments number of fragments of the message; they are numbered downwards to 1
   */
  static void writeFirst(ByteBuf out, long sequence, long fragments) {
    out.writeByte(VERSION).writeByte(FIRST_FRAGMENT);
    out.writeLong(sequence).writeLong(fragments).writeByte(NO_ATOMS);
  }

  static void writeNext(ByteBuf out, long sequence, long fragment) {
    out.writeByte(VERSION).writeByte(NEXT_FRAGMENT);
    out.writeLong(sequence).writeLong(fragment);
  }
}
