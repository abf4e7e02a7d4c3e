package dev.starling.compat.fleets;

/** A column of the table. Delays are the longest of a run, in seconds. */
enum Measure {
  /** From the base to the leaf that the key names. */
  OWN_KEYS("own keys", 0.5),
  /** From a leaf to the base. */
  LEAF_WRITES("leaf's writes", 0.5),
  /** Until a leaf has that value or a later one. */
  COMMON_KEYS("common keys", 0.5),
  /** Of own and common keys. */
  REMOVALS("removals", 0.5),
  /** Critical ones, in both directions. */
  MESSAGES("messages", 0.5),
  /** On the link of one leaf, in both directions. */
  KILOBYTES("kB", 0);

  final String title;

  /** A change may just miss a sync interval, so a difference up to this one shows nothing. */
  final double noise;

  Measure(String title, double noise) {
    this.title = title;
    this.noise = noise;
  }
}
