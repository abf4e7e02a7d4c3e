package dev.starling.erldist.epmd;

/**
 * Thrown for data that violates the EPMD protocol. The message gives the offset, the problem and
 * the limit.
 */
final class EpmdFormatException extends Exception {
  private static final long serialVersionUID = 1L;

  EpmdFormatException(String what, int offset) {
    // No stack trace: a peer can cause this exception at any rate, and the position in our code
    // does not help.
    super(what + " (at byte " + offset + ")", null, false, false);
  }
}
