package dev.starling.core.port;

/** What arrives on the connection to a member. Only an answer makes that better again. */
public enum Contact {
  /** There is no connection. */
  NONE,
  ANSWERING,
  /** Pings have had no answer for too long, but other bytes arrive. */
  UNANSWERED,
  /** Nothing arrives. */
  SILENT
}
