package dev.starling.benchmarks.links;

/** A measurement that can be chosen. Each gives one or more {@link Figure}s. */
enum Row {
  BULK,
  /** The last one of the other contenders, because it leaves their link full. */
  CRITICAL,
  POSITIONS,
  IDLE,
  RELAY,
  OUTAGE,
  CATCH_UP;

  boolean appliesTo(Contender contender) {
    return contender == Contender.STARLING || this == BULK || this == CRITICAL;
  }
}
