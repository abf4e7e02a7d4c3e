package dev.starling.swarm.internal.state;

import dev.starling.core.api.LockException;
import dev.starling.core.api.LockException.Reason;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.port.Now;
import dev.starling.core.value.SharedKey;
import dev.starling.erldist.support.Sha256;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.host.Guard;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Makes an atomic call under an ordinary named lock, as nodes of protocol 1 do: lock, read, write,
 * release. It goes together with the support for that protocol.
 */
final class LockedUpdate {
  private static final int HASH_BYTES = 16;
  private static final Executor AT_ONCE = Runnable::run;

  private final KeyCall call;
  private final Runnable turn;
  private volatile @Nullable CompletableFuture<Lease> granted;
  private volatile @Nullable Lease lease;

  /** Creates an update whose {@code turn} runs when it has the lock. */
  LockedUpdate(KeyCall call, Runnable turn) {
    this.call = call;
    this.turn = turn;
  }

  /** Nodes of both protocols must agree on this format, or they would not exclude each other. */
  static String nameOf(SharedKey place) {
    byte[] text = (place.collection() + '\0' + place.key()).getBytes(StandardCharsets.UTF_8);
    return "update:" + HexFormat.of().formatHex(Sha256.of(text), 0, HASH_BYTES);
  }

  static LockException withoutData() {
    return new LockException(
        Reason.NOT_ALLOWED,
        "while nodes of 0.10 update, all take locks, and with grantsCarryData(false) those of this"
            + " node do not wait for shared data");
  }

  void begin(Duration wait) {
    CompletableFuture<Lease> asked =
        call.data
            .locks()
            .lock(nameOf(call.place))
            .ownedBy(KeyCall.describe(call.place))
            .acquireAsync(wait);
    granted = asked;
    var unused = asked.whenCompleteAsync(this::handleGrant, AT_ONCE);
  }

  private void handleGrant(Lease held, @Nullable Throwable failure) {
    if (failure == null) {
      lease = held;
      if (call.ended.isDone()) {
        close();
      } else {
        turn.run();
      }
    } else if (!(failure instanceof CancellationException)) {
      call.ended.completeExceptionally(failure);
    }
  }

  void withdraw(LockException why) {
    CompletableFuture<Lease> asked = granted;
    if (asked != null && asked.cancel(false)) {
      call.ended.completeExceptionally(why);
    }
  }

  /** Gives the lock back, or ends the wait for it. */
  void close() {
    CompletableFuture<Lease> asked = granted;
    Lease held = lease;
    if (held != null) {
      var unused = held.closeAsync();
    } else if (asked != null) {
      asked.cancel(false);
    }
  }

  /** Writes, and ends the call once the next holder is sure to see what it has read and written. */
  void commit(Value.@Nullable Dictionary value) {
    Lease held = Objects.requireNonNull(lease);
    if (AtomicMessage.REMOVAL.equals(value)) {
      call.cancel(
          new LockException(
              Reason.UNAVAILABLE,
              "an atomic removal must wait until the leader is upgraded, and no node of 0.10 has"
                  + " updated for a minute"));
      return;
    }
    CompletableFuture<?> write =
        value == null ? CompletableFuture.completedFuture(true) : write(held, value);
    // The release follows the write through the event loop, and itself waits until that is safe.
    close();
    var unused =
        write.whenCompleteAsync(
            (written, failure) -> {
              if (failure != null) {
                call.ended.completeExceptionally(failure);
              } else {
                var ignored =
                    held.handedOver().thenAcceptAsync(safe -> end(safe, value != null), AT_ONCE);
              }
            },
            AT_ONCE);
  }

  private void end(boolean safe, boolean wrote) {
    if (safe) {
      call.ended.complete(true);
    } else {
      call.ended.completeExceptionally(
          wrote
              ? new OutcomeUnknownException("its lock has ended before a majority had the write")
              : new LockException(
                  Reason.UNAVAILABLE, "no majority has confirmed the present value"));
    }
  }

  /** It has no draft, so that nobody reads a value that is then refused. */
  private CompletableFuture<?> write(Lease held, Value.Dictionary stored) {
    OverlayKey key = call.place.toOverlayKey();
    return call.data
        .writes()
        .under(call.outer.and(held, call.data.index()))
        .writeAwaited(
            stored.heapBytes(),
            (overlay, now, outcome) -> {
              checkHeld(held, now);
              try {
                overlay.put(now, key.kind(), key.id(), stored, outcome);
              } catch (OverlayException refused) {
                checkHeld(held, now); // The guard may only now have found the lock lost.
                throw refused;
              }
              return null;
            });
  }

  private void checkHeld(Lease held, Now now) {
    RuntimeException refusal = call.refusal(now);
    if (refusal != null) {
      throw refusal;
    }
    if (!Objects.requireNonNull(Guard.of(held)).writeGuard().lasts(now)) {
      throw new LockException(Reason.UNAVAILABLE, "its lock was lost before the write");
    }
  }
}
