package dev.starling.testkit.disk;

import java.util.Arrays;
import java.util.BitSet;
import java.util.random.RandomGenerator;

/** The contents of a file, both as processes see them and as they are on disk. */
final class Inode {
  private final int pageBytes;
  private byte[] current = new byte[0];
  private byte[] synced = new byte[0];

  /** Pages that are not written to disk yet. */
  private final BitSet dirty = new BitSet();

  Inode(int pageBytes) {
    this.pageBytes = pageBytes;
  }

  Inode(int pageBytes, byte[] contents) {
    this(pageBytes);
    current = contents;
    synced = contents;
  }

  int size() {
    return current.length;
  }

  byte[] current() {
    return current;
  }

  byte[] synced() {
    return synced;
  }

  void append(byte[] bytes) {
    int end = current.length;
    current = Arrays.copyOf(current, end + bytes.length);
    System.arraycopy(bytes, 0, current, end, bytes.length);
    touch(end, current.length);
  }

  void truncate(int size) {
    if (size < current.length) {
      current = Arrays.copyOf(current, size);
      dirty.clear((size + pageBytes - 1) / pageBytes, Integer.MAX_VALUE);
    }
  }

  private void touch(int from, int to) {
    if (from < to) {
      dirty.set(from / pageBytes, (to - 1) / pageBytes + 1);
    }
  }

  void force() {
    synced = written(dirty, current.length);
    dirty.clear();
  }

  /**
   * Marks all pages as clean without writing them, like Linux after a failed fsync. They are
   * written only if they change again.
   */
  void failToForce() {
    dirty.clear();
  }

  /**
   * Simulates a power failure: a random part of the unsynced pages is written, and the file gets a
   * length between the synced and the current one.
   */
  void crash(RandomGenerator random) {
    BitSet survivors = new BitSet();
    int chance = random.nextInt(5);
    dirty.stream().filter(page -> random.nextInt(4) < chance).forEach(survivors::set);
    int size =
        switch (random.nextInt(3)) {
          case 0 -> synced.length;
          case 1 -> current.length;
          default ->
              Math.min(synced.length, current.length)
                  + random.nextInt(Math.abs(synced.length - current.length) + 1);
        };
    synced = written(survivors, size);
    current = synced;
    dirty.clear();
  }

  private byte[] written(BitSet pages, int size) {
    byte[] result = Arrays.copyOf(synced, size);
    pages.stream()
        .forEach(page -> {
          int from = page * pageBytes;
          int to = Math.min(from + pageBytes, Math.min(size, current.length));
          if (from < to) {
            System.arraycopy(current, from, result, from, to - from);
          }
        });
    return result;
  }
}
