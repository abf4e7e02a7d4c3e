package dev.starling.journal;

/** Options of a journal. */
public record Options(SyncPolicy fsync) {
  /** Waits for the disk on every sync. */
  public static final Options DEFAULT = new Options(SyncPolicy.ALWAYS);
}
