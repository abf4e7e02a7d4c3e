package dev.starling.app.cli.data;

import dev.starling.erldist.input.TextFile;
import dev.starling.erldist.internal.Causes;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** A backup from a file or from standard input, unpacked if it is in gzip. */
final class BackupInput extends FilterInputStream {
  private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};
  private static final int BUFFER_BYTES = 1 << 16;

  private final String name;
  private long size;

  private BackupInput(InputStream in, String name) {
    super(in);
    this.name = name;
  }

  /** Opens a file, or standard input for "-". Waits for its first bytes. */
  static BackupInput open(Path file) throws IOException {
    Source source = new Source(isStandardInput(file) ? System.in : TextFile.open(file));
    BackupInput input = new BackupInput(source, nameOf(file));
    try {
      byte[] start = source.readNBytes(GZIP_MAGIC.length);
      source.unread(start);
      if (Arrays.equals(start, GZIP_MAGIC)) {
        input.in = new Members(source);
      } else if (!isStandardInput(file)) {
        input.size = Files.size(file);
      }
      return input;
    } catch (IOException e) {
      source.close();
      throw input.explained(e);
    }
  }

  private static boolean isStandardInput(Path file) {
    return file.toString().equals("-");
  }

  /** Returns the name for messages. */
  static String nameOf(Path file) {
    return isStandardInput(file) ? "standard input" : file.toString();
  }

  /** Returns the number of bytes; 0 if it is not known in advance. */
  long size() {
    return size;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    try {
      return in.read(into, offset, length);
    } catch (IOException e) {
      throw explained(e);
    }
  }

  @Override
  public int available() {
    return 0;
  }

  private IOException explained(IOException failure) {
    if (failure instanceof EOFException) {
      return new IOException(name + " is incomplete: its gzip data end too early", failure);
    }
    String what =
        failure instanceof ZipException ? " has damaged gzip data: " : " cannot be read: ";
    return new IOException(name + what + Causes.describe(failure), failure);
  }

  /** {@link GZIPInputStream} calls itself for each empty member, until the stack overflows. */
  private static final class Members extends GZIPInputStream {
    private static final int MAX_EMPTY_IN_A_ROW = 100;

    private int depth;

    Members(InputStream in) throws IOException {
      super(in, BUFFER_BYTES);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (depth > MAX_EMPTY_IN_A_ROW) {
        throw new ZipException("more than " + MAX_EMPTY_IN_A_ROW + " members in a row are empty");
      }
      depth++;
      try {
        return super.read(into, offset, length);
      } finally {
        depth--;
      }
    }
  }

  private static final class Source extends PushbackInputStream {
    Source(InputStream in) {
      super(in, GZIP_MAGIC.length);
    }

    /** Otherwise {@link GZIPInputStream} ends after a member if a pipe is empty at that moment. */
    @Override
    public int available() {
      return 1;
    }
  }
}
