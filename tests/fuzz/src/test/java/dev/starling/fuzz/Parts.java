package dev.starling.fuzz;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Several byte arrays in one input. A mark separates them instead of a length, so that a part can
 * grow and shrink without damage to the others.
 */
public final class Parts {
  private static final byte[] MARK = {'<', '|', '|', '>'};

  private Parts() {}

  public static byte[] join(List<byte[]> parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      out.writeBytes(part);
      out.writeBytes(MARK);
    }
    return out.toByteArray();
  }

  public static List<byte[]> split(byte[] input) {
    List<byte[]> parts = new ArrayList<>();
    int from = 0;
    for (int at = 0; at + MARK.length <= input.length; at++) {
      if (input[at] == MARK[0]
          && Arrays.equals(input, at, at + MARK.length, MARK, 0, MARK.length)) {
        parts.add(Arrays.copyOfRange(input, from, at));
        from = at + MARK.length;
      }
    }
    if (from < input.length) {
      parts.add(Arrays.copyOfRange(input, from, input.length));
    }
    return parts;
  }
}
