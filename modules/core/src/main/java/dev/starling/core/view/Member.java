package dev.starling.core.view;

import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.NameHash;
import org.jspecify.annotations.Nullable;

/** The latest record of one member, and what this node has concluded from all records. */
final class Member {
  final long id;
  MemberRecord record;

  /** The first node on the shortest path to it, possibly itself; null if there is no path. */
  @Nullable Member firstHop;

  /** The number of links on that path. */
  int distance;

  /** Whether the last search found no path. False before the first search. */
  boolean lost;

  /** When the member last became reachable or unreachable, or restarted. */
  long sinceNanos;

  /** Whether there is a path without bridges. */
  boolean onRings;

  /** Whether this node has offered the record to others since it found a path. */
  boolean offered;

  /** The highest term of this member that this node has pushed to its neighbors. */
  long sentTerm;

  /** Whether the other protocols know the record and the path. */
  boolean reported;

  /** Whether the connector was told not to dial it. */
  boolean unneeded;

  /** The number of the last search that reached it, and the member before it in that search. */
  long search;

  Member parent = this;

  Member(long id, MemberRecord record, long nowNanos) {
    this.id = id;
    this.record = record;
    this.sinceNanos = nowNanos;
  }

  /** Returns the id by which links refer to the process that has published the record. */
  long processId() {
    return NameHash.ofProcess(id, record.creation());
  }

  String node() {
    return record.node();
  }

  boolean isReachable() {
    return firstHop != null;
  }
}
