package dev.starling.app.cli.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.erldist.input.Controls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Makes text from other nodes safe to print on a terminal. */
public final class Printable {
  private static final char ELLIPSIS = '…';

  /** The character by which the JVM replaces what it cannot decode. */
  private static final char REPLACEMENT = '\ufffd';

  public static final String NOT_DECODED =
      "the locale is not UTF-8, or the text is not, so some characters cannot be decoded; set"
          + " LC_ALL=C.UTF-8, and pass UTF-8";

  private Printable() {}

  /**
   * Returns false if the JVM has replaced characters of an argument or variable, because it or the
   * locale is not UTF-8.
   */
  public static boolean isDecoded(String text) {
    return text.indexOf(REPLACEMENT) < 0
        || ("UTF-8".equals(System.getProperty("sun.jnu.encoding"))
            && !hasReplaced(Path.of("/proc/self/cmdline"), text)
            && !hasReplaced(Path.of("/proc/self/environ"), text));
  }

  /** The character is legal in a key, so only the bytes of the process tell who has written it. */
  static boolean hasReplaced(Path strings, String text) {
    try {
      byte[] bytes = Files.readAllBytes(strings);
      return new String(bytes, UTF_8).contains(text)
          && !new String(bytes, ISO_8859_1).contains(new String(text.getBytes(UTF_8), ISO_8859_1));
    } catch (IOException e) {
      return false; // Other systems than Linux.
    }
  }

  /** Escapes the characters that a terminal would interpret, as JSON does. */
  public static String of(String text) {
    return Controls.escaped(text);
  }

  /** Truncates {@code text} to {@code length} characters, including an ellipsis. */
  public static String shorten(String text, int length) {
    if (text.length() <= length) {
      return text;
    }
    int end = Character.isHighSurrogate(text.charAt(length - 2)) ? length - 2 : length - 1;
    return text.substring(0, end) + ELLIPSIS;
  }
}
