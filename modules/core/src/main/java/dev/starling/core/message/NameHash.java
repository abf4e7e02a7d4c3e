package dev.starling.core.message;

/** Hashes a node name to a 64-bit id. The hash is part of the wire format and must not change. */
public final class NameHash {
  private NameHash() {}

  /** Applies FNV-1a to the characters of the name, and then {@link #mix}. */
  public static long of(String name) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash ^ name.charAt(i)) * 0x100000001b3L;
    }
    return mix(hash);
  }

  /** Returns the id of one process of the node with this id. */
  public static long ofProcess(long id, long creation) {
    return mix(id + creation);
  }

  /** Maps similar numbers to very different ones. */
  public static long mix(long value) {
    return (value ^ (value >>> 29)) * 0xbf58476d1ce4e5b9L;
  }
}
