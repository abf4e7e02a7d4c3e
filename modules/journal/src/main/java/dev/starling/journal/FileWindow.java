package dev.starling.journal;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/** Reads a file through a buffer that moves with the position. */
final class FileWindow {
  private static final int WINDOW_BYTES = 64 << 10;

  /** More read errors than this are a failing disk, from which a later start may read it all. */
  private static final int MAX_BAD_SECTORS = 256;

  static final int SECTOR_BYTES = 512;

  private final Set<Long> badSectors = new HashSet<>();
  private boolean skipsBadSectors;
  private final StorageFile file;
  private final long size;
  private ByteBuffer window;
  private long start;

  FileWindow(StorageFile file) throws IOException {
    this.file = file;
    this.size = file.size();
    this.window = ByteBuffer.allocate((int) Math.min(WINDOW_BYTES, size)).limit(0);
  }

  /** Returns a window in which a few unreadable sectors appear as zeros. */
  static FileWindow skippingBadSectors(StorageFile file) throws IOException {
    FileWindow window = new FileWindow(file);
    window.skipsBadSectors = true;
    return window;
  }

  long size() {
    return size;
  }

  /**
   * Returns {@code length} bytes at {@code position}, which the file must have. The buffer is valid
   * until the next call.
   */
  ByteBuffer at(long position, int length) throws IOException {
    int offset = offsetOf(position, length);
    return window.slice(offset, length);
  }

  int intAt(long position) throws IOException {
    int offset = offsetOf(position, Integer.BYTES);
    return window.getInt(offset);
  }

  private int offsetOf(long position, int length) throws IOException {
    if (position < start || position + length > start + window.limit()) {
      fill(position, length);
    }
    return (int) (position - start);
  }

  private void fill(long position, int length) throws IOException {
    if (length > window.capacity()) {
      window = ByteBuffer.allocate(length);
    }
    window.clear().limit((int) Math.min(window.capacity(), size - position));
    try {
      readFully(window, position);
    } catch (IOException e) {
      if (!skipsBadSectors) {
        throw e;
      }
      fillBySectors(position);
    }
    start = position;
  }

  private void fillBySectors(long position) throws IOException {
    for (int done = 0; done < window.limit(); ) {
      long at = position + done;
      int bytes = (int) Math.min(SECTOR_BYTES - at % SECTOR_BYTES, window.limit() - done);
      try {
        readFully(window.slice(done, bytes), at);
      } catch (IOException e) {
        badSectors.add(at / SECTOR_BYTES);
        if (badSectors.size() > MAX_BAD_SECTORS) {
          throw e;
        }
        window.put(done, new byte[bytes]);
      }
      done += bytes;
    }
  }

  private void readFully(ByteBuffer target, long position) throws IOException {
    while (target.hasRemaining()) {
      if (file.read(target, position + target.position()) < 0) {
        throw new EOFException("ends before its length of " + size);
      }
    }
  }
}
