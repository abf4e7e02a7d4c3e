package dev.starling.erldist.codec;

import dev.starling.erldist.term.Terms;

/**
 * The limits of a decoder. Every length is also checked against the bytes available, so these
 * limits matter only for large input, or for input that decompresses to something large.
 *
 * @param maxDepth maximum nesting of containers, 1 to {@link Terms#MAX_DEPTH}. Decoding, encoding,
 *     comparing and printing recurse to this depth
 * @param maxElements maximum number of elements in all tuples, lists and maps of one term together
 * @param maxInflatedBytes maximum size of a compressed term after decompression
 */
public record TermLimits(int maxDepth, int maxElements, int maxInflatedBytes) {
  /** Depth 256, 4,194,304 elements, 64 MiB after decompression. */
  public static final TermLimits DEFAULT = new TermLimits(Terms.MAX_DEPTH, 1 << 22, 1 << 26);

  public TermLimits {
    if (maxDepth < 1 || maxDepth > Terms.MAX_DEPTH) {
      throw new IllegalArgumentException(
          "maxDepth is 1 to " + Terms.MAX_DEPTH + ", got " + maxDepth);
    }
    if (maxElements < 0 || maxInflatedBytes < 0) {
      throw new IllegalArgumentException(
          "limits must not be negative, got "
              + maxElements
              + " elements, "
              + maxInflatedBytes
              + " inflated bytes");
    }
  }
}
