package dev.starling.erldist.connection.frame;

/**
 * Decides what to do at each tick of one connection, by the rules of net_kernel's ticker. A tick is
 * sent if nothing was written since the last one. The peer is considered down if nothing was
 * received for {@link #INTENSITY} ticks in a row: with a tick time of 60 s, after 60 to 75 s of
 * silence.
 */
public final class TickCounter {
  /** Number of ticks per tick time. */
  public static final int INTENSITY = 4;

  public enum Action {
    NOTHING,
    SEND_TICK,
    DROP
  }

  private int silentTicks;

  /**
   * Returns what to do at the end of an interval.
   *
   * @param visible whether the peer is visible; a hidden node may send ticks only in response to
   *     ticks
   * @param received whether bytes arrived since the last call
   * @param wrote whether messages were sent since the last call, not counting ticks
   * @param pending whether there are unsent bytes
   */
  public Action tick(boolean visible, boolean received, boolean wrote, boolean pending) {
    silentTicks = received ? 0 : silentTicks + 1;
    if (silentTicks >= INTENSITY) {
      return Action.DROP;
    }
    boolean due = (!wrote && !pending) || (!visible && !received);
    return due ? Action.SEND_TICK : Action.NOTHING;
  }

  /** Passes a tick of a connection that is watched by other means. */
  public Action skip() {
    silentTicks = 0;
    return Action.NOTHING;
  }
}
