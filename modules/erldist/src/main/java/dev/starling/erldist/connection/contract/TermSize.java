package dev.starling.erldist.connection.contract;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.BitString;
import dev.starling.erldist.term.ImproperList;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.NativeRecord;
import dev.starling.erldist.term.OpaqueFun;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import java.math.BigInteger;

/**
 * Distinguishes large terms from small ones without encoding them. It adds up the minimum size of
 * each part and stops at the limit, so a large term costs no more than one of the limit's size.
 */
public final class TermSize {
  private static final int INTEGER_BYTES = 2;
  private static final int TAG_AND_LENGTH_BYTES = 5;
  private static final int IDENTIFIER_BYTES = 16;

  private final int limit;
  private long bytes;

  private TermSize(int limit) {
    this.limit = limit;
  }

  /**
   * Returns whether {@code term} takes more than {@code limit} bytes in external term format. If
   * the result is false, the term may still be slightly larger than the limit.
   */
  public static boolean exceeds(Term term, int limit) {
    if (term instanceof BinaryTerm binary) {
      return binary.length() > limit;
    }
    TermSize size = new TermSize(limit);
    size.add(term, 0);
    return size.bytes > limit;
  }

  private void add(Term term, int depth) {
    if (depth > Terms.MAX_DEPTH) {
      // The encoder rejects such a term, so its size does not matter.
      return;
    }
    if (term instanceof TupleTerm tuple) {
      bytes += 2;
      for (int i = 0; i < tuple.arity() && bytes <= limit; i++) {
        add(tuple.get(i), depth + 1);
      }
    } else if (term instanceof ListTerm list) {
      addList(list, depth);
    } else if (term instanceof MapTerm map) {
      bytes += TAG_AND_LENGTH_BYTES;
      for (int i = 0; i < map.size() && bytes <= limit; i++) {
        add(map.keyAt(i), depth + 1);
        add(map.valueAt(i), depth + 1);
      }
    } else if (term instanceof ImproperList list) {
      bytes += TAG_AND_LENGTH_BYTES;
      for (int i = 0; i < list.size() && bytes <= limit; i++) {
        add(list.get(i), depth + 1);
      }
      add(list.tail(), depth + 1);
    } else if (term instanceof NativeRecord record) {
      bytes += TAG_AND_LENGTH_BYTES;
      for (int i = 0; i < record.fields().size() && bytes <= limit; i++) {
        bytes += scalar(record.fields().get(i));
        add(record.values().get(i), depth + 1);
      }
    } else {
      bytes += scalar(term);
    }
  }

  private void addList(ListTerm list, int depth) {
    int size = list.size();
    if (list.isBytes()) {
      bytes += 1 + size;
      return;
    }
    bytes += TAG_AND_LENGTH_BYTES;
    for (int i = 0; i < size && bytes <= limit; i++) {
      add(list.get(i), depth + 1);
    }
  }

  private static int scalar(Term term) {
    if (term instanceof BinaryTerm binary) {
      return TAG_AND_LENGTH_BYTES + binary.length();
    }
    if (term instanceof Atom atom) {
      return 2 + atom.utf8Length();
    }
    if (term instanceof IntegerTerm integer) {
      BigInteger big = integer.big();
      return big == null ? INTEGER_BYTES : big.bitLength() / Byte.SIZE;
    }
    if (term instanceof BitString bits) {
      return TAG_AND_LENGTH_BYTES + bits.bytes().length();
    }
    return term instanceof OpaqueFun fun ? fun.encoded().length() : IDENTIFIER_BYTES;
  }
}
