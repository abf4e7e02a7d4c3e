package dev.starling.swarm.internal.leader;

import java.time.Duration;

/** A thread of the test kit, on which tasks sleep in virtual time. */
public interface VirtualSleep {
  /** Pauses this thread, which must be the current one. */
  void sleepFor(Duration duration) throws InterruptedException;
}
