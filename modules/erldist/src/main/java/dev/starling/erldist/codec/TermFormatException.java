package dev.starling.erldist.codec;

/**
 * Thrown for bytes that are not a valid term, or for a term that exceeds the limits of the decoder.
 * Has no stack trace: peers can cause it at any rate, and offset and tag are more useful.
 */
public final class TermFormatException extends Exception {
  /** The value of {@link #tag()} if no tag had been read. */
  public static final int NO_TAG = -1;

  private static final long serialVersionUID = 1L;

  private final int offset;
  private final int tag;

  TermFormatException(String problem, int offset, int tag) {
    super(
        problem + " (at offset " + offset + (tag == NO_TAG ? ")" : ", in tag " + tag + ")"),
        null,
        false,
        false);
    this.offset = offset;
    this.tag = tag;
  }

  /**
   * Returns the offset of the invalid tag: in bytes from the first byte decoded, or from the first
   * decompressed byte if the term was compressed.
   */
  public int offset() {
    return offset;
  }

  /** Returns the invalid tag (0–255), or {@link #NO_TAG}. */
  public int tag() {
    return tag;
  }
}
