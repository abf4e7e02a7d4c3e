package dev.starling.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Storage}. */
public interface StorageFile extends Closeable {
  long size() throws IOException;

  /** Reads at least one byte, or returns -1 at the end of the file. */
  int read(ByteBuffer target, long position) throws IOException;

  /** Appends some of the bytes to the file, and returns how many. */
  int write(ByteBuffer source) throws IOException;

  /** Makes the contents and the length of the file durable. */
  void force() throws IOException;

  /** Truncates the file to {@code size} bytes. */
  void truncate(long size) throws IOException;
}
