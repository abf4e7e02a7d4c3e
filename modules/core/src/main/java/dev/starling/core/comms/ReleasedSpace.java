package dev.starling.core.comms;

/** Number and size of critical messages that no longer occupy a queue. */
record ReleasedSpace(int messages, long bytes) {
  static final ReleasedSpace NOTHING = new ReleasedSpace(0, 0);
}
