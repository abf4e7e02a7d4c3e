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

  /** Returns what makes the shared data outlast the voters. */
  default SeatGuard seatGuard() {
    return SeatGuard.NONE;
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

  /**
   * Returns whether the commander should release its term now, because its jobs have ended and its
   * writes are safe. Asked at each of its decisions.
   *
   * @param wanted whether roles put another node in its place. Once in a term is enough
   */
  default boolean mayPassCommand(Now now, boolean wanted) {
    return wanted;
  }

  /** Returns whether this node has the right to write, without which a commander serves less. */
  default boolean mayWrite() {
    return true;
  }

  /** Returns whether the jobs of this node have waited a lease for data, and it still lags. */
  default boolean lacksDataForJobs() {
    return false;
  }
}
