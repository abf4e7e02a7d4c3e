package dev.starling.benchmarks.counter;

import java.util.Locale;

/** The rows of the table. */
public enum Operation {
  IDLE_SECOND,
  MESSAGE,
  CRITICAL_MESSAGE,
  STORED_MESSAGE,
  TOPIC,
  CRITICAL_TOPIC,
  WRITE,
  MAJORITY_WRITE,
  UPDATE_UNDER_LOCK,
  POSITION_OF_A_LEAF,
  RESTRICTED_WRITE,
  RESTRICTED_READ;

  String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
