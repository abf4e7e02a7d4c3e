package dev.starling.core.port;

/** What any protocol may read about the late timers of this node. */
public interface SlownessView {
  /** Returns whether a timer has been late recently. */
  boolean isLagging();

  /** Returns whether timers have been late repeatedly. A single pause does not count. */
  boolean isSlow();

  /** Returns how long this node has just stood still; 0 once it has run for a while again. */
  long pauseNanos(Now now);

  /** Returns how much longer than usual to wait for other nodes; 0 unless this node is slow. */
  long patienceNanos();

  /** Returns how much longer than usual to wait for a member, because either node is slow. */
  long patienceNanos(String node);

  /** Returns how much of the delay of a message is due to the processes at both ends of a link. */
  long busyNanos(String node);
}
