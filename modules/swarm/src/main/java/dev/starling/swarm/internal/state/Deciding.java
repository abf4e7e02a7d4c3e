package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.internal.loop.SharedIndex;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The time in which a thread acts for the function of an atomic call. They can be nested. Refuses
 * what that function must not do on the same node, since it would count also if the call does not.
 */
public final class Deciding {
  /** Those for which this thread acts, the innermost last. */
  private static final ScopedValue<List<Deciding>> ENTERED = ScopedValue.newInstance();

  private final KeyCall call;
  private final CallKind kind;

  /** The time to live of the function's last {@code put} of its key; otherwise 0. */
  private long putTtlMillis;

  Deciding(KeyCall call, CallKind kind) {
    this.call = call;
    this.kind = kind;
  }

  /** Does some work for this function. */
  public <T extends @Nullable Object> T call(Supplier<T> work) {
    return callForAll(List.of(this), work);
  }

  /** Does some work for several functions, of which the last is the innermost. */
  public static <T extends @Nullable Object> T callForAll(
      List<Deciding> functions, Supplier<T> work) {
    List<Deciding> all =
        ENTERED.isBound()
            ? Stream.concat(ENTERED.get().stream(), functions.stream()).toList()
            : functions;
    return ScopedValue.where(ENTERED, all).call(work::get);
  }

  /** Runs what a real node would run on another thread than that of a function. */
  public static void outside(Runnable task) {
    if (ENTERED.isBound()) {
      ScopedValue.where(ENTERED, List.of()).run(task);
    } else {
      task.run();
    }
  }

  long putTtlMillis() {
    return putTtlMillis;
  }

  private static @Nullable Deciding find(SharedIndex node, Predicate<Deciding> wanted) {
    List<Deciding> entered = ENTERED.orElse(List.of());
    for (int i = entered.size() - 1; i >= 0; i--) {
      Deciding each = entered.get(i);
      if (each.call.data.index().equals(node) && wanted.test(each)) {
        return each;
      }
    }
    return null;
  }

  private static @Nullable Deciding of(SharedIndex node, SharedKey place) {
    return find(node, each -> each.call.place.equals(place));
  }

  /** Throws within a transaction, whose leader would not know of this use of the shared data. */
  static void checkOutsideTransaction(SharedIndex node) {
    if (find(node, each -> each.kind == CallKind.TRANSACTION) != null) {
      throw new IllegalStateException(
          "cannot use shared data directly, or make another call, within a transaction."
              + " Use get, put and remove of the Transaction, and do all else before or after it");
    }
  }

  /**
   * Throws within a function, unless the write is that of its own key. Returns whether one runs.
   */
  static boolean checkPlainWrite(SharedIndex node, Guards.Write write) {
    Deciding any = find(node, _ -> true);
    if (any != null) {
      checkOutsideTransaction(node);
      List<OverlayKey> keys = write.keys();
      SharedKey place = keys.size() == 1 ? SharedKey.of(keys.getFirst()) : null;
      if (place == null || of(node, place) == null) {
        throw any.refuseOtherKey();
      }
    }
    return any != null;
  }

  /** The same for an atomic call. Libraries nest their caches, so those may use other maps. */
  static void checkCall(SharedIndex node, SharedKey place, CallKind kind) {
    checkOutsideTransaction(node);
    Deciding other =
        kind == CallKind.READ
            ? null
            : find(node, each -> !each.call.place.equals(place) && !each.mayNest(place));
    if (other != null) {
      throw other.refuseOtherKey();
    }
  }

  /** The same for a key of the innermost transaction. */
  static void checkKeyOfTransaction(SharedIndex node, SharedKey place) {
    Deciding other = find(node, each -> each.kind != CallKind.TRANSACTION && !each.mayNest(place));
    if (other != null) {
      throw other.refuseOtherKey();
    }
  }

  private boolean mayNest(SharedKey place) {
    return kind == CallKind.COMPUTE && !call.place.collection().equals(place.collection());
  }

  private IllegalStateException refuseOtherKey() {
    return new IllegalStateException(
        "cannot write other keys within the update of "
            + KeyCall.describe(call.place)
            + ", because they would not count together with it. Use transact in its place, or"
            + " write them after the update has returned");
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
}
