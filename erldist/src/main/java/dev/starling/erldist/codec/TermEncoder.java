package dev.starling.erldist.codec;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.BitString;
import dev.starling.erldist.term.ExportFun;
import dev.starling.erldist.term.FloatTerm;
import dev.starling.erldist.term.ImproperList;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.OpaqueFun;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.PortId;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.FastThreadLocal;
import java.math.BigInteger;

/**
 * Encodes terms in the external term format ({@code erl_ext_dist} in the OTP documentation). Uses
 * the forms that require UTF-8 atoms and 32-bit creations, which all nodes support from OTP 25 on.
 *
 * <p>The static methods are thread-safe: they use the encoder of the calling thread. An encoder
 * itself is not thread-safe, and takes 8 KiB. Keeping one saves that lookup for each term.
 */
public final class TermEncoder {
  private static final int MAX_STRING_LENGTH = 0xffff;
  private static final long MAX_NEW_PORT_ID = (1L << 28) - 1;

  private static final FastThreadLocal<TermEncoder> OF_THREAD =
      new FastThreadLocal<>() {
        @Override
        protected TermEncoder initialValue() {
          return new TermEncoder();
        }
      };

  private final TermOutput window = new TermOutput();

  private TermEncoder() {}

  /** Returns the encoder of the calling thread. Only that thread may use it. */
  public static TermEncoder ofCurrentThread() {
    return OF_THREAD.get();
  }

  /** Calls {@link #append} on the encoder of the calling thread. */
  public static void encode(Term term, ByteBuf out) {
    ofCurrentThread().append(term, out);
  }

  /** Calls {@link #appendExternal} on the encoder of the calling thread. */
  public static void encodeExternal(Term term, ByteBuf out) {
    ofCurrentThread().appendExternal(term, out);
  }

  /**
   * Appends {@code term} without a version byte. If this fails, {@code out} is unchanged.
   *
   * @throws IllegalArgumentException if the term is nested deeper than {@link Terms#MAX_DEPTH}
   * @throws IndexOutOfBoundsException if {@code out} cannot grow enough
   */
  public void append(Term term, ByteBuf out) {
    append(term, out, 0);
  }

  /** Same as {@link #append}, but writes the version byte 131 first. */
  public void appendExternal(Term term, ByteBuf out) {
    append(term, out, window.u8(0, Tag.VERSION));
  }

  private void append(Term term, ByteBuf out, int at) {
    int before = out.writerIndex();
    boolean done = false;
    try {
      // Nearly all messages are tuples. A direct call lets the JIT compiler inline write().
      window.finish(
          out,
          term instanceof TupleTerm tuple
              ? writeTuple(tuple, out, at, 0)
              : write(term, out, at, 0));
      done = true;
    } finally {
      if (!done) {
        out.writerIndex(before);
      }
    }
  }

  /**
   * Writes a term at a position of the output, and returns the next position. The most frequent
   * terms come first, so that the JIT compiler can inline them into the loops over elements.
   */
  private int write(Term term, ByteBuf out, int position, int depth) {
    int at = window.makeRoom(out, position);
    if (term instanceof Atom atom) {
      return window.atom(at, atom);
    } else if (term instanceof IntegerTerm integer) {
      return writeInteger(integer, out, at);
    } else if (term instanceof BinaryTerm binary) {
      return window.binary(out, window.tagged32(at, Tag.BINARY, binary.length()), binary);
    } else if (term instanceof FloatTerm number) {
      return window.i64(window.u8(at, Tag.NEW_FLOAT), Double.doubleToRawLongBits(number.value()));
    } else if (term instanceof TupleTerm tuple) {
      return writeTuple(tuple, out, at, depth);
    } else if (term instanceof MapTerm map) {
      return writeMap(map, out, at, depth);
    } else if (term instanceof ListTerm list) {
      return writeList(list, out, at, depth);
    } else if (term instanceof ImproperList list) {
      return writeImproperList(list, out, at, depth);
    }
    return writeRare(term, out, at);
  }

  private int writeRare(Term term, ByteBuf out, int start) {
    if (term instanceof Pid pid) {
      int at = window.atom(window.u8(start, Tag.NEW_PID), pid.node());
      at = window.i32(at, (int) pid.id());
      at = window.i32(at, (int) pid.serial());
      return window.i32(at, (int) pid.creation());
    } else if (term instanceof Reference reference) {
      return writeReference(reference, start);
    } else if (term instanceof PortId port) {
      return writePort(port, start);
    } else if (term instanceof BitString bits) {
      int at = window.tagged32(start, Tag.BIT_BINARY, bits.bytes().length());
      return window.binary(out, window.u8(at, bits.lastBits()), bits.bytes());
    } else if (term instanceof ExportFun export) {
      int at = window.atom(window.u8(start, Tag.EXPORT), export.module());
      return window.tagged8(window.atom(at, export.function()), Tag.SMALL_INTEGER, export.arity());
    }
    return window.binary(out, start, ((OpaqueFun) term).encoded());
  }

