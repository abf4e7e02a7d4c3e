package dev.starling.core.overlay.store;

import dev.starling.crdt.Replica;

/**
 * The writers of atomic calls. Each ballot has its own, which is no process: its name is that of
 * the leader after a tilde, and its incarnation is the ballot. So old ballots retire as old
 * processes do.
 */
public final class LeaderWriters {
  /** No name of a node begins with this. */
  private static final String MARK = "~";

  /** Peers refuse a longer name of a writer. Those of nodes are ASCII. */
  private static final int MAX_NAME_BYTES = 255;

  private LeaderWriters() {}

  public static Replica of(String leader, long ballot) {
    return Replica.of(nameOf(leader), ballot);
  }

  /** Returns the name that all ballots of a leader have in vectors. */
  public static String nameOf(String leader) {
    return MARK + leader.substring(0, Math.min(leader.length(), MAX_NAME_BYTES - MARK.length()));
  }

  public static boolean includes(Replica writer) {
    return writer.node().startsWith(MARK);
  }

  /** Returns the node from which the changes of any writer spread. */
  public static String homeOf(Replica writer) {
    return includes(writer) ? writer.node().substring(MARK.length()) : writer.node();
  }
}
