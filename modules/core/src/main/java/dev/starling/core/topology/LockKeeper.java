package dev.starling.core.topology;

import dev.starling.core.port.Now;

/** What the election asks of the named locks, so that they outlast commanders and voters. */
public interface LockKeeper {
  /** For an election without locks. */
  LockKeeper NONE = new LockKeeper() {};

  /** Returns whether a majority of the present voters has every grant that counts. */
  default boolean mayChangeVoters(long term) {
    return true;
  }

  /** Returns the table for the record that this node writes to the lease store. */
  default String toRecord(Now now) {
    return "";
  }

  /**
   * The lease store has a record with this table.
   *
   * @param own whether this node has written it, in a term that it already held and still holds
   */
  default void handleRecord(Now now, String locks, boolean own) {}
}
