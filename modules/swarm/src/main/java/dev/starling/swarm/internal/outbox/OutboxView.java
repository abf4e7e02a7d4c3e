package dev.starling.swarm.internal.outbox;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxException.Reason;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueMemory;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.OutboxStore;
import dev.starling.core.port.Now;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.internal.loop.Backlog;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.PendingCalls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Implements {@link Outbox}: passes changes to the core, and reads what the disk has. */
@SuppressWarnings("deprecation") // ValueMemory is deprecated only for applications.
public final class OutboxView implements Outbox {
  private final CoreAccess loop;
  private final Index index;
  private final PendingCalls calls;
  private final Predicate<String> isName;

  /** Not that of the loop, so that no fresh message waits for the outbox's disk. */
  private final Backlog unstored;

  /**
   * Creates a view.
   *
   * @param disk null without a data directory
   * @param isName whether a node can have a name; simulated ones need no host
   */
  public OutboxView(
      CoreAccess loop, @Nullable OutboxDisk disk, PendingCalls calls, Predicate<String> isName) {
    this.isName = isName;
    this.loop = loop;
    this.index = disk == null ? new Index(OutboxLimits.forHeap(Long.MAX_VALUE)) : disk.index();
    this.calls = calls;
    this.unstored = loop.backlog().another();
  }

  @Override
  public CompletionStage<String> send(String node, Value message, Duration lifetime) {
    if (!isName.test(node)) {
      throw new IllegalArgumentException(
          "node: \"" + node + "\"; accepted: a full node name, name@host");
    }
    if (lifetime.compareTo(Duration.ofMillis(1)) < 0 || lifetime.compareTo(MAX_LIFETIME) > 0) {
      throw new IllegalArgumentException(
          "lifetime: " + lifetime + "; accepted: 1 ms to " + MAX_LIFETIME.toDays() + " days");
    }
    long bytes = ValueMemory.bytes(Objects.requireNonNull(message, "message"));
    CompletableFuture<String> result = calls.open();
    if (result.isDone()) {
      return result; // The node is closing.
    }
    if (!unstored.tryEnter(bytes)) {
      result.completeExceptionally(
          new OutboxException(Reason.DISK, "the disk of the outbox does not keep up"));
    } else if (!loop.input(new Sending(node, message, lifetime.toMillis(), bytes, result))) {
      unstored.leave(bytes);
      calls.fail(result);
    }
    return result;
  }

  /** One call of {@code send}. */
  private final class Sending implements BiConsumer<SwarmCore, Now>, OutboxStore.Stored {
    private final String node;
    private final Value body;
    private final long lifetimeMillis;
    private final long bytes;
    private final CompletableFuture<String> result;
    private String id = "";

    Sending(
        String node,
        Value body,
        long lifetimeMillis,
        long bytes,
        CompletableFuture<String> result) {
      this.node = node;
      this.body = body;
      this.lifetimeMillis = lifetimeMillis;
      this.bytes = bytes;
      this.result = result;
    }

    @Override
    public void accept(SwarmCore core, Now now) {
      try {
        id = core.outbox().send(now, node, body, lifetimeMillis, this).toString();
      } catch (OutboxException e) {
        handle(e);
      }
    }

    @Override
    public void handle(@Nullable OutboxException refusal) {
      unstored.leave(bytes);
      complete(result, id, refusal);
    }
  }

  private <T> void complete(CompletableFuture<T> call, T value, @Nullable OutboxException refusal) {
    loop.afterInput(
        refusal == null ? () -> call.complete(value) : () -> call.completeExceptionally(refusal));
  }

  @Override
  public List<OutboxMessage> pending(int limit) {
    if (limit < 0) {
      throw new IllegalArgumentException("limit: " + limit + "; accepted: 0 or more");
    }
    return index.oldest(limit).stream().map(Change.Row::toMessage).toList();
  }

  @Override
  public Optional<OutboxMessage> outcome(String id) {
    return find(id).map(Change.Row::toMessage);
  }

  private Optional<Change.Row> find(String id) {
    return Optional.ofNullable(LetterId.parse(id)).map(index::find);
  }

  @Override
  public CompletionStage<Optional<OutboxMessage>> cancel(String id) {
    Optional<Change.Row> row = find(id);
    CompletableFuture<Optional<OutboxMessage>> result = calls.open();
    if (result.isDone() || row.isEmpty() || row.get().state() != State.PENDING) {
      result.complete(row.map(Change.Row::toMessage));
      return result;
    }
    Letter letter = row.get().letter();
    OutboxStore.Stored done = refusal -> complete(result, outcome(id), refusal);
    if (!loop.input((core, now) -> core.outbox().cancel(now, letter.to(), letter.id(), done))) {
      calls.fail(result);
    }
    return result;
  }

  /**
   * Waits until the disk has answered all calls of {@link #send}, but no longer than a time.
   * Returns whether it has.
   */
  public boolean awaitStored(Duration most) {
    try {
      return unstored.awaitEmpty(most.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns the size of the outbox, by metric name. */
  public Map<String, Long> gauges() {
    return index.gauges();
  }

  /** Returns how many messages have ended since the start, by metric name. */
  public Map<String, Long> counters() {
    return Map.of(
        "outbox_delivered", index.outcomes(State.DELIVERED),
        "outbox_expired", index.outcomes(State.EXPIRED),
        "outbox_damaged", index.outcomes(State.DAMAGED));
  }
}
