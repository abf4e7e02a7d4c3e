package dev.starling.swarm.internal.state;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.lock.Locks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An update whose function runs in another process, so that no thread waits for it. Belongs to the
 * event loop, where its stages complete. They fail as {@code SharedMap.update} does.
 */
public final class RemoteUpdate extends KeyCall {
  private final long ttlMillis;
  private final CompletableFuture<Optional<Value>> granted = new CompletableFuture<>();
  private final Deciding scope = new Deciding(this, CallKind.UPDATE);
  private Value.@Nullable Dictionary read;

  /**
   * The settings of an atomic call.
   *
   * @param ttlMillis 0 for a permanent entry; {@link Verdict#USUAL_TTL} for the time that it has
   * @param owner the lease with which the written entries end; null to keep their owners
   */
  public record Options(
      Duration turnWait, long ttlMillis, Ack ack, Duration ackTimeout, @Nullable Lease owner) {
    NamedCollection viewOf(NamedCollection map) {
      return (owner == null ? map : map.ownedBy(owner)).withAck(ack, ackTimeout);
    }
  }

  private RemoteUpdate(NamedCollection data, SharedKey place, long ttlMillis) {
    super(data, place, Runnable::run, Mode.USUAL);
    this.ttlMillis = ttlMillis;
  }

  static RemoteUpdate begin(NamedCollection data, String key, Options options) {
    long waitNanos = Locks.waitNanos(options.turnWait());
    SharedKey place = new SharedKey(data.kind(), data.name(), key);
    Deciding.checkCall(data.index(), place, CallKind.UPDATE);
    RemoteUpdate update = new RemoteUpdate(options.viewOf(data), place, options.ttlMillis());
    var unused =
        update.ended.exceptionally(
            why -> update.granted.completeExceptionally(update.explain(why)));
    var _ = update.ownCopy();
    if (update.admit(update.key, 0) != null) {
      update.request(waitNanos, false);
    }
    return update;
  }

  @Override
  void turn(Value.@Nullable Dictionary present) {
    read = present;
    granted.complete(Optional.ofNullable(SharedEntry.of(present)).map(SharedEntry::value));
  }

  /** Completes with the present value when this update has its turn. */
  public CompletionStage<Optional<Value>> granted() {
    return granted;
  }

  /** Returns the scope in which a thread acts for the function, after the grant. */
  public Deciding scope() {
    return scope;
  }

  /**
   * Ends the turn, and completes once the leader has confirmed that.
   *
   * @param value null to write nothing, and only to confirm what was read
   * @throws OverlayException if the value is too large. The update is still open then
   */
  public CompletionStage<Boolean> finish(@Nullable Value value) {
    commit(
        read,
        value == null
            ? null
            : data.toStored(SharedEntry.of(read), value, ttlMillis, scope.putTtlMillis()));
    return ended.exceptionally(why -> {
      throw explain(why);
    });
  }

  /** Gives the turn back without a write, or ends the wait for it. */
  public void cancel() {
    cancel(new LockException(LockException.Reason.UNAVAILABLE, "the update was canceled"));
  }
}
