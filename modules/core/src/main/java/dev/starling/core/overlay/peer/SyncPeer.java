package dev.starling.core.overlay.peer;

import dev.starling.core.port.Now;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.List;

/** A member on one connection, and the changes that it is known to have. */
public final class SyncPeer {
  /** What the member is to this node. */
  public enum Relation {
    /** Neither of the others. */
    EQUAL,
    /** It is a leaf, and this node one of its bases. */
    LEAF,
    /** It is a base, and this node a leaf. */
    BASE
  }

  private enum Phase {
    /** It has not sent its state, so nobody knows what it lacks. */
    CONNECTED,
    /** It has sent its state. This node may lack a part of the first one. */
    KNOWN,
    /** This node has everything that its first state showed. */
    LOADED
  }

  private final String node;
  private final Relation relation;
  private final boolean durable;
  private final long syncNanos;

  private Phase phase = Phase.CONNECTED;
  private VersionVector firstVector = VersionVector.EMPTY;
  private VersionVector theirVector = VersionVector.EMPTY;
  private long theirVectorNanos;
  private VersionVector expectedVector = VersionVector.EMPTY;
  private VersionVector confirmedVector = VersionVector.EMPTY;
  private VersionVector syncingVector = VersionVector.EMPTY;

  public SyncPeer(String node, Relation relation, boolean durable, long syncNanos) {
    this.durable = durable;
    this.node = node;
    this.relation = relation;
    this.syncNanos = syncNanos;
  }

  public String node() {
    return node;
  }

  public boolean isLeaf() {
    return relation == Relation.LEAF;
  }

  public boolean isBase() {
    return relation == Relation.BASE;
  }

  /** Returns whether the connection is between a leaf and its base. */
  public boolean isLeafLink() {
    return relation != Relation.EQUAL;
  }

  /** Returns whether it has the feature {@code DURABLE_ACKS}. */
  public boolean isDurable() {
    return durable;
  }

  /** Returns the sync interval for this member. */
  public long syncNanos() {
    return syncNanos;
  }

  /** Returns the version vector that it sent. */
  public VersionVector theirVector() {
    return theirVector;
  }

  /** Returns when it last sent its version vector. */
  public long theirVectorNanos() {
    return theirVectorNanos;
  }

  /** Returns what it will have seen once all sent messages have arrived. */
  public VersionVector expectedVector() {
    return expectedVector;
  }

  /**
   * Returns what it has for certain: its states, its deltas, and those that it has acknowledged.
   */
  public VersionVector confirmedVector() {
    return confirmedVector;
  }

  public boolean hasConfirmed(List<Dot> changes) {
    return isKnown() && Vectors.containsAll(confirmedVector, changes);
  }

  /** Returns whether it has sent its version vector. No changes are sent to it before. */
  public boolean isKnown() {
    return phase != Phase.CONNECTED;
  }

  /** Returns whether this node has, or once had, everything that the first state showed. */
  boolean isLoadedInto(VersionVector ours) {
    if (phase == Phase.KNOWN && ours.covers(firstVector)) {
      phase = Phase.LOADED;
      firstVector = VersionVector.EMPTY;
    }
    return phase == Phase.LOADED;
  }

  /** It has sent its vector: all of it if {@code full}, and otherwise the news. */
  public void reported(Now now, VersionVector vector, boolean full) {
    theirVector = full ? vector : theirVector.join(vector);
    theirVectorNanos = now.nanos();
    confirmedVector = theirVector.join(confirmedVector);
    if (phase == Phase.CONNECTED) {
      phase = Phase.KNOWN;
      firstVector = theirVector;
    }
  }

  /** Lets its vectors share their memory with that of this node. */
  public void share(VersionVector ours) {
    theirVector = theirVector.sharing(ours);
    confirmedVector = confirmedVector.sharing(ours);
    expectedVector = expectedVector.sharing(ours);
    firstVector = isLoadedInto(ours) ? VersionVector.EMPTY : firstVector.sharing(ours);
  }

  /** It has rejected a delta, so it will get no more than this vector from the sent messages. */
  public void rejected(VersionVector vector) {
    expectedVector = vector;
    confirmedVector = confirmedVector.join(vector);
  }

  /** What it has reported need not be sent to it. */
  public void expectReported() {
    expectedVector = expectedVector.join(theirVector);
  }

  /** It probably has these changes from others. It must be asked, and rejects that if not. */
  public void presume(VersionVector changes) {
    if (!expectedVector.covers(changes)) {
      expectedVector = expectedVector.join(changes);
    }
  }

  /** It is about to retire the incarnations of a name up to that one. */
  public void expectRetired(String name, long through) {
    expectedVector = expectedVector.withRetired(name, through);
  }

  /** Returns whether it will have all that a delta depends on. */
  public boolean canApply(Delta<?, ?> delta) {
    VersionVector after = delta.vectorAfter(expectedVector);
    return after != null
        && delta.entries().stream().allMatch(entry -> Vectors.containsAll(after, entry.replaced()));
  }

  /** The member has these changes, or is about to receive them. */
  public void expect(Delta<?, ?> delta, VersionVector ours) {
    expectedVector = expectedVector.withAll(delta.spans());
    // Comparing a vector with itself takes no time, however long it is.
    if (expectedVector.equals(ours)) {
      expectedVector = ours;
    }
  }

  /** The same for all changes of a vector. */
  public void expect(VersionVector changes) {
    expectedVector = changes.join(expectedVector);
  }

  /** The member has these changes, and so all earlier ones of their replicas. */
  public void confirm(List<Delta.Span> spans) {
    confirmedVector = confirmedVector.withAll(spans);
  }

  /**
   * Returns what was sent to it before the last request to sync that it has answered. If it {@link
   * #isDurable}, returns what is on its disk.
   */
  public VersionVector syncingVector() {
    return syncingVector;
  }

  /** It has answered a request to sync these changes to its disk. */
  public void confirmSyncing(VersionVector changes) {
    syncingVector = changes;
  }
}
