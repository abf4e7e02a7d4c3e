package dev.starling.swarm.internal.wire;

import static dev.starling.swarm.internal.wire.BundleWriter.FLUSH_END;
import static dev.starling.swarm.internal.wire.BundleWriter.MAX_BUNDLE_BYTES;

import dev.starling.core.message.Lane;
import dev.starling.erldist.bytes.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/** Restores the messages of one connection from the bundles of a {@link BundleWriter}. */
public final class BundleReader {
  private static final Lane[] LANES = Lane.values();
  private static final int KNOWN_FLAGS =
      BundleWriter.LANE | BundleWriter.MORE | BundleWriter.DEFLATED;

  private final int maxMessageBytes;
  private final long maxHeldBytes;
  private final MemoryBudget memory;
  private final Map<Lane, ByteArrayOutputStream> unfinished = new EnumMap<>(Lane.class);

  /** Lanes whose current message is lost. */
  private final Set<Lane> skipping = EnumSet.noneOf(Lane.class);

  private @Nullable Inflater inflater;
  private boolean closed;
  private long heldBytes;

  /** Receives the content of bundles. */
  public interface Messages {
    /** A message is complete. Its bytes are valid only during this call. */
    void received(Lane lane, ByteBuf message);

    /** A message is too large, or there is no memory for it. Later ones still arrive. */
    void lost(Lane lane);
  }

  /** Creates a reader that shares its memory with no other. */
  public BundleReader(int maxMessageBytes) {
    this(maxMessageBytes, new MemoryBudget(2L * maxMessageBytes));
  }

  /**
   * Creates the reader of a new connection.
   *
   * @param memory for the unfinished messages of all connections
   */
  public BundleReader(int maxMessageBytes, MemoryBudget memory) {
    this(maxMessageBytes, Long.MAX_VALUE, memory);
  }

  /** The same for a connection that may take only {@code maxHeldBytes} of that memory. */
  public BundleReader(int maxMessageBytes, long maxHeldBytes, MemoryBudget memory) {
    this.maxHeldBytes = maxHeldBytes;
    this.maxMessageBytes = maxMessageBytes;
    this.memory = memory;
  }

  /**
   * Reads the next bundle, unless this reader is closed meanwhile.
   *
   * @throws DataFormatException if it is damaged. Later bundles cannot be read either
   */
  public void read(byte[] bundle, Messages messages) throws DataFormatException {
    if (bundle.length > BundleWriter.MAX_BUNDLE_BYTES) {
      throw new DataFormatException(
          bundle.length + " bytes, more than " + BundleWriter.MAX_BUNDLE_BYTES);
    }
    int at = 0;
    while (at < bundle.length && !closed) {
      int start = at + BundleWriter.HEAD_BYTES;
      int size = start > bundle.length ? 0 : (bundle[at + 1] & 0xff) << 8 | (bundle[at + 2] & 0xff);
      int flags = bundle[at] & 0xff;
      if (size == 0 || start + size > bundle.length || (flags & ~KNOWN_FLAGS) != 0) {
        throw new DataFormatException(
            "no piece begins at byte " + at + " of " + bundle.length + ": flags " + flags);
      }
      if ((flags & BundleWriter.DEFLATED) == 0) {
        add(flags, bundle, start, size, messages);
      } else {
        byte[] inflated = inflate(bundle, start, size);
        add(flags, inflated, 0, inflated.length, messages);
      }
      at = start + size;
    }
  }

  private byte[] inflate(byte[] bundle, int start, int size) throws DataFormatException {
    if (inflater == null) {
      inflater = new Inflater(true);
    }
    byte[] input = Arrays.copyOfRange(bundle, start, start + size + FLUSH_END.length);
    System.arraycopy(FLUSH_END, 0, input, size, FLUSH_END.length);
    inflater.setInput(input);
    // Most pieces are small, so the array begins with a guess.
    byte[] output = new byte[Math.min(8 * input.length, MAX_BUNDLE_BYTES)];
    int bytes = inflater.inflate(output);
    if (bytes == output.length) {
      output = Arrays.copyOf(output, MAX_BUNDLE_BYTES);
      bytes += inflater.inflate(output, bytes, output.length - bytes);
    }
    inflater.setInput(FLUSH_END, 0, 0); // It would keep the piece in memory.
    if (bytes == MAX_BUNDLE_BYTES || inflater.finished()) {
      throw new DataFormatException(
          "the piece at byte " + start + " ends the stream, or exceeds " + bytes + " bytes");
    }
    return Arrays.copyOf(output, bytes);
  }

  private void add(int flags, byte[] bytes, int start, int size, Messages messages) {
    Lane lane = LANES[flags & BundleWriter.LANE];
    boolean last = (flags & BundleWriter.MORE) == 0;
    ByteArrayOutputStream begun = unfinished.get(lane);
    if (skipping.contains(lane)) {
      if (last) {
        skipping.remove(lane);
      }
    } else if (begun == null && last) {
      messages.received(lane, Unpooled.wrappedBuffer(bytes).setIndex(start, start + size));
    } else if ((begun != null && begun.size() + size > maxMessageBytes)
        || heldBytes + size > maxHeldBytes
        || !memory.reserve(size)) {
      release(lane);
      if (!last) {
        skipping.add(lane);
      }
      messages.lost(lane);
    } else {
      begun = unfinished.computeIfAbsent(lane, none -> new ByteArrayOutputStream(2 * size));
      begun.write(bytes, start, size);
      heldBytes += size;
      if (last) {
        release(lane);
        messages.received(lane, Unpooled.wrappedBuffer(begun.toByteArray()));
      }
    }
  }

  /** Returns how much has arrived of an incomplete message with shared data. */
  public int unfinishedStateBytes() {
    ByteArrayOutputStream begun = unfinished.get(Lane.STATE);
    return begun == null ? 0 : begun.size();
  }

  private void release(Lane lane) {
    ByteArrayOutputStream begun = unfinished.remove(lane);
    int bytes = begun == null ? 0 : begun.size();
    heldBytes -= bytes;
    memory.release(bytes);
  }

  /** Frees the memory. */
  public void close() {
    closed = true;
    for (Lane lane : LANES) {
      release(lane);
    }
    if (inflater != null) {
      inflater.end();
    }
  }
}
