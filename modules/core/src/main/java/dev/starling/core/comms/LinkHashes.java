package dev.starling.core.comms;

import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.NameHash;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Hashes of the names that a node has links to, including its own. The names are divided into
 * groups, so that two nodes find out where their links differ without sending all names.
 */
final class LinkHashes {
  private static final int GROUPS = CommsMessage.LinksPull.GROUPS;

  private final int[] groups = new int[GROUPS];
  private long all;

  /** Hashes names in any order, so all nodes of a full mesh have the same hashes. */
  LinkHashes(String self, Collection<String> neighbors) {
    add(self);
    neighbors.forEach(this::add);
  }

  private void add(String name) {
    long hash = NameHash.of(name);
    all += hash;
    groups[group(hash)] += (int) hash;
  }

  /** Returns the hash of all names. */
  long all() {
    return all;
  }

  /** Returns the hash of each group. */
  List<Integer> byGroup() {
    return IntStream.of(groups).boxed().toList();
  }

  /** Returns whether the names in the group of {@code name} differ from those of another node. */
  boolean differs(String name, List<Integer> others) {
    int group = group(NameHash.of(name));
    return groups[group] != others.get(group);
  }

  private static int group(long hash) {
    return (int) (hash >>> 32) & (GROUPS - 1);
  }
}
