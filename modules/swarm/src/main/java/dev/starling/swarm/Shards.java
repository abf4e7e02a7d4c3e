package dev.starling.swarm;

import dev.starling.core.api.LockException;
import dev.starling.core.api.ShardGroup;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Work that is divided into a fixed number of shards, and spread evenly over the nodes that take
 * part. Safe for use by multiple threads.
 *
 * <pre>{@code
 * swarm.shards("devices", 64).whileOwner((shard, term) -> {
 *   while (term.isCurrent()) {
 *     System.out.println("polling shard " + shard + " with " + term.token());
 *     term.sleep(Duration.ofSeconds(1));
 *   }
 * });
 * }</pre>
 *
 * <p>A shard has one owner under the conditions under which a {@link NamedLock} has one holder.
 */
public interface Shards {
  /** Returns the name of the group. */
  String name();

  /** Returns the number of shards. */
  int count();

  /** Returns the shard of a key, see {@link ShardGroup#shardOf(String, int)}. */
  default int shardOf(String key) {
    return ShardGroup.shardOf(key, count());
  }

  /**
   * Takes part in the group, and runs {@code task} for each shard that this node owns, on a thread
   * of its own. Interruption, resources and failures are as for {@link Topology#whileCommander}.
   * Several tasks of one node run for the same shards.
   *
   * <p>When a shard moves, its term ends. The next term begins when the task has returned and its
   * resources are closed, or when the lease has run out: within twice {@link SwarmBuilder#lease}.
   *
   * <p>If the task keeps failing for all shards of this node, the other nodes get them for a while.
   *
   * <p>While other nodes take part with another count, this node gets no shards, and reports that
   * in its log and in {@link Swarm#problems}. So does a node without the right {@code write}.
   *
   * @return ends the task when closed, without waiting for it. Once its last task is closed, or
   *     when it leaves, the node hands its shards over
   * @throws IllegalStateException if this node takes part in the group with another count, or in 64
   *     other groups; or without a quorum, as for {@link Topology#whileCommander}
   * @throws SwarmException if the swarm is closed
   */
  Subscription whileOwner(ShardTask task);

  /** Returns the shards that this node owns at this instant, sorted. Never blocks. */
  List<Integer> owned();

  /**
   * Asks the commander for the owners of all shards. This node need not take part. Use the result
   * to look up many keys.
   *
   * @return has no participants if no node takes part. Fails with a {@link LockException} if no
   *     commander answers, and with an {@link IllegalStateException} if the nodes that take part
   *     have another count
   */
  CompletionStage<ShardGroup> owners();

  /**
   * Asks the commander which node owns the shard of a key. Fails as {@link #owners} does.
   *
   * @return the full name of that node; empty if the shard has no owner at the moment
   */
  default CompletionStage<Optional<String>> ownerOf(String key) {
    int shard = shardOf(key);
    return owners().thenApply(group -> group.ownerOfShard(shard));
  }
}
