package dev.starling.swarm.internal.wire;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/**
 * Compresses the slow links of one node. As many as the memory allows get a {@link Deflater} of
 * their own. The others share one, and give it their last bytes when their turn begins, which takes
 * more processor time. A receiver reads both kinds of stream in the same way. Not thread-safe.
 */
public final class Compressors {
  /** What a {@link Deflater} takes outside the heap. */
  static final int DEFLATER_BYTES = 270 << 10;

  /** So many links get their own with any memory. */
  static final int MIN_OWN = 64;

  private static final int HISTORY_BYTES = 8 << 10;

  /** A node with more compressed links spends less time on dense data. */
  private static final int FEW_LINKS = 32;

  /** Lower levels save little more time, and cost more bytes. */
  private static final int QUICK_LEVEL = 4;

  private int links;
  private long freeDeflaters;
  private int sharing;
  private @Nullable Deflater shared;

  /** The link whose bytes the shared deflater has seen last. */
  private @Nullable Sharing lastUser;

  public Compressors(long memoryBytes) {
    this.freeDeflaters = Math.max(MIN_OWN, memoryBytes / DEFLATER_BYTES);
  }

  /** Can continue the stream of an earlier one, since each piece ends on a whole block. */
  interface Compressor {
    /** Returns the deflater that must compress this piece next. Does not consume the piece. */
    Deflater prepare(ByteBuffer piece);

    void close();
  }

  /**
   * Returns the level of compression for a piece.
   *
   * @param dense whether it is likely to shrink little, so that a thorough search is hardly worth
   *     it
   */
  int levelFor(boolean dense) {
    return dense && links > FEW_LINKS ? QUICK_LEVEL : Deflater.DEFAULT_COMPRESSION;
  }

  Compressor open() {
    links++;
    if (freeDeflaters > 0) {
      freeDeflaters--;
      return new Own();
    }
    if (sharing++ == 0) {
      shared = newDeflater();
    }
    return new Sharing();
  }

  private static Deflater newDeflater() {
    return new Deflater(Deflater.DEFAULT_COMPRESSION, true);
  }

  private final class Own implements Compressor {
    private final Deflater deflater = newDeflater();

    @Override
    public Deflater prepare(ByteBuffer piece) {
      return deflater;
    }

    @Override
    public void close() {
      links--;
      deflater.end();
      freeDeflaters++;
    }
  }

  private final class Sharing implements Compressor {
    private final Deflater deflater = Objects.requireNonNull(shared);
    private final byte[] history = new byte[HISTORY_BYTES];
    private int length;

    @Override
    public Deflater prepare(ByteBuffer piece) {
      if (!equals(lastUser)) {
        lastUser = this;
        deflater.reset();
        deflater.setDictionary(history, 0, length);
      }
      int added = Math.min(piece.remaining(), HISTORY_BYTES);
      int kept = Math.min(length, HISTORY_BYTES - added);
      System.arraycopy(history, length - kept, history, 0, kept);
      piece.get(piece.limit() - added, history, kept, added);
      length = kept + added;
      return deflater;
    }

    @Override
    public void close() {
      links--;
      if (--sharing == 0) {
        deflater.end();
      }
    }
  }
}
