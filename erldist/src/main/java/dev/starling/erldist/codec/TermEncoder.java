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
import java.math.BigInteger;

/**
 * Encodes terms in the external term format ({@code erl_ext_dist} in the OTP documentation). Uses
 * the forms that require UTF-8 atoms and 32-bit creations, which all nodes support from OTP 25 on.
 */
public final class TermEncoder {
  private static final int MAX_STRING_LENGTH = 0xffff;
  private static final long MAX_NEW_PORT_ID = (1L << 28) - 1;

  private TermEncoder() {}

  /**
   * Appends {@code term} without a version byte. If this fails, {@code out} is unchanged.
   *
   * @throws IllegalArgumentException if the term is nested deeper than {@link Terms#MAX_DEPTH}
   * @throws IndexOutOfBoundsException if {@code out} cannot grow enough
   */
  public static void encode(Term term, ByteBuf out) {
    append(term, false, out);
  }

  /** Same as {@link #encode}, but writes the version byte 131 first. */
  public static void encodeExternal(Term term, ByteBuf out) {
    append(term, true, out);
  }

  private static void append(Term term, boolean withVersion, ByteBuf out) {
    int before = out.writerIndex();
    boolean done = false;
    try {
      TermOutput output = new TermOutput(out);
      int at = withVersion ? output.u8(0, Tag.VERSION) : 0;
      // Nearly all messages are tuples. A direct call lets the JIT compiler inline write().
      output.finish(
          term instanceof TupleTerm tuple
              ? writeTuple(tuple, output, at, 0)
              : write(term, output, at, 0));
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
  private static int write(Term term, TermOutput out, int position, int depth) {
    int at = out.makeRoom(position);
    if (term instanceof Atom atom) {
      return out.atom(at, atom);
    } else if (term instanceof IntegerTerm integer) {
      return writeInteger(integer, out, at);
    } else if (term instanceof BinaryTerm binary) {
      return out.binary(out.tagged32(at, Tag.BINARY, binary.length()), binary);
    } else if (term instanceof FloatTerm number) {
      return out.i64(out.u8(at, Tag.NEW_FLOAT), Double.doubleToRawLongBits(number.value()));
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

  private static int writeRare(Term term, TermOutput out, int start) {
    if (term instanceof Pid pid) {
      int at = out.atom(out.u8(start, Tag.NEW_PID), pid.node());
      at = out.i32(at, (int) pid.id());
      at = out.i32(at, (int) pid.serial());
      return out.i32(at, (int) pid.creation());
    } else if (term instanceof Reference reference) {
      return writeReference(reference, out, start);
    } else if (term instanceof PortId port) {
      return writePort(port, out, start);
    } else if (term instanceof BitString bits) {
      int at = out.tagged32(start, Tag.BIT_BINARY, bits.bytes().length());
      return out.binary(out.u8(at, bits.lastBits()), bits.bytes());
    } else if (term instanceof ExportFun export) {
      int at = out.atom(out.u8(start, Tag.EXPORT), export.module());
      return out.tagged8(out.atom(at, export.function()), Tag.SMALL_INTEGER, export.arity());
    }
    return out.binary(start, ((OpaqueFun) term).encoded());
  }

  private static int writeInteger(IntegerTerm integer, TermOutput out, int at) {
    BigInteger big = integer.big();
    if (big != null) {
      return writeBig(big, out, at);
    }
    long value = integer.small();
    if (integer.isByte()) {
      return out.tagged8(at, Tag.SMALL_INTEGER, (int) value);
    }
    return value == (int) value
        ? out.tagged32(at, Tag.INTEGER, (int) value)
        : writeLong(value, out, at);
  }

  private static int writeLong(long value, TermOutput out, int start) {
    // Math.abs(Long.MIN_VALUE) is negative, but correct as an unsigned number.
    long magnitude = Math.abs(value);
    int zeroBytes = Long.numberOfLeadingZeros(magnitude) / Byte.SIZE;
    int at = out.tagged8(start, Tag.SMALL_BIG, Long.BYTES - zeroBytes);
    at = out.u8(at, value < 0 ? 1 : 0);
    return out.i64(at, Long.reverseBytes(magnitude)) - zeroBytes;
  }

  private static int writeBig(BigInteger value, TermOutput out, int start) {
    byte[] bytes = value.abs().toByteArray();
    int leading = bytes[0] == 0 ? 1 : 0;
    int length = bytes.length - leading;
    int at =
        length <= 0xff
            ? out.tagged8(start, Tag.SMALL_BIG, length)
            : out.tagged32(start, Tag.LARGE_BIG, length);
    at = out.u8(at, value.signum() < 0 ? 1 : 0);
    for (int i = bytes.length - 1; i >= leading; i--) {
      at = out.u8(out.makeRoom(at), bytes[i]);
    }
    return at;
  }

  private static int writeTuple(TupleTerm tuple, TermOutput out, int start, int depth) {
    int arity = tuple.arity();
    checkDepth(depth, arity);
    int at =
        arity <= 0xff
            ? out.tagged8(start, Tag.SMALL_TUPLE, arity)
            : out.tagged32(start, Tag.LARGE_TUPLE, arity);
    for (int i = 0; i < arity; i++) {
      at = write(tuple.get(i), out, at, depth + 1);
    }
    return at;
  }

  private static int writeList(ListTerm list, TermOutput out, int start, int depth) {
    int size = list.size();
    if (size == 0) {
      return out.u8(start, Tag.NIL);
    }
    if (size <= MAX_STRING_LENGTH && list.isBytes()) {
      byte[] bytes = new byte[size];
      list.copyBytes(bytes, 0);
      return out.binary(out.tagged16(start, Tag.STRING, size), BinaryTerm.wrap(bytes));
    }
    checkDepth(depth, size);
    int at = out.tagged32(start, Tag.LIST, size);
    for (int i = 0; i < size; i++) {
      at = write(list.get(i), out, at, depth + 1);
    }
    return out.u8(out.makeRoom(at), Tag.NIL);
  }

  private static int writeImproperList(ImproperList list, TermOutput out, int start, int depth) {
    checkDepth(depth, list.size());
    int at = out.tagged32(start, Tag.LIST, list.size());
    for (int i = 0; i < list.size(); i++) {
      at = write(list.get(i), out, at, depth + 1);
    }
    return write(list.tail(), out, at, depth + 1);
  }

  private static int writeMap(MapTerm map, TermOutput out, int start, int depth) {
    int size = map.size();
    checkDepth(depth, size);
    int at = out.tagged32(start, Tag.MAP, size);
    for (int i = 0; i < size; i++) {
      at = write(map.keyAt(i), out, at, depth + 1);
      at = write(map.valueAt(i), out, at, depth + 1);
    }
    return at;
  }

  private static int writePort(PortId port, TermOutput out, int start) {
    // Like OTP, uses the 64-bit form only if the id needs it.
    boolean small = port.id() >= 0 && port.id() <= MAX_NEW_PORT_ID;
    int at = out.atom(out.u8(start, small ? Tag.NEW_PORT : Tag.V4_PORT), port.node());
    at = small ? out.i32(at, (int) port.id()) : out.i64(at, port.id());
    return out.i32(at, (int) port.creation());
  }

  private static int writeReference(Reference reference, TermOutput out, int start) {
    int at = out.tagged16(start, Tag.NEWER_REFERENCE, reference.wordCount());
    at = out.atom(at, reference.node());
    at = out.i32(at, (int) reference.creation());
    for (int i = 0; i < reference.wordCount(); i++) {
      at = out.i32(at, reference.word(i));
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
