package dev.starling.server.internal;

import dev.starling.erldist.input.TextFile;
import dev.starling.server.backup.BackupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.util.zip.CRC32C;

/**
 * Passes text on, at most one line in each read, so that its position is that of the parser. Keeps
 * a checksum of all bytes in UTF-8 except line ends and a byte order mark, which editors and
 * transfers change.
 */
public final class CheckedLines extends InputStream {
  /** The JSON of a value is at most seven times as long as its 64 KiB on the wire. */
  public static final int MAX_RECORD_BYTES = 1 << 20;

  private final InputStream in;
  private final byte[] buffer = new byte[1 << 16];
  private final CRC32C checksum = new CRC32C();
  private int position;
  private int end;
  private long line;
  private boolean atLineStart = true;
  private long checksumBeforeLine;
  private int recordBytes;
  private long bytes;

  CheckedLines(InputStream in) throws IOException {
    this.in = TextFile.toUtf8(in);
  }

  /** Returns the number of the current line, counted from 1. */
  long line() {
    return line;
  }

  /** Returns how many bytes were passed on. */
  long bytes() {
    return bytes;
  }

  /** Returns the CRC-32C of the lines before the current one. */
  long checksumBeforeLine() {
    return checksumBeforeLine;
  }

  /** Returns whether a read has reached the end of the input. */
  boolean hasEnded() {
    return end == 0;
  }

  /** Allows another {@link #MAX_RECORD_BYTES}. */
  void beginRecord() {
    recordBytes = 0;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (position == end) {
      position = 0;
      try {
        end = Math.max(0, in.read(buffer));
      } catch (CharacterCodingException e) {
        throw new BackupException("is damaged: it is cut, or changes its encoding");
      }
      if (end == 0) {
        return -1;
      }
    }
    if (atLineStart) {
      line++;
      checksumBeforeLine = checksum.getValue();
    }
    int limit = Math.min(end, position + length);
    int next = position;
    while (next < limit && buffer[next] != '\n' && buffer[next] != '\r') {
      next++;
    }
    checksum.update(buffer, position, next - position);
    atLineStart = next < limit && buffer[next++] == '\n';
    int count = next - position;
    System.arraycopy(buffer, position, into, offset, count);
    position = next;
    bytes += count;
    recordBytes += count;
    if (recordBytes > MAX_RECORD_BYTES) {
      throw new BackupException("is damaged: line " + line + " has more than 1 MiB");
    }
    return count;
  }
}
