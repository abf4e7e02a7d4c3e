package dev.starling.swarm.internal.state;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.swarm.internal.host.LeaseScope;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A {@link KeyUpdate} whose function runs in another process, so that no thread waits for its lock
 * or its function. Belongs to the event loop until it is handed to the thread that commits it.
 */
public final class RemoteUpdate {
  private final KeyUpdate update;
  private final @Nullable Long ttlMillis;
  private final CompletionStage<Void> granted;

  /**
   * The settings of an update.
   *
   * @param ttlMillis 0 for a permanent entry; null for the time to live that it has
   */
  public record Options(
      Duration lockWait, @Nullable Long ttlMillis, Ack ack, Duration ackTimeout) {}

  RemoteUpdate(NamedCollection data, String key, Options options) {
    this.ttlMillis = options.ttlMillis();
    this.update = KeyUpdate.withoutThread(data.withAck(options.ack(), options.ackTimeout()), key);
    this.granted = update.request(options.lockWait());
  }

  /** Completes when this update has the lock. Fails as {@code SharedMap.update} does. */
  public CompletionStage<Void> granted() {
    return granted;
  }

  /** Returns the present value. Call it once, after the grant. */
  public Optional<Value> read() {
    return update.compute(Optional::ofNullable);
  }

  /** Puts the writes of the calling thread under the lock, after the grant. */
  public LeaseScope enterScope() {
    return LeaseScope.enter(update.lock().lease());
  }

  /** Writes and releases. Blocks and fails as {@code SharedMap.update} does. */
  public void commit(Value value) {
    try (update) {
      if (ttlMillis == null) {
        update.commit(value, 0);
      } else {
        update.commit(new SharedEntry(value, ttlMillis));
      }
    }
  }

  /** Releases the lock without a write, or ends the wait for it. */
  public void cancel() {
    update.lock().closeAsync();
  }
}
