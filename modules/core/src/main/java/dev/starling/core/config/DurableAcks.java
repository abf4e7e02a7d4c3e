package dev.starling.core.config;

/** Whether a node confirms only the writes that are on its disk. */
public enum DurableAcks {
  /** It confirms from memory. */
  OFF,
  /** It does, because it has a disk that it syncs. */
  BY_DEFAULT,
  /** It was told to, and so also reports the voters that confirm from memory. */
  DEMANDED;

  public boolean isOn() {
    return this != OFF;
  }
}
