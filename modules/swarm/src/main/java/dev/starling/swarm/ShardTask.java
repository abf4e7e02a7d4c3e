package dev.starling.swarm;

/** Work that the owner of a shard does. See {@link Shards#whileOwner}. */
@FunctionalInterface
public interface ShardTask {
  /**
   * Does the work of one shard. It may run for as long as the term lasts, or start something, hand
   * it to {@link TaskTerm#closeAtEnd} and return.
   *
   * @param shard from 0 to one less than {@link Shards#count}
   * @param term the time during which this node owns that shard
   * @throws Exception if the work fails; it is then logged and started again
   */
  void run(int shard, TaskTerm term) throws Exception;
}
