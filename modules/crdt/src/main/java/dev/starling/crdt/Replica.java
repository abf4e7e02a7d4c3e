package dev.starling.crdt;

/**
 * The writer of changes: one incarnation of a node. A node that may have lost some of its own
 * changes restarts with a higher incarnation. It is then a different replica, so no {@link Dot} is
 * used twice.
 */
public final class Replica implements Comparable<Replica> {
  private final String node;
  private final long incarnation;
  private final long digest;

  private Replica(String node, long incarnation) {
    this.node = node;
    this.incarnation = incarnation;
    long hash = Digests.START;
    for (int i = 0; i < node.length(); i++) {
      hash = Digests.step(hash, node.charAt(i));
    }
    this.digest = Digests.finish(Digests.step(hash, incarnation));
  }

  /** Returns the replica of a node without incarnations (incarnation 0). */
  public static Replica of(String node) {
    return new Replica(node, 0);
  }

  public static Replica of(String node, long incarnation) {
    return new Replica(node, incarnation);
  }

  public String node() {
    return node;
  }

  public long incarnation() {
    return incarnation;
  }

  /**
   * Returns a digest. Equal replicas have equal digests on every machine; different replicas almost
   * certainly have different ones.
   */
  public long digest() {
    return digest;
  }

  /** By node, then by incarnation. */
  @Override
  public int compareTo(Replica that) {
    if (equals(that)) {
      return 0;
    }
    int order = node.compareTo(that.node);
    return order != 0 ? order : Long.compare(incarnation, that.incarnation);
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Replica that
            && digest == that.digest
            && incarnation == that.incarnation
            && node.equals(that.node));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(digest);
  }

  @Override
  public String toString() {
    return incarnation == 0 ? node : node + "#" + incarnation;
  }
}
