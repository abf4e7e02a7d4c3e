package dev.starling.core.message;

/** What a voter remembers of its earlier votes. */
public enum VoteMemory {
  /** It may have lost some of them, and does not vote yet. */
  FRESH,
  /** It found a quorum of members that had never voted. It may vote, and has not done so yet. */
  FOUNDING,
  /** It remembers all of them. */
  KEPT
}
