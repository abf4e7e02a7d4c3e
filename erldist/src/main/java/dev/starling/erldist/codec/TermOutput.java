package dev.starling.erldist.codec;

import dev.starling.erldist.bytes.BigEndian;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import io.netty.buffer.ByteBuf;

/**
 * Appends encoded values to a buffer, through a window of a few KiB. Writing direct memory value by
 * value would be several times slower. Long binaries are copied without the window.
 *
 * <p>Each method takes the position in the window and returns the next one, so that the position
 * stays in a register. Only {@link #makeRoom} and {@link #binary} check for space. The buffer is a
 * parameter, too, because the garbage collector makes it expensive to store a reference in an old
 * object.
 */
final class TermOutput {
  private static final int WINDOW_BYTES = 8 * 1024;

  /** Enough for any term without its elements and binary data. The longest has two atoms. */
  private static final int ROOM_BYTES = 2 * Atom.MAX_BYTES + 64;

  private final byte[] window = new byte[WINDOW_BYTES];

  /** Makes room for one term. */
  int makeRoom(ByteBuf out, int at) {
    return at <= WINDOW_BYTES - ROOM_BYTES ? at : moveWindow(out, at, 0);
  }

  /** Appends the rest of the window to the buffer. */
  void finish(ByteBuf out, int at) {
    out.writeBytes(window, 0, at);
  }

  /** Flushes the window. Grows the buffer first if {@code following} more bytes would not fit. */
  private int moveWindow(ByteBuf out, int at, int following) {
    if (out.isContiguous() && out.writableBytes() - at < following) {
      // Doubles the capacity, because Netty extends buffers above 4 MiB by only 4 MiB at a time.
      out.ensureWritable(Math.min(out.writerIndex(), out.maxWritableBytes()));
    }
    finish(out, at);
    return 0;
  }

  int u8(int at, int value) {
    window[at] = (byte) value;
    return at + 1;
  }

  int i32(int at, int value) {
    BigEndian.putInt(window, at, value);
    return at + Integer.BYTES;
  }

  int i64(int at, long value) {
    BigEndian.putLong(window, at, value);
    return at + Long.BYTES;
  }

  int tagged8(int at, int tag, int value) {
    return u8(u8(at, tag), value);
  }

  int tagged16(int at, int tag, int value) {
    int next = u8(at, tag);
    BigEndian.putShort(window, next, (short) value);
    return next + Short.BYTES;
  }

  int tagged32(int at, int tag, int value) {
    return i32(u8(at, tag), value);
  }

  int atom(int at, Atom atom) {
    int length = atom.utf8Length();
    int name =
        length <= 0xff
            ? tagged8(at, Tag.SMALL_ATOM_UTF8, length)
            : tagged16(at, Tag.ATOM_UTF8, length);
    if (length <= Long.BYTES) {
      BigEndian.putLong(window, name, atom.utf8Prefix());
    } else {
      atom.copyUtf8(window, name);
    }
    return name + length;
  }

  int binary(ByteBuf out, int at, BinaryTerm binary) {
    if (binary.length() > WINDOW_BYTES - at) {
      int start = moveWindow(out, at, binary.length());
      out.writeBytes(binary.toByteBuffer());
      return start;
    }
    binary.copyTo(window, at);
    return at + binary.length();
  }
}
