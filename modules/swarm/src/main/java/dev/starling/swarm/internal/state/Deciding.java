package dev.starling.swarm.internal.state;

import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.loop.SharedIndex;
import org.jspecify.annotations.Nullable;

/** The time in which a thread acts for the function of an atomic call. They can be nested. */
public final class Deciding implements AutoCloseable {
  private static final ThreadLocal<@Nullable Deciding> INNERMOST = new ThreadLocal<>();

  private final KeyCall call;
  private @Nullable Deciding enclosing;

  /** The time to live of the function's last {@code put} of its key; otherwise 0. */
  private long putTtlMillis;

  Deciding(KeyCall call) {
    this.call = call;
  }

  Deciding enter() {
    enclosing = INNERMOST.get();
    INNERMOST.set(this);
    return this;
  }

  /** Must be called before that of an enclosing one. */
  @Override
  public void close() {
    INNERMOST.set(enclosing);
  }

  private static @Nullable Deciding of(SharedIndex node, SharedKey place) {
    Deciding each = INNERMOST.get();
    while (each != null
        && !(each.call.place.equals(place) && each.call.data.index().equals(node))) {
      each = each.enclosing;
    }
    return each;
  }

  static void handlePut(SharedIndex node, SharedKey place, long ttlMillis) {
    Deciding own = of(node, place);
    if (own != null) {
      own.putTtlMillis = ttlMillis;
    }
  }

  /** Throws if the function of this key runs, whose result would bring the key back. */
  static void checkRemoval(SharedIndex node, SharedKey place) {
    if (of(node, place) != null) {
      throw new IllegalStateException(
          "cannot remove "
              + KeyCall.describe(place)
              + " within its own update, which would write it again; use take, remove(key,"
              + " expected), or asMap().compute with a function that returns null");
    }
  }

  /** Throws if the function of this key runs, for which a further call would wait. */
  static void checkBlocking(SharedIndex node, SharedKey place) {
    Deciding own = of(node, place);
    if (own != null) {
      throw new IllegalStateException(
          own.call.refused("this thread is already updating that key, and would wait for itself"));
    }
  }

  /**
   * Returns the entry that the function's result makes.
   *
   * @param ttlMillis 0 for a permanent entry; {@link Verdict#USUAL_TTL} for the time of a {@code
   *     put} within the function, or else that of the old entry
   * @throws OverlayException if it is too large
   */
  Value.Dictionary toStored(@Nullable SharedEntry old, Value value, long ttlMillis) {
    long usual = putTtlMillis > 0 || old == null ? putTtlMillis : old.ttlMillis();
    Value.Dictionary stored =
        new SharedEntry(value, ttlMillis == Verdict.USUAL_TTL ? usual : ttlMillis).toStored();
    OverlayLimits.DEFAULT.checkValue(stored);
    return stored;
  }
}
