package dev.starling.core.overlay.store;

import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/** Tells the backups of a swarm from those of another one whose nodes have the same names. */
public final class Origins {
  private Origins() {}

  /**
   * Returns whether the retirements of a backup say nothing about a store, because the two name no
   * common process, in their vectors or as a writer.
   */
  public static boolean isForeign(CausalStore<?, ?> saved, CausalStore<?, ?> store) {
    return !saved.vector().retired().isEmpty()
        && Collections.disjoint(namedProcesses(store.vector()), namedProcesses(saved.vector()))
        && Collections.disjoint(allProcesses(store), allProcesses(saved));
  }

  private static Set<Replica> allProcesses(CausalStore<?, ?> of) {
    Set<Replica> all = namedProcesses(of.vector());
    of.forEach(write -> all.add(write.dot().replica()));
    return all;
  }

  private static Set<Replica> namedProcesses(VersionVector vector) {
    Set<Replica> named = new HashSet<>(vector.toMap().keySet());
    vector.retired().forEach((node, through) -> named.add(Replica.of(node, through)));
    return named;
  }
}
