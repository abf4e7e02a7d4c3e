package dev.starling.core.comms;

import dev.starling.core.port.Now;

/** Ignores what messages tell the monitor. */
interface NoMonitoring extends Monitoring {

  @Override
  default void measureAgain(String node) {}

  @Override
  default boolean isJoiningLargeSwarm() {
    return false;
  }

  @Override
  default void reachableVia(Now now, Route route) {}

  @Override
  default void routeWithdrawn(Now now, Route last) {}
}
