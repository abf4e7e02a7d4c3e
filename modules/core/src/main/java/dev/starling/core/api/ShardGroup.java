package dev.starling.core.api;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32;

/**
 * A group of shards and their owners, as the commander saw them at one instant.
 *
 * @param name the name of the group
 * @param count the number of shards; they are numbered from 0
 * @param participants the full name of each node that takes part, with the shards that it owns,
 *     both sorted. A node that has died is listed until its lease has ended
 */
public record ShardGroup(String name, int count, Map<String, List<Integer>> participants) {
  /** The most shards in a group. */
  public static final int MAX_COUNT = 1_024;

  /** Copies and sorts the participants. */
  public ShardGroup {
    Map<String, List<Integer>> sorted = new TreeMap<>();
    participants.forEach((node, shards) -> sorted.put(node, shards.stream().sorted().toList()));
    participants = Collections.unmodifiableMap(sorted);
  }

  /**
   * Returns the shard of a key: the CRC-32 of its UTF-8 bytes, as an unsigned number, modulo the
   * count. That is the checksum of zlib and of {@code erlang:crc32}. This function never changes.
   */
  public static int shardOf(String key, int count) {
    CRC32 checksum = new CRC32();
    checksum.update(key.getBytes(StandardCharsets.UTF_8));
    return (int) (checksum.getValue() % count);
  }

  /** Returns the shard of a key in this group. */
  public int shardOf(String key) {
    return shardOf(key, count);
  }

  /** Returns the node that owns a shard; empty if none does, as during a handover. */
  public Optional<String> ownerOfShard(int shard) {
    return participants.entrySet().stream()
        .filter(participant -> Collections.binarySearch(participant.getValue(), shard) >= 0)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns the node that owns the shard of a key; empty if none does. */
  public Optional<String> ownerOf(String key) {
    return ownerOfShard(shardOf(key));
  }
}
