package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKey;
import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.codec.TermEncoder;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.beam.RaxolRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;

/**
 * Recognizes recent values of the shared state when they return in an overlay's whole state.
 *
 * <p>Linked overlays with different sharers give each other registers whose stamps only the other
 * sharer knows. Such a register looks like a new write, although the shared state has had its value
 * and may have replaced it since.
 */
final class RaxolEchoes {
  /** Raxol sends its whole state once a minute, and an echo passes through two overlays. */
  static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(3);

  static final int MAX_VALUES = 65_536;

  private final LongSupplier nanos;
  private final Map<Long, Long> notedNanos = new BoundedMap<>(MAX_VALUES, true);
  private final Map<OverlayKey, Long> forgottenNanos = new BoundedMap<>(MAX_VALUES, true);

  RaxolEchoes(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Notes a value of the shared state, which the other sharers send to their overlays. */
  void note(OverlayKey key, Term record) {
    notedNanos.put(fingerprint(key, record), nanos.getAsLong());
  }

  /** Forgets the values of an entry, because Raxol nodes have replaced them with a new one. */
  void forget(OverlayKey key) {
    forgottenNanos.put(key, nanos.getAsLong());
  }

  boolean includes(OverlayKey key, Term record) {
    Long noted = notedNanos.get(fingerprint(key, record));
    Long forgotten = forgottenNanos.get(key);
    return noted != null
        && nanos.getAsLong() - noted < MEMORY_NANOS
        && (forgotten == null || noted - forgotten > 0);
  }

  private static long fingerprint(OverlayKey key, Term record) {
    Term name = BinaryTerm.utf8(key.kind() + " " + key.id());
    return checksum(name) << 32 | checksum(RaxolRecords.content(key.kind(), record));
  }

  private static long checksum(Term term) {
    ByteBuf encoded = Unpooled.buffer();
    try {
      TermEncoder.encode(term, encoded);
      CRC32C checksum = new CRC32C();
      checksum.update(encoded.nioBuffer());
      return checksum.getValue();
    } finally {
      encoded.release();
    }
  }
}
