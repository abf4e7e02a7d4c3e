package dev.starling.erldist.term;

import java.util.Arrays;

/**
 * A reference of 1 to 5 unsigned 32-bit words, in wire order. As in Erlang, missing words at the
 * end count as zero in comparisons.
 */
public final class Reference implements Term, Comparable<Reference> {
  public static final int MAX_WORDS = 5;

  private final Atom node;
  private final long creation;
  private final int[] words;

  private Reference(Atom node, long creation, int[] words) {
    if (words.length < 1 || words.length > MAX_WORDS) {
      throw new IllegalArgumentException(
          "a reference has 1 to " + MAX_WORDS + " words, got " + words.length);
    }
    UnsignedInts.checkUnsigned("creation", creation);
    this.node = node;
    this.creation = creation;
    this.words = words;
  }

  public static Reference of(Atom node, long creation, int... words) {
    return new Reference(node, creation, words.clone());
  }

  /**
   * Returns a reference that uses {@code words} without copying. The caller must not change the
   * array afterwards.
   */
  public static Reference wrap(Atom node, long creation, int[] words) {
    return new Reference(node, creation, words);
  }

  public Atom node() {
    return node;
  }

  /** Returns the creation, an unsigned 32-bit number. */
  public long creation() {
    return creation;
  }

  public int wordCount() {
    return words.length;
  }

  public int word(int index) {
    return words[index];
  }

  /** Returns the number of words, without zeros at the end. */
  private int significant() {
    int count = words.length;
    while (count > 0 && words[count - 1] == 0) {
      count--;
    }
    return count;
  }

  int compareWords(Reference that) {
    return Arrays.compareUnsigned(words, 0, significant(), that.words, 0, that.significant());
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Reference that
            && creation == that.creation
            && compareWords(that) == 0
            && node.equals(that.node));
  }

  @Override
  public int hashCode() {
    int hash = UnsignedInts.hash(node.hashCode(), creation);
    for (int i = significant() - 1; i >= 0; i--) {
      hash = 31 * hash + words[i];
    }
    return hash;
  }

  /**
   * Compares in the order of map keys. {@link java.util.HashMap} uses this order for keys with
   * equal hash codes, which a peer could choose on purpose.
   */
  @Override
  public int compareTo(Reference that) {
    return TermOrder.compare(this, that);
  }

  @Override
  public String toString() {
    return Terms.toErlang(this);
  }
}
