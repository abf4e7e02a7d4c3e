package dev.starling.core.message;

/** The 64-bit hash that stands for a node name in messages. All releases compute the same. */
public final class NameHash {
  private NameHash() {}

  /** Returns FNV-1a of the characters, with the bits mixed once more. */
  public static long of(String name) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash ^ name.charAt(i)) * 0x100000001b3L;
    }
    return mix(hash);
  }

  /** Maps similar numbers to very different ones. */
  public static long mix(long value) {
    return (value ^ (value >>> 29)) * 0xbf58476d1ce4e5b9L;
  }
}
