package dev.starling.erldist.epmd;

import dev.starling.erldist.term.BinaryTerm;
import org.jspecify.annotations.Nullable;

/**
 * The entry of one node in an EPMD.
 *
 * @param name the part of the node name before the {@code @}
 * @param port the TCP port on which the node accepts connections
 * @param nodeType {@link #VISIBLE} or {@link #HIDDEN}; other values are preserved
 * @param protocol 0 for TCP
 * @param highestVersion the highest distribution version that the node supports
 * @param lowestVersion the lowest distribution version that the node supports
 * @param extra reserved by the protocol, empty in practice
 */
public record NodeEntry(
    String name,
    int port,
    int nodeType,
    int protocol,
    int highestVersion,
    int lowestVersion,
    BinaryTerm extra) {

  public static final int VISIBLE = 77;
  public static final int HIDDEN = 72;

  /** The versions that current OTP releases register. */
  public static final int HIGHEST_VERSION = 6;

  public static final int LOWEST_VERSION = 5;

  /** Maximum length of an atom, in characters (code points). */
  static final int MAX_NAME_CHARACTERS = 255;

  /** Maximum length of a name and of {@code extra}, in bytes: 255 characters of at most 4 bytes. */
  static final int MAX_BYTES = 4 * MAX_NAME_CHARACTERS;

  private static final BinaryTerm NO_EXTRA = BinaryTerm.wrap(new byte[0]);

  public NodeEntry {
    String problem = problemWith(name);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    if (port < 0 || port > 0xffff) {
      throw new IllegalArgumentException("a port is 0 to 65535, got " + port);
    }
    if (extra.length() > MAX_BYTES) {
      throw new IllegalArgumentException(
          "extra data has at most " + MAX_BYTES + " bytes, got " + extra.length());
    }
  }

  /** Creates the entry of a node that this library runs. */
  public static NodeEntry of(String name, int port, boolean hidden) {
    return new NodeEntry(
        name, port, hidden ? HIDDEN : VISIBLE, 0, HIGHEST_VERSION, LOWEST_VERSION, NO_EXTRA);
  }

  /**
   * Returns why {@code name} cannot be registered, or null if it can. Spaces and control characters
   * are rejected, because they could forge lines in the list of names, which is plain text.
   */
  static @Nullable String problemWith(String name) {
    if (name.isEmpty()) {
      return "the name is empty";
    }
    if (name.codePointCount(0, name.length()) > MAX_NAME_CHARACTERS) {
      return "a name has at most " + MAX_NAME_CHARACTERS + " characters";
    }
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c <= ' ' || c == 0x7f || c == '@') {
        return "a name has no space, control character or @, got character " + (int) c;
      }
    }
    return null;
  }
}
