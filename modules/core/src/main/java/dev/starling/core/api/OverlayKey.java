package dev.starling.core.api;

import dev.starling.core.mapping.Texts;
import dev.starling.crdt.Sized;

/**
 * The key of an entry in the shared state.
 *
 * @param kind the kind of entry; each kind has its own ids
 * @param id 1 to 255 bytes of UTF-8
 */
public record OverlayKey(OverlayKind kind, String id) implements Comparable<OverlayKey>, Sized {
  /** This object, and the share of an entry in the store. */
  private static final int ENTRY_BYTES = 100;

  /** An entry of a collection is in a hash table and, once listed, with a second id in a tree. */
  private static final int INDEX_BYTES = 70;

  /** Equal on all nodes, since replicas compare their stores in the order of hash codes. */
  @Override
  public int hashCode() {
    return 31 * id.hashCode() + kind.name().hashCode();
  }

  /** Includes everything that an entry takes beside its value. */
  @Override
  public long heapBytes() {
    long idBytes = ValueSize.heapBytes(id);
    return ENTRY_BYTES + idBytes + (isShared() ? INDEX_BYTES + idBytes : 0);
  }

  /** Returns whether the entry belongs to a named map, set or counter. */
  boolean isShared() {
    return kind == OverlayKind.ANNOTATION && !id.isEmpty() && id.charAt(0) == Texts.SHARED_MARK;
  }

  /**
   * Compares by kind, then by id. This keeps look-ups in a {@code HashMap} fast even if keys were
   * chosen to collide.
   */
  @Override
  public int compareTo(OverlayKey that) {
    int order = kind.compareTo(that.kind);
    return order != 0 ? order : id.compareTo(that.id);
  }
}
