package dev.starling.erldist.callback;

/**
 * A thread's share of a bounded pool. The thread gives it up while it waits for an {@link
 * OffloadedFuture}, because that future may need a thread of the same pool. Only that thread calls
 * the methods, and it may repeat them.
 */
public interface PoolSeat {
  /** Bound while a thread works for a pool. */
  ScopedValue<PoolSeat> CURRENT = ScopedValue.newInstance();

  /** For threads outside the pools, and for waits that are over already. */
  PoolSeat NONE =
      new PoolSeat() {
        @Override
        public boolean leave() {
          return false;
        }

        @Override
        public void retake() {}
      };

  /**
   * Lets another thread work, until {@link #retake} or the end of the present task.
   *
   * @return whether this call has given up the seat
   */
  boolean leave();

  /** Counts this thread again. Does not wait. */
  void retake();
}
