package dev.starling.erldist.codec;

/** The tags of the external term format, named as in its specification. */
final class Tag {
  static final int VERSION = 131;

  static final int RECORD = 67;
  static final int DISTRIBUTION_HEADER = 68;
  static final int NEW_FLOAT = 70;
  static final int BIT_BINARY = 77;
  static final int COMPRESSED = 80;
  static final int ATOM_CACHE_REF = 82;
  static final int NEW_PID = 88;
  static final int NEW_PORT = 89;
  static final int NEWER_REFERENCE = 90;
  static final int SMALL_INTEGER = 97;
  static final int INTEGER = 98;
  static final int FLOAT = 99;
  static final int ATOM = 100;
  static final int REFERENCE = 101;
  static final int PORT = 102;
  static final int PID = 103;
  static final int SMALL_TUPLE = 104;
  static final int LARGE_TUPLE = 105;
  static final int NIL = 106;
  static final int STRING = 107;
  static final int LIST = 108;
  static final int BINARY = 109;
  static final int SMALL_BIG = 110;
  static final int LARGE_BIG = 111;
  static final int NEW_FUN = 112;
  static final int EXPORT = 113;
  static final int NEW_REFERENCE = 114;
  static final int SMALL_ATOM = 115;
  static final int MAP = 116;
  static final int FUN = 117;
  static final int ATOM_UTF8 = 118;
  static final int SMALL_ATOM_UTF8 = 119;
  static final int V4_PORT = 120;
  static final int LOCAL = 121;

  private Tag() {}

  /** Returns the reason why the decoder does not accept {@code tag}. */
  static String refusal(int tag) {
    return switch (tag) {
      case ATOM_CACHE_REF -> "a reference to the atom cache, which this node does not support";
      case DISTRIBUTION_HEADER -> "a distribution header, which this node does not support";
      case COMPRESSED -> "a compressed term is allowed only directly after the version byte";
      case VERSION -> "a version byte is not allowed inside a term";
      case FUN -> "a fun in the old form, which OTP 23 removed";
      case LOCAL -> "a term in the local format of another node, which only that node can decode";
      default -> "no term begins with this tag";
    };
  }
}
