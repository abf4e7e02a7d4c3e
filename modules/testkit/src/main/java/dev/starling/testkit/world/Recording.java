package dev.starling.testkit.world;

/** The moments at which a recorded link had room for a full packet. They repeat after the last. */
final class Recording {
  private final long[] slotMillis;
  private final long lengthMillis;
  private final long startNanos;

  /** The room of all slots that are used or have gone by. */
  private long spentBytes;

  Recording(long[] slotMillis, long startNanos) {
    this.slotMillis = slotMillis.clone();
    this.lengthMillis = slotMillis[slotMillis.length - 1];
    this.startNanos = startNanos;
  }

  long meanBitsPerSecond() {
    return Math.max(1, 8_000L * Bottleneck.PACKET_BYTES * slotMillis.length / lengthMillis);
  }

  /** Returns when bytes that are ready at a time have passed. Small packets share a slot. */
  long pass(long readyNanos, int bytes) {
    while (nanosOf(spentBytes) < readyNanos) {
      spentBytes += Bottleneck.PACKET_BYTES - spentBytes % Bottleneck.PACKET_BYTES;
    }
    spentBytes += bytes;
    return nanosOf(spentBytes - 1);
  }

  private long nanosOf(long offsetBytes) {
    long slot = offsetBytes / Bottleneck.PACKET_BYTES;
    long repeats = slot / slotMillis.length;
    long millis = repeats * lengthMillis + slotMillis[(int) (slot % slotMillis.length)];
    return startNanos + millis * 1_000_000;
  }
}
