package dev.starling.swarm.internal.lock;

import dev.starling.core.api.ShardGroup;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.ShardSet;
import dev.starling.swarm.ShardTask;
import dev.starling.swarm.Shards;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.events.Subscriptions;
import dev.starling.swarm.internal.leader.CommanderTasks;
import dev.starling.swarm.internal.leader.TaskSlot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The groups of shards of one group of users of a node. Thread-safe. */
public final class ShardGroups {
  /** The most groups in which a node takes part. */
  private static final int MAX_GROUPS = 64;

  private final Locks locks;
  private final CommanderTasks tasks;

  /** The groups with a task that is not closed. */
  private final Consumer<String> log;

  private final Map<String, OwnedShards> joined = new HashMap<>();
  private final Subscriptions subscriptions = new Subscriptions();

  /**
   * Creates the groups of one node.
   *
   * @param log takes a line for each change of the shards that the node owns
   */
  public ShardGroups(Locks locks, CommanderTasks tasks, Consumer<String> log) {
    this.log = log;
    this.locks = locks;
    this.tasks = tasks;
  }

  /** Implements {@link dev.starling.swarm.Swarm#shards}. */
  public Shards group(String name, int count) {
    LockEntry.checkGroup(name);
    ShardSet.checkCount(count);
    return new Group(this, name, count);
  }

  /** Implements {@link dev.starling.swarm.Swarm#shardGroups}. */
  public CompletionStage<List<ShardGroup>> list() {
    return locks.publish(ask(""));
  }

  private CompletableFuture<List<ShardGroup>> ask(String name) {
    CompletableFuture<List<ShardGroup>> all = locks.openInternal();
    locks.input((client, now) -> client.listGroups(now, name, locks.caller(all, ShardGroups::of)));
    return all;
  }

  private static List<ShardGroup> of(@Nullable Answer answer) {
    return Objects.requireNonNull(answer).locks().entries().stream()
        .collect(Collectors.groupingBy(LockEntry::name, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(ShardGroups::ofParticipants)
        .toList();
  }

  private static ShardGroup ofParticipants(List<LockEntry> entries) {
    Map<String, List<Integer>> participants = new HashMap<>();
    int count = 0;
    for (LockEntry entry : entries) {
      ShardSet shards = Objects.requireNonNull(entry.shards());
      count = shards.count();
      participants
          .computeIfAbsent(entry.token().node(), node -> new ArrayList<>())
          .addAll(shards.list());
    }
    return new ShardGroup(entries.get(0).name(), count, participants);
  }

  private Subscription add(String name, int count, ShardTask task) {
    locks.calls.requireOpen();
    locks.core.requireLocks();
    OwnedShards own;
    OwnedShards.Registration registration;
    boolean first;
    synchronized (this) {
      first = !joined.containsKey(name);
      if (first && joined.size() >= MAX_GROUPS) {
        throw new IllegalStateException(
            "this node already takes part in " + MAX_GROUPS + " groups of shards");
      }
      own = joined.computeIfAbsent(name, absent -> new OwnedShards(name, count, locks, tasks, log));
      if (own.count != count) {
        throw otherCount(name, own.count, count);
      }
      registration = own.add(task);
    }
    if (first) {
      own.join();
    }
    tasks.changed();
    return subscriptions.add(() -> close(name, own, registration));
  }

  /** Leaves all groups, and returns their tasks, which may still run. */
  public List<TaskSlot> closeAll() {
    List<OwnedShards> groups;
    synchronized (this) {
      groups = List.copyOf(joined.values());
    }
    subscriptions.closeAll();
    return groups.stream().flatMap(group -> group.slots().stream()).toList();
  }

  private void close(String name, OwnedShards own, OwnedShards.Registration registration) {
    boolean last;
    synchronized (this) {
      own.close(registration);
      last = own.isClosed() && joined.remove(name, own);
    }
    if (last) {
      own.leave();
    }
    tasks.changed();
  }

  private synchronized @Nullable OwnedShards joined(String name) {
    return joined.get(name);
  }

  private static IllegalStateException otherCount(String name, int actual, int asked) {
    return new IllegalStateException(
        "the group \"%s\" has %s shards, not %s".formatted(name, actual, asked));
  }

  private record Group(ShardGroups groups, String name, int count) implements Shards {
    @Override
    public Subscription whileOwner(ShardTask task) {
      return groups.add(name, count, Objects.requireNonNull(task, "task"));
    }

    @Override
    public List<Integer> owned() {
      OwnedShards own = groups.joined(name);
      return own == null || own.count != count ? List.of() : own.owned();
    }

    @Override
    public CompletionStage<ShardGroup> owners() {
      return groups.locks.publish(ask());
    }

    @Override
    public CompletionStage<Optional<String>> ownerOf(String key) {
      int shard = shardOf(key);
      return groups.locks.publish(ask().thenApply(group -> group.ownerOfShard(shard)));
    }

    private CompletableFuture<ShardGroup> ask() {
      return groups
          .ask(name)
          .thenApply(found -> {
            ShardGroup group =
                found.isEmpty() ? new ShardGroup(name, count, Map.of()) : found.get(0);
            if (group.count() != count) {
              throw otherCount(name, group.count(), count);
            }
            return group;
          });
    }

    @Override
    public String toString() {
      return count + " shards of " + name;
    }
  }
}
