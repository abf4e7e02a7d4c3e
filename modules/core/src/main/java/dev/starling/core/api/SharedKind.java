package dev.starling.core.api;

/** The kinds of named collections that programs share. Each kind has its own names. */
public enum SharedKind {
  MAP,
  SET,
  COUNTER
}
