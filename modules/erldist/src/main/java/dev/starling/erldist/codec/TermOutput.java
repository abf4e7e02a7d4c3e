package dev.starling.erldist.codec;

import dev.starling.erldist.bytes.BigEndian;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import io.netty.buffer.ByteBuf;

/**
 * Appends encoded values to a buffer, through a window of a few KiB. Writing direct memory value by
 * value would be several times slower. Long binaries are copied without the window.
 *
 * <p>Each method takes the window and a position, and returns the next position. Both then stay in
 * registers, whereas the JIT compiler would read a field again after most stores. Only {@link
 * #makeRoom} and {@link #binary} check for space. The buffer is a parameter, too, because the
 * garbage collector makes it expensive to store a reference in an old object.
 */
final class TermOutput {
  static final int WINDOW_BYTES = 8 * 1024;

  /** Enough for any term without its elements and binary data. The longest has two atoms. */
  private static final int ROOM_BYTES = 2 * Atom.MAX_BYTES + 64;

  private TermOutput() {}

  /** Makes room for one term. */
  static int makeRoom(byte[] window, ByteBuf out, int at) {
    return at <= WINDOW_BYTES - ROOM_BYTES ? at : moveWindow(window, out, at, 0);
  }

  /** Appends the rest of the window to the buffer. */
  static void finish(byte[] window, ByteBuf out, int at) {
    out.writeBytes(window, 0, at);
  }

  /** Flushes the window. Grows the buffer first if {@code following} more bytes would not fit. */
  private static int moveWindow(byte[] window, ByteBuf out, int at, int following) {
    if (out.isContiguous() && out.writableBytes() - at < following) {
      // Doubles the capacity, because Netty extends buffers above 4 MiB by only 4 MiB at a time.
      out.ensureWritable(Math.min(out.writerIndex(), out.maxWritableBytes()));
    }
    finish(window, out, at);
    return 0;
  }

  static int u8(byte[] window, int at, int value) {
    window[at] = (byte) value;
    return at + 1;
  }

  static int i32(byte[] window, int at, int value) {
    BigEndian.putInt(window, at, value);
    return at + Integer.BYTES;
  }

  static int i64(byte[] window, int at, long value) {
    BigEndian.putLong(window, at, value);
    return at + Long.BYTES;
  }

  /** Writes a tag and a value from 0 to 255 as one short, which is faster than two bytes. */
  static int tagged8(byte[] window, int at, int tag, int value) {
    BigEndian.putShort(window, at, (short) ((tag << Byte.SIZE) | value));
    return at + Short.BYTES;
  }

  static int tagged16(byte[] window, int at, int tag, int value) {
    int next = u8(window, at, tag);
    BigEndian.putShort(window, next, (short) value);
    return next + Short.BYTES;
  }

  /** Writes a tag and a 32-bit value as one long. This overwrites the next three bytes. */
  static int tagged32(byte[] window, int at, int tag, int value) {
    BigEndian.putLong(window, at, ((long) tag << 56) | (Integer.toUnsignedLong(value) << 24));
    return at + 1 + Integer.BYTES;
  }

  static int atom(byte[] window, int at, Atom atom) {
    int length = atom.utf8Length();
    int name =
        length <= 0xff
            ? tagged8(window, at, Tag.SMALL_ATOM_UTF8, length)
            : tagged16(window, at, Tag.ATOM_UTF8, length);
    if (length <= Long.BYTES) {
      BigEndian.putLong(window, name, atom.utf8Prefix());
    } else {
      atom.copyUtf8(window, name);
    }
    return name + length;
  }

  static int binary(byte[] window, ByteBuf out, int at, BinaryTerm binary) {
    if (binary.length() > WINDOW_BYTES - at) {
      int start = moveWindow(window, out, at, binary.length());
      out.writeBytes(binary.toByteBuffer());
      return start;
    }
    binary.copyTo(window, at);
    return at + binary.length();
  }
}
