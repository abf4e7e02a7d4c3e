package dev.starling.erldist.codec;

/**
 * Thrown for bytes that are not a valid term, or for a term that exceeds the limits of the decoder.
 * Has no stack trace: peers can cause it at any rate, and offset and tag are more useful.
 */
public final class TermFormatException extends Exception {
  /** Stands for the tag if none had been read. */
  public static final int NO_TAG = -1;

  private static final long serialVersionUID = 1L;

  /** The offset counts from the first byte decoded, or from the first one that was decompressed. */
  TermFormatException(String problem, int offset, int tag) {
    super(
        problem + " (at offset " + offset + (tag == NO_TAG ? ")" : ", in tag " + tag + ")"),
        null,
        false,
        false);
  }
}
