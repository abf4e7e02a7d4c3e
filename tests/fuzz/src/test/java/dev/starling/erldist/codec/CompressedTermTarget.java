package dev.starling.erldist.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.term.Term;
import dev.starling.fuzz.Target;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.Inflater;

/**
 * What follows the tag of a compressed term. It is decoded as it is, and again with the size and
 * the checksum of the data that it really contains. The result is the term in that data.
 */
public final class CompressedTermTarget implements Target {
  private static final int MAX_BYTES = 4_096;
  private static final TermLimits LIMITS = new TermLimits(64, MAX_BYTES, MAX_BYTES);
  private static final int ZLIB_HEADER_BYTES = 2;

  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    for (byte[] term : new TermTarget().seeds().subList(0, 20)) {
      seeds.add(compress(term));
    }
    return seeds;
  }

  @Override
  public boolean check(byte[] input) throws IOException {
    byte[] content = inflate(input);
    return decodes(input, content) || decodes(compress(content), content);
  }

  private static boolean decodes(byte[] compressed, byte[] content) {
    ByteBuf in = Unpooled.buffer().writeByte(Tag.VERSION).writeByte(Tag.COMPRESSED);
    try {
      Term term = new TermDecoder(LIMITS).decodeExternal(in.writeBytes(compressed));
      assertEquals(TermTarget.decode(content), term);
      return true;
    } catch (TermFormatException e) {
      return false;
    }
  }

  private static byte[] compress(byte[] content) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(content.length).array());
    try (DeflaterOutputStream deflater = new DeflaterOutputStream(out)) {
      deflater.write(content);
    }
    return out.toByteArray();
  }

  /** Returns the data, whatever the size, the header and the checksum say. */
  private static byte[] inflate(byte[] input) {
    int start = Math.min(input.length, Integer.BYTES + ZLIB_HEADER_BYTES);
    Inflater inflater = new Inflater(true);
    try {
      inflater.setInput(input, start, input.length - start);
      byte[] content = new byte[MAX_BYTES];
      return Arrays.copyOf(content, inflater.inflate(content));
    } catch (DataFormatException e) {
      return new byte[0];
    } finally {
      inflater.end();
    }
  }

  @Override
  public long maxAllocatedBytes(int length) {
    return 200L * MAX_BYTES + 10L * length;
  }
}
