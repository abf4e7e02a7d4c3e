package dev.starling.core.view;

import org.jspecify.annotations.Nullable;

/**
 * A map from 64-bit keys to members, with linear probing. A search for paths looks up every link of
 * every member, so keys are not boxed.
 */
final class MemberIndex {
  private static final int FIRST_CAPACITY = 16;

  private long[] keys = new long[FIRST_CAPACITY];
  private @Nullable Member[] members = new Member[FIRST_CAPACITY];
  private int size;

  @Nullable Member get(long key) {
    return members[slot(key)];
  }

  void put(long key, Member member) {
    int slot = slot(key);
    size += members[slot] == null ? 1 : 0;
    keys[slot] = key;
    members[slot] = member;
    if (2 * size > keys.length) {
      grow();
    }
  }

  void remove(long key) {
    int removed = slot(key);
    size -= members[removed] == null ? 0 : 1;
    members[removed] = null;
    // The gap would hide the entries that follow it, so they are placed again.
    for (int slot = next(removed); members[slot] != null; slot = next(slot)) {
      Member member = members[slot];
      members[slot] = null;
      place(keys[slot], member);
    }
  }

  private void grow() {
    long[] oldKeys = keys;
    @Nullable Member[] oldMembers = members;
    keys = new long[2 * oldKeys.length];
    members = new Member[keys.length];
    for (int i = 0; i < oldKeys.length; i++) {
      if (oldMembers[i] != null) {
        place(oldKeys[i], oldMembers[i]);
      }
    }
  }

  private void place(long key, @Nullable Member member) {
    int slot = slot(key);
    keys[slot] = key;
    members[slot] = member;
  }

  /** Returns the slot that has the key, or the free slot in which it belongs. */
  private int slot(long key) {
    int slot = Long.hashCode(key) & (keys.length - 1);
    while (keys[slot] != key && members[slot] != null) {
      slot = next(slot);
    }
    return slot;
  }

  private int next(int slot) {
    return (slot + 1) & (keys.length - 1);
  }
}
