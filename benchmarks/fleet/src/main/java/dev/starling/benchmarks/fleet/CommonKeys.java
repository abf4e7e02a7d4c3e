package dev.starling.benchmarks.fleet;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.restricted.EntryHash;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.util.Arrays;
import java.util.Objects;

/**
 * The map that all vehicles read. The value of a key is the number of its import, so a vehicle
 * keeps one byte for each key, and finds the hash of the entry here.
 */
final class CommonKeys {
  static final String MAP = "stops";

  private static final String PREFIX = SharedKey.prefix(SharedKind.MAP, MAP) + "stop-";
  private static final Dot NO_DOT = new Dot(Replica.of("none", 1), 1);
  private static final int MAX_IMPORTS = 2;

  final OverlayKey[] keys;

  /** The digest that covers each key. */
  final int[] buckets;

  /** As many as a real leaf with these keys would use. */
  final int digests;

  private final long[][] hashes;

  CommonKeys(int count) {
    this.keys = new OverlayKey[count];
    this.buckets = new int[count];
    this.digests =
        Math.min(FeedMessage.MAX_BUCKETS, 1 + (int) Math.sqrt(count + Vehicle.RECORDS + 1));
    this.hashes = new long[MAX_IMPORTS + 1][count];
    Arrays.setAll(keys, i -> new SharedKey(SharedKind.MAP, MAP, name(i)).toOverlayKey());
    Arrays.setAll(buckets, i -> EntryHash.bucket(keys[i], digests));
  }

  static String name(int index) {
    return "stop-" + index;
  }

  /** Returns -1 for a key of another collection. */
  static int indexOf(OverlayKey key) {
    String id = key.id();
    return id.startsWith(PREFIX) ? Integer.parseInt(id, PREFIX.length(), id.length(), 10) : -1;
  }

  static long hashOf(Item item) {
    return EntryHash.of(
        new Write<>(NO_DOT, item.stamp(), item.key(), Objects.requireNonNull(item.value())));
  }

  /** Returns the number of the import that has written an item. */
  byte learn(int index, Item item) {
    Value value = Objects.requireNonNull(SharedEntry.of(item.value())).value();
    byte version = ((Value.Int) value).value().byteValue();
    if (hashes[version][index] == 0) {
      hashes[version][index] = hashOf(item);
    }
    return version;
  }

  /** Returns 0 for the version 0, which stands for no entry. */
  long hash(int index, byte version) {
    return hashes[version][index];
  }
}
