package dev.starling.swarm.internal.host;

import java.util.function.Supplier;

/**
 * Marks reads that show or pass on the shared data as they arrive. They conclude nothing from a
 * missing entry, so a starting node does not warn of them.
 */
public final class Mirroring {
  private static final ScopedValue<Boolean> ACTIVE = ScopedValue.newInstance();

  private Mirroring() {}

  /** Makes such reads on the calling thread. */
  public static <T> T read(Supplier<T> reads) {
    return ScopedValue.where(ACTIVE, true).call(reads::get);
  }

  public static boolean isActive() {
    return ACTIVE.isBound();
  }
}
