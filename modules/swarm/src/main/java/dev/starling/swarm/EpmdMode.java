package dev.starling.swarm;

/** How nodes look up each other's ports: with or without EPMD, the Erlang port mapper daemon. */
public enum EpmdMode {
  /** Use the EPMD of this host; if none is running, this process serves as one. */
  AUTO,
  /** Use the EPMD of this host; the start fails if none is running. */
  EXTERNAL,
  /** Do not use EPMD; all nodes of the swarm must listen on the same port. */
  NONE
}
