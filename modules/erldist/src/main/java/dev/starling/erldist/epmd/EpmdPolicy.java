package dev.starling.erldist.epmd;

/** How a node publishes its port and finds the ports of other nodes. */
public enum EpmdPolicy {
  /** Use the EPMD of this host, and serve one in this process if there is none. */
  AUTO,
  /** Use the EPMD of this host, and fail if there is none. */
  EXTERNAL,
  /** Use no EPMD. All ports are configured, see {@link FixedPorts}. */
  NONE
}
