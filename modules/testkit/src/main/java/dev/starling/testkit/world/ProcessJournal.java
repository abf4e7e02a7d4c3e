package dev.starling.testkit.world;

import dev.starling.core.port.StateJournal;

/** The journal of one simulated process. */
interface ProcessJournal extends StateJournal {
  /** Starts the journal, before its process receives any input. */
  void begin(SimulatedProcess owner);

  /** Returns whether no entry waits to be written. */
  boolean isIdle();
}
