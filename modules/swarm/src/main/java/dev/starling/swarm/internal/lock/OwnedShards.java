package dev.starling.swarm.internal.lock;

import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Ownership;
import dev.starling.core.lock.client.ShardClaim;
import dev.starling.core.lock.client.ShardClient;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.swarm.ShardTask;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.leader.CommanderTasks;
import dev.starling.swarm.internal.leader.TaskSlot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of this node in one group of shards, and tells the core which have stopped. It
 * causes no input while it holds its lock, because the test kit runs tasks within an input.
 */
final class OwnedShards implements CommanderTasks.Duty {
  /** One call of {@code whileOwner}. */
  static final class Registration {
    private final ShardTask task;
    private final Map<Integer, TaskSlot> slots = new TreeMap<>();
    private boolean closed;

    /** Whether the task keeps failing for all shards, so that the cause may lie in this node. */
    private boolean failing;

    private Registration(ShardTask task) {
      this.task = task;
    }

    private boolean runs(int shard) {
      TaskSlot slot = slots.get(shard);
      return slot != null && !slot.isEmpty();
    }
  }

  final int count;
  private final String name;
  private final Locks locks;
  private final CommanderTasks tasks;
  private final Consumer<String> log;
  private final List<Registration> registrations = new ArrayList<>();
  private volatile Ownership ownership = Ownership.NONE;

  /** What the core has said last. Belongs to the event loop. */
  private Ownership announced = Ownership.NONE;

  /** Whether the core will give these tasks no more shards. */
  private volatile boolean left;

  private volatile boolean failing;

  /** Belongs to the event loop. */
  private @Nullable ShardClaim claim;

  OwnedShards(String name, int count, Locks locks, CommanderTasks tasks, Consumer<String> log) {
    this.log = log;
    this.name = name;
    this.count = count;
    this.locks = locks;
    this.tasks = tasks;
  }

  void join() {
    tasks.add(this);
    locks.core.input((core, now) -> {
      // Another thread may have closed the last task, and its input may have come first.
      ShardClient client = core.locks().shards(now);
      claim = left ? null : client.join(now, name, count, next -> handleChanged(client, next));
    });
  }

  void leave() {
    locks.core.input((core, now) -> {
      if (claim != null) {
        core.locks().shards(now).leave(now, claim);
      }
      left = true;
    });
  }

  /** A new shard counts only after the input, because only then can its task read the data. */
  private void handleChanged(ShardClient client, Ownership next) {
    Map<Integer, Token> kept = new TreeMap<>(next.owned());
    kept.entrySet().retainAll(ownership.owned().entrySet());
    ownership = new Ownership(kept, next.stopping(), next.end(), next.writeGuards());
    ShardChanges.describe(name, count, announced, next, () -> client.whyLost(locks.clock.get()))
        .forEach(log);
    announced = next;
    if (!next.writeGuards().isEmpty()) {
      locks.core.shared().earlyReads().handleGrant();
    }
    locks.core.afterInput(() -> {
      locks.core.shared().dropSucceeded();
      ownership = announced;
      tasks.changed();
    });
  }

  synchronized Registration add(ShardTask task) {
    Registration registration = new Registration(task);
    registrations.add(registration);
    return registration;
  }

  synchronized void close(Registration registration) {
    registration.closed = true;
  }

  /** Returns whether all tasks are closed. */
  synchronized boolean isClosed() {
    return registrations.stream().allMatch(registration -> registration.closed);
  }

  List<Integer> owned() {
    Ownership latest = ownership;
    return leftNanos(latest) > 0 ? List.copyOf(latest.owned().keySet()) : List.of();
  }

  private long leftNanos(Ownership latest) {
    return tasks.hasEnded() ? 0 : latest.leftNanos(locks.clock.get());
  }

  @Override
  public long update(long nowNanos) {
    Map<Integer, Token> stopped;
    Map<Integer, Token> declined = new TreeMap<>();
    boolean turned;
    long leftNanos;
    synchronized (this) {
      Ownership latest = ownership;
      leftNanos = leftNanos(latest);
      stopped = new TreeMap<>(latest.stopping());
      for (Registration registration : registrations) {
        boolean runs = leftNanos > 0 && !registration.closed;
        update(nowNanos, registration, runs ? latest : Ownership.NONE, declined);
        stopped.keySet().removeIf(registration::runs);
      }
      registrations.removeIf(
          each -> each.closed && each.slots.values().stream().allMatch(TaskSlot::isEmpty));
      turned = failing != registrations.stream().anyMatch(each -> each.failing && !each.closed);
      failing ^= turned;
      if (registrations.isEmpty() && left && ownership.stopping().isEmpty()) {
        tasks.remove(this);
      }
    }
    if (turned || !declined.isEmpty()) {
      locks.core.input((core, now) ->
          core.locks().shards(now).decline(now, Objects.requireNonNull(claim), declined, failing));
    }
    if (!stopped.isEmpty()) {
      locks.core.input((core, now) ->
          core.atomics()
              .afterPlainWrites(
                  now,
                  at ->
                      core.locks().shards(at).stopped(at, Objects.requireNonNull(claim), stopped)));
    }
    return leftNanos;
  }

  /**
   * Starts and ends the runs of one task, and adds the terms that it cannot use to {@code
   * declined}.
   */
  private void update(
      long nowNanos, Registration registration, Ownership latest, Map<Integer, Token> declined) {
    Map<Integer, Token> owned = latest.owned();
    Map<Integer, TaskSlot> slots = registration.slots;
    owned.keySet().forEach(shard -> slots.computeIfAbsent(shard, s -> slot(registration.task, s)));
    slots.forEach((shard, slot) -> slot.update(nowNanos, owned.get(shard), guard(latest, shard)));
    slots
        .entrySet()
        .removeIf(slot -> !owned.containsKey(slot.getKey()) && slot.getValue().isBlank(nowNanos));
    // Once it fails, shards that are new to this node do not count before they have worked.
    registration.failing =
        registration.failing
            ? slots.values().stream().anyMatch(slot -> slot.rests(nowNanos))
                && slots.values().stream().noneMatch(slot -> slot.works(nowNanos))
            : !owned.isEmpty()
                && slots.entrySet().stream()
                    .allMatch(slot ->
                        !owned.containsKey(slot.getKey()) || slot.getValue().rests(nowNanos));
    slots.forEach((shard, slot) -> {
      Token token = owned.get(shard);
      if (token != null && slot.takeUnusable(nowNanos, token, registration.failing)) {
        declined.put(shard, token);
      }
    });
  }

  private @Nullable Guard guard(Ownership latest, int shard) {
    WriteGuard writeGuard = latest.writeGuards().get(shard);
    return writeGuard == null ? null : new Guard(locks.core.shared(), writeGuard);
  }

  private TaskSlot slot(ShardTask task, int shard) {
    return new TaskSlot(
        tasks,
        name,
        "the task of " + (count == 1 ? "" : "shard " + shard + " of ") + "\"" + name + "\"",
        false,
        term -> task.run(shard, term),
        token -> tasks.hasEnded() ? 0 : ownership.leftNanos(locks.clock.get(), shard, token));
  }

  @Override
  public synchronized List<TaskSlot> slots() {
    return registrations.stream().flatMap(each -> each.slots.values().stream()).toList();
  }
}
