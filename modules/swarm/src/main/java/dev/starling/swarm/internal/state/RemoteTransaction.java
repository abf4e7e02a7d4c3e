package dev.starling.swarm.internal.state;

import dev.starling.core.api.Value;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.Lease;
import dev.starling.swarm.internal.lock.Locks;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction whose function runs in another process, and which names its keys beforehand.
 * Belongs to the event loop, where its stages complete. They fail as {@code Swarm.transact} does.
 */
public final class RemoteTransaction extends TransactionCall<@Nullable Void> {
  private final Map<SharedKey, NamedCollection> views;
  private final RemoteUpdate.Options options;
  private final Deciding scope = new Deciding(this, CallKind.TRANSACTION);
  private CompletableFuture<Optional<Map<SharedKey, Value>>> next = new CompletableFuture<>();

  /** Null unless the function runs. */
  private @Nullable Run running;

  /**
   * A write of the function.
   *
   * @param value null for a removal
   * @param owner null for that of the whole transaction, or else the one that the entry has
   */
  public record Change(SharedKey key, @Nullable Value value, @Nullable Lease owner) {}

  RemoteTransaction(
      NamedCollection node, Map<SharedKey, NamedCollection> views, RemoteUpdate.Options options) {
    super(node, Runnable::run, Mode.USUAL);
    this.views = views;
    this.options = options;
  }

  /** Completes with the present values for the first run. Call it once, in the caller's scopes. */
  public CompletionStage<Optional<Map<SharedKey, Value>>> start() {
    start(Locks.waitNanos(options.turnWait()));
    if (running != null && !views.isEmpty()) {
      submit(this::open); // A node that leaves then waits for the first run, too.
    }
    return nextOrEnd();
  }

  @Override
  void begin(Run run) {
    Map<SharedKey, Value> values = new HashMap<>();
    try {
      // Keys that are used in their order get their turns after the first conflict.
      views.keySet().stream()
          .sorted(Comparator.comparing(SharedKey::toOverlayKey))
          .forEach(
              key -> run.transaction.read(viewOf(key), key).ifPresent(it -> values.put(key, it)));
    } catch (RuntimeException refused) {
      thrown = refused;
      run.end();
      return;
    }
    running = run;
    next.complete(Optional.of(values));
  }

  public boolean isRunning() {
    return running != null;
  }

  /** Returns the scope in which a thread acts for the function. */
  public Deciding scope() {
    return scope;
  }

  /**
   * Ends a run. Completes with the values for another one, or empty once this one has counted.
   *
   * @param changes gives the writes in their order. What it throws passes as an exception of the
   *     function does
   */
  public CompletionStage<Optional<Map<SharedKey, Value>>> finish(Supplier<List<Change>> changes) {
    Run run = Objects.requireNonNull(running);
    running = null;
    next = new CompletableFuture<>();
    try {
      for (Change change : changes.get()) {
        NamedCollection view = viewOf(change.key);
        run.transaction.write(
            change.owner == null ? view : view.ownedBy(change.owner),
            change.key,
            change.value,
            options.ttlMillis());
      }
    } catch (RuntimeException refused) {
      thrown = refused;
    }
    run.end();
    return nextOrEnd();
  }

  private NamedCollection viewOf(SharedKey key) {
    NamedCollection view = views.get(key);
    if (view == null) {
      throw new IllegalArgumentException(
          refused("it changes " + describe(key) + ", which is not in its list of keys"));
    }
    return view;
  }

  private CompletionStage<Optional<Map<SharedKey, Value>>> nextOrEnd() {
    return next.applyToEither(
        ended.handle((_, _) -> {
          outcome();
          return Optional.empty();
        }),
        values -> values);
  }

  /** Gives all turns back. A write that has left still gets its answer. */
  public void cancel() {
    giveUp();
  }
}
