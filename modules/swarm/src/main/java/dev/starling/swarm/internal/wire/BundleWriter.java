package dev.starling.swarm.internal.wire;

import dev.starling.core.message.Lane;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/**
 * Packs the encoded messages for one connection into bundles, which {@code
 * docs/internals/protocols/links.md} describes. A bundle is a sequence of pieces, so that small
 * messages share the headers of Erlang and TCP, and a large one can be overtaken. Not thread-safe.
 */
public final class BundleWriter {
  /** In the first byte of a piece: the number of its lane. */
  static final int LANE = 0x07;

  /** In the first byte of a piece: it is not the last one of its message. */
  static final int MORE = 0x08;

  /** In the first byte of a piece: it continues the deflate stream of the connection. */
  static final int DEFLATED = 0x10;

  /** Ends each flush of a deflate stream, and is left out. */
  static final byte[] FLUSH_END = {0, 0, -1, -1};

  static final int HEAD_BYTES = 3;

  /** Erlang's protocol would divide a larger bundle into fragments. */
  static final int MAX_BUNDLE_BYTES = 16_000;

  /** More than deflate adds to a piece that it cannot compress. */
  private static final int DEFLATE_RESERVE_BYTES = 64;

  /** A bundle with less room is ended, instead of beginning a message with a tiny piece. */
  private static final int MIN_PIECE_BYTES = 512;

  /**
   * About the size of the control message and frame that Erlang's protocol adds to a bundle. A
   * short frame counts the same, as an estimate of the packet around it.
   */
  public static final int ENVELOPE_BYTES = 60;

  /**
   * A larger array is not kept between bundles, because a node may have thousands of connections.
   */
  private static final int KEPT_BYTES = 1_024;

  private static final byte[] EMPTY = {};

  private final Consumer<byte[]> out;
  private final boolean encrypted;
  private final Compressors compressors;
  private final Map<Lane, ByteBuf> unfinished = new EnumMap<>(Lane.class);
  private byte[] bundle = EMPTY;
  private int length;
  private int lastLength;
  private long writtenBytes;
  private Compressors.@Nullable Compressor compressor;
  private boolean compressingControl = true;

  /** Whether the last large piece has kept more than half of its size, as measured numbers do. */
  private boolean dense;

  /**
   * Creates a writer that does not compress.
   *
   * @param out receives each finished bundle
   * @param encrypted whether data of users must stay uncompressed. Otherwise the size of a packet
   *     would tell whether it repeats text of an earlier one
   */
  public BundleWriter(Consumer<byte[]> out, boolean encrypted, Compressors compressors) {
    this.compressors = compressors;
    this.out = out;
    this.encrypted = encrypted;
  }

  /** Sets whether pieces are compressed. */
  public void setCompressing(boolean compressing) {
    if (compressing && compressor == null) {
      compressor = compressors.open();
    } else if (!compressing && compressor != null) {
      compressor.close();
      compressor = null;
    }
  }

  /** Sets whether compression without TLS includes the control lanes, as it does at first. */
  public void setCompressingControl(boolean compressing) {
    compressingControl = compressing;
  }

  /**
   * Writes at most {@code maxBytes} of a message, and copies the rest for {@link #resume}.
   *
   * @return whether all of it was written
   */
  public boolean write(Lane lane, ByteBuf message, int maxBytes) {
    if (writePieces(lane, message, maxBytes)) {
      return true;
    }
    unfinished.put(lane, message.copy());
    return false;
  }

  /** Continues the unfinished message of a lane. Returns whether it is complete. */
  public boolean resume(Lane lane, int maxBytes) {
    ByteBuf rest = Objects.requireNonNull(unfinished.get(lane));
    boolean complete = writePieces(lane, rest, maxBytes);
    if (complete) {
      unfinished.remove(lane);
      rest.release();
    }
    return complete;
  }

  /** Returns what is left of the unfinished message of a lane; 0 if it has none. */
  public int restBytes(Lane lane) {
    ByteBuf rest = unfinished.get(lane);
    return rest == null ? 0 : rest.readableBytes();
  }

  private boolean writePieces(Lane lane, ByteBuf message, int maxBytes) {
    int left = Math.min(message.readableBytes(), maxBytes);
    while (left > 0) {
      if (room() < Math.min(left, MIN_PIECE_BYTES)) {
        flush();
      }
      int bytes = Math.min(left, room());
      writePiece(lane, message, bytes);
      left -= bytes;
    }
    return !message.isReadable();
  }

  private int room() {
    return MAX_BUNDLE_BYTES - HEAD_BYTES - DEFLATE_RESERVE_BYTES - length;
  }

  private void writePiece(Lane lane, ByteBuf message, int bytes) {
    int needed = length + HEAD_BYTES + bytes + DEFLATE_RESERVE_BYTES;
    if (bundle.length < needed) {
      int guess = Math.min(Math.max(2 * bundle.length, lastLength), MAX_BUNDLE_BYTES);
      bundle = Arrays.copyOf(bundle, Math.max(needed, guess));
    }
    boolean deflated =
        compressor != null
            && (encrypted ? lane == Lane.SIGNAL : compressingControl || !lane.isControl());
    int start = length + HEAD_BYTES;
    int size = bytes;
    if (deflated) {
      size = deflate(message, bytes, start);
    } else {
      message.readBytes(bundle, start, bytes);
    }
    int flags = (message.isReadable() ? MORE : 0) | (deflated ? DEFLATED : 0);
    bundle[length] = (byte) (lane.number() | flags);
    bundle[length + 1] = (byte) (size >> 8);
    bundle[length + 2] = (byte) size;
    writtenBytes += (length == 0 ? ENVELOPE_BYTES : 0) + HEAD_BYTES + size;
    length = start + size;
  }

  private int deflate(ByteBuf message, int bytes, int start) {
    ByteBuffer piece = message.readSlice(bytes).nioBuffer();
    Deflater stream = Objects.requireNonNull(compressor).prepare(piece);
    stream.setInput(piece);
    boolean large = bytes >= MIN_PIECE_BYTES;
    stream.setLevel(compressors.levelFor(large && dense));
    // The first call after a change of the level does not flush.
    ByteBuffer output = ByteBuffer.wrap(bundle).position(start);
    int size = stream.deflate(output, Deflater.NO_FLUSH);
    size += stream.deflate(output, Deflater.SYNC_FLUSH) - FLUSH_END.length;
    stream.setInput(EMPTY); // It would keep the whole message in memory.
    dense = large ? 2 * size > bytes : dense;
    return size;
  }

  /** Ends the current bundle, if there is one. */
  public void flush() {
    if (length > 0) {
      byte[] finished = Arrays.copyOf(bundle, length);
      lastLength = length + DEFLATE_RESERVE_BYTES;
      length = 0;
      if (bundle.length > KEPT_BYTES) {
        bundle = EMPTY;
      }
      out.accept(finished);
    }
  }

  /** Returns the bytes of all bundles with their envelopes, including the current one. */
  public long writtenBytes() {
    return writtenBytes;
  }

  /** Frees the memory. Nothing may be written afterwards. */
  public void close() {
    unfinished.values().forEach(ByteBuf::release);
    unfinished.clear();
    setCompressing(false);
  }
}
