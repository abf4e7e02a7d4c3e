package dev.starling.erldist.term;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Prints terms, and extracts values of an expected type. */
public final class Terms {
  /**
   * Maximum nesting of containers, empty ones not counted. All operations on terms support this
   * depth on a stack of 512 KiB. Deeper terms can be created, but not decoded or encoded.
   */
  public static final int MAX_DEPTH = 256;

  /** Erlang's order of map keys. Consistent with equals. */
  public static final Comparator<Term> KEY_ORDER = TermOrder::compare;

  private static final int MAX_PRINTED_CHARACTERS = 2_000;
  private static final int MAX_QUOTED_CHARACTERS = 100;

  private Terms() {}

  private static @Nullable String strictUtf8(BinaryTerm binary) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(binary.toByteBuffer()).toString();
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  private static void checkDepth(int depth) {
    if (depth >= MAX_DEPTH) {
      throw new IllegalArgumentException("nested deeper than " + MAX_DEPTH);
    }
  }

  /**
   * Returns {@code term} in Erlang's syntax, truncated to 2,000 characters and 64 levels; {@code
   * ...} marks omitted parts. Lists and binaries of printable characters are printed as text.
   * Identifiers and funs, which have no syntax, are printed as {@code #Pid<node.id.serial>} and
   * similar.
   */
  public static String toErlang(Term term) {
    return toErlang(term, MAX_PRINTED_CHARACTERS);
  }

  /** Same as {@link #toErlang(Term)}, but with at most {@code maxCharacters} characters. */
  public static String toErlang(Term term, int maxCharacters) {
    return new TermPrinter(maxCharacters).print(term);
  }

  /**
   * Returns the value of an integer.
   *
   * @throws IllegalArgumentException if {@code term} is not an integer that fits into a {@code
   *     long}
   */
  public static long integer(Term term) {
    if (term instanceof IntegerTerm integer && integer.isLong()) {
      return integer.small();
    }
    throw expected("an integer of at most 64 bits", term);
  }

  /**
   * Returns {@code term} as a tuple.
   *
   * @throws IllegalArgumentException if it is not a tuple of {@code arity} elements
   */
  public static TupleTerm tuple(Term term, int arity) {
    if (term instanceof TupleTerm tuple && tuple.arity() == arity) {
      return tuple;
    }
    throw expected("a tuple of " + arity + " elements", term);
  }

  /**
   * Returns the text of Erlang character data: a UTF-8 binary, or an arbitrarily nested list of
   * code points and such binaries.
   *
   * @throws IllegalArgumentException for any other term, and for malformed UTF-8
   */
  public static String text(Term term) {
    StringBuilder text = new StringBuilder();
    appendText(term, term, text, 0);
    return text.toString();
  }

  private static void appendText(Term part, Term whole, StringBuilder text, int depth) {
    if (part instanceof BinaryTerm binary) {
      String decoded = strictUtf8(binary);
      if (decoded == null) {
        throw expected("text in UTF-8", whole);
      }
      text.append(decoded);
    } else if (part instanceof IntegerTerm integer
        && depth > 0
        && integer.isLong()
        && isCharacter(integer.small())) {
      text.appendCodePoint((int) integer.small());
    } else if (part instanceof ListTerm list) {
      for (int i = 0; i < list.size(); i++) {
        checkDepth(depth);
        appendText(list.get(i), whole, text, depth + 1);
      }
    } else if (part instanceof ImproperList list && list.tail() instanceof BinaryTerm) {
      checkDepth(depth);
      for (int i = 0; i < list.size(); i++) {
        appendText(list.get(i), whole, text, depth + 1);
      }
      appendText(list.tail(), whole, text, depth + 1);
    } else {
      throw expected("text (a binary, or a list of characters and binaries)", whole);
    }
  }

  private static boolean isCharacter(long value) {
    return value >= 0
        && value <= Character.MAX_CODE_POINT
        && !(value >= Character.MIN_SURROGATE && value <= Character.MAX_SURROGATE);
  }

  private static IllegalArgumentException expected(String what, Term term) {
    return new IllegalArgumentException(
        "expected " + what + ", got " + toErlang(term, MAX_QUOTED_CHARACTERS));
  }
}
