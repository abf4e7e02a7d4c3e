package dev.starling.swarm;

/** When a write to a data directory is considered complete. */
public enum Fsync {
  /** When it is on disk. It survives a power failure. */
  ALWAYS,
  /**
   * When the operating system has it. It survives a crash of the process, but not a power failure.
   */
  OS
}
