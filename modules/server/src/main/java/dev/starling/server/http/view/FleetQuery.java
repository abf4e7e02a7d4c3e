package dev.starling.server.http.view;

/**
 * Selects among the leaves, and the absent receivers of stored messages.
 *
 * @param rows how many of those that match are listed
 * @param search a part of the words of a row, in any case; empty for all
 * @param include a name that is listed whether it matches or not; empty for none
 */
public record FleetQuery(int rows, String search, Sort sort, boolean reverse, String include) {
  /** The columns of the dashboard's table. The worst or largest value comes first. */
  public enum Sort {
    NODE,
    STATUS,
    QUALITY,
    P50,
    P99,
    LOSS,
    MEMORY,
    SENDING,
    QUEUE,
    SENT,
    DROPPED
  }

  /** Returns whether the selection depends on memory or version, for which each leaf is asked. */
  boolean needsProcesses() {
    return sort == Sort.MEMORY || !search.isEmpty();
  }
}
