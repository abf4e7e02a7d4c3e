package dev.starling.discovery.internal;

import java.io.IOException;
import java.io.InputStream;

/** An input stream whose subclasses implement only reads of blocks. */
public abstract class BlockInput extends InputStream {
  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public final int read(byte[] into, int offset, int length) throws IOException {
    return length == 0 ? 0 : readBlock(into, offset, length);
  }

  /** Same as {@link InputStream#read(byte[], int, int)}, with a length above 0. */
  protected abstract int readBlock(byte[] into, int offset, int length) throws IOException;
}
