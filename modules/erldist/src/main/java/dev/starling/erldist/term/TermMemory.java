package dev.starling.erldist.term;

import java.math.BigInteger;

/** Estimates the heap memory of a term, for queues that are bounded in bytes. */
public final class TermMemory {
  /** The approximate size of an object with a few fields, and of the reference to it. */
  private static final int OBJECT_BYTES = 32;

  private TermMemory() {}

  /** Returns the approximate size in bytes. Takes time proportional to the number of elements. */
  public static long bytes(Term term) {
    if (term instanceof BinaryTerm binary) {
      return 2L * OBJECT_BYTES + binary.length();
    } else if (term instanceof TupleTerm tuple) {
      long bytes = OBJECT_BYTES;
      for (int i = 0; i < tuple.arity(); i++) {
        bytes += bytes(tuple.get(i));
      }
      return bytes;
    } else if (term instanceof ListTerm list) {
      return listBytes(list);
    } else if (term instanceof MapTerm map) {
      long bytes = OBJECT_BYTES;
      for (int i = 0; i < map.size(); i++) {
        bytes += bytes(map.keyAt(i)) + bytes(map.valueAt(i));
      }
      return bytes;
    } else if (term instanceof ImproperList list) {
      long bytes = OBJECT_BYTES + bytes(list.tail());
      for (int i = 0; i < list.size(); i++) {
        bytes += bytes(list.get(i));
      }
      return bytes;
    } else if (term instanceof NativeRecord record) {
      long bytes = (3L + record.fields().size()) * OBJECT_BYTES;
      for (Term value : record.values()) {
        bytes += bytes(value);
      }
      return bytes;
    }
    return scalarBytes(term);
  }

  private static long listBytes(ListTerm list) {
    if (list.isBytes()) {
      return (long) OBJECT_BYTES + list.size();
    }
    long bytes = OBJECT_BYTES;
    for (int i = 0; i < list.size(); i++) {
      bytes += bytes(list.get(i));
    }
    return bytes;
  }

  private static long scalarBytes(Term term) {
    if (term instanceof IntegerTerm integer) {
      BigInteger big = integer.big();
      return big == null ? OBJECT_BYTES : 3L * OBJECT_BYTES + big.bitLength() / Byte.SIZE;
    } else if (term instanceof BitString bits) {
      return 2L * OBJECT_BYTES + bits.bytes().length();
    } else if (term instanceof OpaqueFun fun) {
      return 2L * OBJECT_BYTES + fun.encoded().length();
    }
    return OBJECT_BYTES;
  }
}
