package dev.starling.swarm.internal.outbox;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxException.Reason;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import dev.starling.core.outbox.OutboxStore;
import dev.starling.core.port.Now;
import dev.starling.core.value.ValueMemory;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.internal.host.Conversions;
import dev.starling.swarm.internal.host.OutboxListing;
import dev.starling.swarm.internal.loop.Backlog;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.PendingCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link Outbox}: passes changes to the core, and reads what the disk has. */
public final class OutboxView implements Outbox, OutboxListing {
  private final CoreAccess loop;
  private final Index index;
  private final Runnable catchUp;
  private final @Nullable OutboxDisk disk;
  private final PendingCalls calls;
  private final Predicate<String> isName;
  private final Function<LetterId, @Nullable String> whyBlocked;

  /** Not that of the loop, so that no fresh message waits for the outbox's disk. */
  private final Backlog unstored;

  /** The calls with a key that wait for the disk. Only the event loop uses it. */
  private final Map<LetterKey, Sending> storing = new TreeMap<>(Keys.ORDER);

  /** Counts the discarded messages; null while messages are stored. */
  private volatile @Nullable AtomicLong discarded;

  /**
   * Creates a view.
   *
   * @param disk null without a data directory
   * @param isName whether a node can have a name; simulated ones need no host
   */
  public OutboxView(
      CoreAccess loop,
      @Nullable OutboxDisk disk,
      PendingCalls calls,
      Predicate<String> isName,
      Function<LetterId, @Nullable String> whyBlocked) {
    this.whyBlocked = whyBlocked;
    this.isName = isName;
    this.loop = loop;
    this.index = disk == null ? new Index(OutboxLimits.forHeap(Long.MAX_VALUE)) : disk.index();
    this.catchUp = disk == null ? () -> {} : disk::catchUp;
    this.disk = disk;
    this.calls = calls;
    this.unstored = loop.backlog().another();
  }

  @Override
  public CompletionStage<String> send(String node, Value message, Duration lifetime) {
    check(node, message, lifetime);
    return store(node, message, lifetime, null);
  }

  @Override
  public CompletionStage<String> send(String node, Value message, Duration lifetime, String key) {
    return sendOnce(node, message, message, lifetime, key);
  }

  /**
   * Compares repeats without the tags. Whether a record needs one depends on the versions of the
   * program and of this library, and the first call may have come from another version.
   */
  @Override
  public CompletionStage<String> send(String node, Object message, Duration lifetime, String key) {
    Value body = Conversions.toValue(Objects.requireNonNull(message, "message"));
    return sendOnce(node, body, Value.from(message), lifetime, key);
  }