  private int writeInteger(IntegerTerm integer, ByteBuf out, int at) {
    BigInteger big = integer.big();
    if (big != null) {
      return writeBig(big, out, at);
    }
    long value = integer.small();
    if (integer.isByte()) {
      return window.tagged8(at, Tag.SMALL_INTEGER, (int) value);
    }
    return value == (int) value
        ? window.tagged32(at, Tag.INTEGER, (int) value)
        : writeLong(value, at);
  }

  private int writeLong(long value, int start) {
    // Math.abs(Long.MIN_VALUE) is negative, but correct as an unsigned number.
    long magnitude = Math.abs(value);
    int zeroBytes = Long.numberOfLeadingZeros(magnitude) / Byte.SIZE;
    int at = window.tagged8(start, Tag.SMALL_BIG, Long.BYTES - zeroBytes);
    at = window.u8(at, value < 0 ? 1 : 0);
    return window.i64(at, Long.reverseBytes(magnitude)) - zeroBytes;
  }

  private int writeBig(BigInteger value, ByteBuf out, int start) {
    byte[] bytes = value.abs().toByteArray();
    int leading = bytes[0] == 0 ? 1 : 0;
    int length = bytes.length - leading;
    int at =
        length <= 0xff
            ? window.tagged8(start, Tag.SMALL_BIG, length)
            : window.tagged32(start, Tag.LARGE_BIG, length);
    at = window.u8(at, value.signum() < 0 ? 1 : 0);
    for (int i = bytes.length - 1; i >= leading; i--) {
      at = window.u8(window.makeRoom(out, at), bytes[i]);
    }
    return at;
  }

  private int writeTuple(TupleTerm tuple, ByteBuf out, int start, int depth) {
    int arity = tuple.arity();
    checkDepth(depth, arity);
    int at =
        arity <= 0xff
            ? window.tagged8(start, Tag.SMALL_TUPLE, arity)
            : window.tagged32(start, Tag.LARGE_TUPLE, arity);
    for (int i = 0; i < arity; i++) {
      at = write(tuple.get(i), out, at, depth + 1);
    }
    return at;
  }

  private int writeList(ListTerm list, ByteBuf out, int start, int depth) {
    int size = list.size();
    if (size == 0) {
      return window.u8(start, Tag.NIL);
    }
    if (size <= MAX_STRING_LENGTH && list.isBytes()) {
      byte[] bytes = new byte[size];
      list.copyBytes(bytes, 0);
      return window.binary(out, window.tagged16(start, Tag.STRING, size), BinaryTerm.wrap(bytes));
    }
    checkDepth(depth, size);
    int at = window.tagged32(start, Tag.LIST, size);
    for (int i = 0; i < size; i++) {
      at = write(list.get(i), out, at, depth + 1);
    }
    return window.u8(window.makeRoom(out, at), Tag.NIL);
  }

  private int writeImproperList(ImproperList list, ByteBuf out, int start, int depth) {
    checkDepth(depth, list.size());
    int at = window.tagged32(start, Tag.LIST, list.size());
    for (int i = 0; i < list.size(); i++) {
      at = write(list.get(i), out, at, depth + 1);
    }
    return write(list.tail(), out, at, depth + 1);
  }

  private int writeMap(MapTerm map, ByteBuf out, int start, int depth) {
    int size = map.size();
    checkDepth(depth, size);
    int at = window.tagged32(start, Tag.MAP, size);
    for (int i = 0; i < size; i++) {
      at = write(map.keyAt(i), out, at, depth + 1);
      at = write(map.valueAt(i), out, at, depth + 1);
    }
    return at;
  }

  private int writePort(PortId port, int start) {
    // Like OTP, uses the 64-bit form only if the id needs it.
    boolean small = port.id() >= 0 && port.id() <= MAX_NEW_PORT_ID;
    int at = window.atom(window.u8(start, small ? Tag.NEW_PORT : Tag.V4_PORT), port.node());
    at = small ? window.i32(at, (int) port.id()) : window.i64(at, port.id());
    return window.i32(at, (int) port.creation());
  }

  private int writeReference(Reference reference, int start) {
    int at = window.tagged16(start, Tag.NEWER_REFERENCE, reference.wordCount());
    at = window.atom(at, reference.node());
    at = window.i32(at, (int) reference.creation());
    for (int i = 0; i < reference.wordCount(); i++) {
      at = window.i32(at, reference.word(i));
    }
    return at;
  }

  private static void checkDepth(int depth, int size) {
    if (depth >= Terms.MAX_DEPTH && size > 0) {
      throw new IllegalArgumentException(
          "a term nested deeper than " + Terms.MAX_DEPTH + " cannot be encoded");
    }
  }
}
