package dev.starling.erldist.term;

/**
 * A bit string whose length is not a multiple of eight. Of the last byte, only the {@code lastBits}
 * (1–7) most significant bits belong to it; the others are zero.
 */
public record BitString(BinaryTerm bytes, int lastBits) implements Term {
  public BitString {
    if (lastBits < 1 || lastBits > 7 || bytes.length() == 0) {
      throw new IllegalArgumentException(
          "the last byte of a bit string must have 1 to 7 bits, got " + lastBits);
    }
    int unused = bytes.byteAt(bytes.length() - 1) & (0xff >>> lastBits);
    if (unused != 0) {
      throw new IllegalArgumentException("the unused bits of a bit string must be zero");
    }
  }

  @Override
  public String toString() {
    return Terms.toErlang(this);
  }
}
