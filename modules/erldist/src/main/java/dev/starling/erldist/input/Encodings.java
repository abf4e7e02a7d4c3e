package dev.starling.erldist.input;

import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Recognizes the Unicode encoding of a text by its first bytes. */
public final class Encodings {
  private static final int START_BYTES = 4;
  private static final byte[] UTF_8_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

  private Encodings() {}

  /** Without a byte order mark, the zero bytes of the first character tell the encoding. */
  static Charset of(byte[] start) {
    int[] bytes = new int[START_BYTES];
    Arrays.setAll(bytes, i -> i < start.length ? start[i] & 0xff : -1);
    if (bytes[0] == 0 && bytes[1] == 0) {
      return Charset.forName("UTF-32BE");
    }
    if (bytes[1] == 0 || (bytes[0] == 0xff && bytes[1] == 0xfe)) {
      boolean wide = bytes[2] == 0 && bytes[3] == 0;
      return wide ? Charset.forName("UTF-32LE") : StandardCharsets.UTF_16LE;
    }
    if (bytes[0] == 0 || (bytes[0] == 0xfe && bytes[1] == 0xff)) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  /**
   * Returns a text of any length in UTF-8, without a byte order mark. Blocks until its first bytes
   * have arrived. Bytes in UTF-8 pass unchecked; for other invalid bytes, reading throws a {@link
   * CharConversionException}.
   */
  public static InputStream toUtf8(InputStream text) throws IOException {
    PushbackInputStream in = new PushbackInputStream(text, START_BYTES);
    byte[] start = in.readNBytes(START_BYTES);
    in.unread(start);
    Charset charset = of(start);
    if (!charset.equals(StandardCharsets.UTF_8)) {
      in = new PushbackInputStream(new Transcoded(in, charset), START_BYTES);
    }
    byte[] mark = in.readNBytes(UTF_8_MARK.length);
    if (!Arrays.equals(mark, UTF_8_MARK)) {
      in.unread(mark);
    }
    return in;
  }

  private static final class Transcoded extends InputStream {
    private final Reader reader;
    private final Charset charset;
    private final char[] characters = new char[4_096];
    private ByteBuffer pending = ByteBuffer.allocate(0);

    Transcoded(InputStream in, Charset charset) {
      this.reader = new InputStreamReader(in, charset.newDecoder());
      this.charset = charset;
    }

    @Override
    public int read() throws IOException {
      return fill() ? pending.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length > 0 && !fill()) {
        return -1;
      }
      int count = Math.min(length, pending.remaining());
      pending.get(target, offset, count);
      return count;
    }

    private boolean fill() throws IOException {
      if (pending.hasRemaining()) {
        return true;
      }
      try {
        int count = reader.read(characters, 0, characters.length - 1);
        if (count < 0) {
          return false;
        }
        if (Character.isHighSurrogate(characters[count - 1])) {
          characters[count++] = (char) reader.read();
        }
        pending = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(characters, 0, count));
        return true;
      } catch (CharacterCodingException e) {
        throw new CharConversionException(
            "it starts in " + charset + ", but is cut or continues otherwise");
      }
    }

    @Override
    public void close() throws IOException {
      reader.close();
    }
  }
}
