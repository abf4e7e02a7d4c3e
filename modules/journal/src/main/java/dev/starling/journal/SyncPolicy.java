package dev.starling.journal;

/** What {@link Journal#sync} waits for. */
public enum SyncPolicy {
  /** Waits for the disk: synced records survive a loss of power. */
  ALWAYS,
  /**
   * Waits for the operating system only: synced records survive the end of the process. A loss of
   * power may lose all records since the last checkpoint, which always waits for the disk.
   */
  OS
}
