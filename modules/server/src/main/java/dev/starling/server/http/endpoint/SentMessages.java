package dev.starling.server.http.endpoint;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.ValueMemory;
import dev.starling.erldist.bytes.BoundedQueue;
import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.server.json.EventJson;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the latest messages that HTTP clients have sent. Stored, critical and other ones have
 * bounds of their own, so that a stream of positions displaces no order. Thread-safe.
 */
final class SentMessages {
  static final int MAX_OF_A_KIND = 1_000;

  /** About what a record takes beside its body. */
  private static final int RECORD_BYTES = 400;

  /**
   * A message that is not stored.
   *
   * @param body null if it was too large to keep
   * @param last completes with its final outcome
   */
  record Plain(
      String id,
      String to,
      Priority priority,
      long atMillis,
      long bytes,
      @Nullable Value body,
      CompletableFuture<SendOutcome> last) {}

  /** What the outbox does not keep: the key, and the body of a message that has ended. */
  record Stored(String id, @Nullable String key, @Nullable Value body) {}

  private final long incarnation;
  private final long maxBodyBytes;
  private final EventLog events;
  private final AtomicLong count = new AtomicLong();
  private final BoundedQueue<Stored> stored;
  private final BoundedQueue<Plain> critical;
  private final BoundedQueue<Plain> others;

  SentMessages(long incarnation, long maxBytes, EventLog events) {
    long bytesOfAKind = maxBytes / 3;
    this.incarnation = incarnation;
    this.maxBodyBytes = bytesOfAKind / 4;
    this.events = events;
    this.stored = new BoundedQueue<>(MAX_OF_A_KIND, new MemoryBudget(bytesOfAKind));
    this.critical = new BoundedQueue<>(MAX_OF_A_KIND, new MemoryBudget(bytesOfAKind));
    this.others = new BoundedQueue<>(MAX_OF_A_KIND, new MemoryBudget(bytesOfAKind));
  }

  /**
   * Keeps a message, and returns its id. Unless the first outcome is final, the last one becomes an
   * event.
   */
  String add(
      String to,
      Priority priority,
      Value body,
      SendOutcome first,
      CompletableFuture<SendOutcome> last) {
    String id = "m" + Long.toHexString(incarnation) + "-" + count.incrementAndGet();
    long atMillis = System.currentTimeMillis();
    Value kept = kept(body);
    Plain message = new Plain(id, to, priority, atMillis, OverlayLimits.size(body), kept, last);
    (priority == Priority.CRITICAL ? critical : others).addLatest(message, bytes(kept));
    if (first.isLast(priority)) {
      last.complete(first);
    } else {
      var _ = last.thenAccept(outcome -> tell(id, to, outcome));
    }
    return id;
  }

  private void tell(String id, String to, SendOutcome last) {
    events.append(
        EventsEndpoint.data(EventJson.ofOutcome(System.currentTimeMillis(), id, to, last)));
  }

  void addStored(String id, @Nullable String key, Value body) {
    Value kept = kept(body);
    stored.addLatest(new Stored(id, key, kept), bytes(kept));
  }

  private @Nullable Value kept(Value body) {
    return ValueMemory.bytes(body) <= maxBodyBytes ? body : null;
  }

  private static long bytes(@Nullable Value body) {
    return RECORD_BYTES + (body == null ? 0 : ValueMemory.bytes(body));
  }

  Stream<Plain> plain() {
    return Stream.concat(critical.items().stream(), others.items().stream());
  }

  Map<String, Stored> storedById() {
    Map<String, Stored> all = new HashMap<>();
    stored.items().forEach(each -> all.put(each.id(), each));
    return all;
  }
}
