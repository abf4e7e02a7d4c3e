package dev.starling.core.config;

/** Which critical messages wait for a receiver that is not in the list of members. */
public enum WaitForAbsent {
  ALWAYS,
  /** Those to and from leaves. This is the default. */
  WITH_LEAVES,
  NEVER
}