  private CompletionStage<String> sendOnce(
      String node, Value message, Value compared, Duration lifetime, String key) {
    check(node, message, lifetime);
    try {
      return store(
          node, message, lifetime, Keys.hash(Objects.requireNonNull(key, "key"), node, compared));
    } catch (OutboxException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void check(String node, Value message, Duration lifetime) {
    if (!isName.test(node) && !isPatternOfAddresses(node)) {
      throw new IllegalArgumentException(
          "node: \""
              + node
              + "\"; accepted: a full node name, name@host, or a pattern such as base@*");
    }
    if (lifetime.compareTo(Duration.ofMillis(1)) < 0 || lifetime.compareTo(MAX_LIFETIME) > 0) {
      throw new IllegalArgumentException(
          "lifetime: " + lifetime + "; accepted: 1 ms to " + MAX_LIFETIME.toDays() + " days");
    }
    Objects.requireNonNull(message, "message");
  }

  /** Other patterns are valid names themselves, but a host with a colon must be an IPv6 address. */
  private boolean isPatternOfAddresses(String node) {
    return Stream.of("0", ":0").anyMatch(any -> isName.test(node.replace("*", any)));
  }

  @Override
  public void discardMessages() {
    discarded = new AtomicLong();
  }

  private CompletionStage<String> store(
      String node, Value message, Duration lifetime, @Nullable LetterKey key) {
    AtomicLong count = discarded;
    if (count != null) {
      return CompletableFuture.completedFuture(new LetterId(1, count.incrementAndGet()).toString());
    }
    long bytes = ValueMemory.bytes(message);
    CompletableFuture<String> result = calls.open();
    if (result.isDone()) {
      return result; // The node is closing.
    }
    if (!unstored.tryEnter(bytes)) {
      result.completeExceptionally(
          new OutboxException(Reason.DISK, "the disk of the outbox does not keep up"));
    } else if (!loop.input(new Sending(node, message, lifetime.toMillis(), key, bytes, result))) {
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
    private final @Nullable LetterKey key;
    private final long bytes;
    private final CompletableFuture<String> result;
    private final List<Sending> repeats = new ArrayList<>();
    private String id = "";

    Sending(
        String node,
        Value body,
        long lifetimeMillis,
        @Nullable LetterKey key,
        long bytes,
        CompletableFuture<String> result) {
      this.node = node;
      this.body = body;
      this.lifetimeMillis = lifetimeMillis;
      this.key = key;
      this.bytes = bytes;
      this.result = result;
    }

    @Override
    public void accept(SwarmCore core, Now now) {
      if (key != null && !claim(key)) {
        return;
      }
      core.labels().handleSending(node);
      try {
        id = core.outbox().send(now, node, body, lifetimeMillis, key, this).toString();
      } catch (OutboxException e) {
        handle(e);
      }
    }

    /** Returns false if another message has the key. That one then decides the answer. */
    private boolean claim(LetterKey wanted) {
      Sending first = storing.get(wanted);
      Change.Row stored = index.find(wanted);
      if (first != null && wanted.equals(first.key)) {
        first.repeats.add(this);
      } else if (first != null) {
        answer(first.id, Keys.conflict(first.id));
      } else if (stored != null) {
        String firstId = stored.letter().id().toString();
        answer(firstId, wanted.equals(stored.key()) ? null : Keys.conflict(firstId));
      } else {
        storing.put(wanted, this);
        return true;
      }
      return false;
    }

    @Override
    public void handle(@Nullable OutboxException refusal) {
      if (key != null) {
        storing.remove(key);
      }
      answer(id, refusal);
      repeats.forEach(repeat -> repeat.answer(id, refusal));
    }

    private void answer(String storedId, @Nullable OutboxException refusal) {
      unstored.leave(bytes);
      complete(result, storedId, refusal);
    }
  }

  private <T> void complete(CompletableFuture<T> call, T value, @Nullable OutboxException refusal) {
    loop.afterInput(
        refusal == null ? () -> call.complete(value) : () -> call.completeExceptionally(refusal));
  }

  @Override
  public boolean isEnabled() {
    return disk != null;
  }

  @Override
  public Map<String, Long> pendingByReceiver() {
    return index.pendingByReceiver(delivered());
  }

  @Override
  public Optional<OutboxMessage> withKey(String key) {
    catchUp.run();
    return Optional.ofNullable(index.find(Keys.anyUseOf(key))).map(Change.Row::toMessage);
  }

  @Override
  public CompletableFuture<Map<String, Value>> bodies(List<String> ids) {
    if (disk == null || ids.isEmpty()) {
      return CompletableFuture.completedFuture(Map.of());
    }
    return disk.peek(ids.stream().map(LetterId::parse).filter(Objects::nonNull).toList());
  }

  @Override
  public List<OutboxMessage> pending(int limit) {
    if (limit < 0) {
      throw new IllegalArgumentException("limit: " + limit + "; accepted: 0 or more");
    }
    catchUp.run();
    return index.oldest(limit).stream().map(Change.Row::toMessage).toList();
  }

  @Override
  public Stream<OutboxMessage> list(State state, @Nullable String after) {
    LetterId last = after == null ? null : LetterId.parse(after);
    if (after != null && last == null) {
      throw new IllegalArgumentException("the parameter after is not the id of a stored message");
    }
    catchUp.run();
    return index
        .list(state == State.PENDING, last)
        .filter(row -> row.state() == state)
        .map(Change.Row::toMessage);
  }

  @Override
  public Stream<OutboxMessage> all() {
    catchUp.run();
    return Stream.of(true, false)
        .flatMap(isPending -> index.list(isPending, null))
        .map(Change.Row::toMessage);
  }

  @Override
  public Optional<OutboxMessage> outcome(String id) {
    catchUp.run();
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
    OutboxStore.Stored done =
        refusal -> complete(result, find(id).map(Change.Row::toMessage), refusal);
    if (!loop.input((core, now) -> core.outbox().cancel(now, letter.to(), letter.id(), done))) {
      calls.fail(result);
    }
    return result;
  }

  @Override
  public @Nullable String whyBlocked(OutboxMessage message) {
    LetterId id = message.state() == State.PENDING ? LetterId.parse(message.id()) : null;
    return id == null ? null : whyBlocked.apply(id);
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
    return index.gauges(delivered());
  }

  /** Returns how many messages have ended since the start, by metric name. */
  public Map<String, Long> counters() {
    return Map.of(
        "outbox_delivered", index.deliveries(delivered()),
        "outbox_expired", index.outcomes(State.EXPIRED),
        "outbox_damaged", index.outcomes(State.DAMAGED));
  }

  /**
   * Figures need not outlast a power cut, so they count deliveries without waiting for the disk.
   */
  private List<LetterId> delivered() {
    return disk == null ? List.of() : disk.hurry();
  }
}
