package dev.starling.core.message;

/** How much the answer of a node to a survey proves, from the least to the most. */
public enum Completeness {
  /** It has started or got its seat, and still fetches what the voters that it hears had then. */
  LOADING,
  /** It may lack writes that were acknowledged before that, or does not say. */
  PARTIAL,
  /** It has what all other voters had then. */
  WHOLE
}
