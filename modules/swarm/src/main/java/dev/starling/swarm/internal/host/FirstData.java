package dev.starling.swarm.internal.host;

/** How far a node that has begun empty has come with getting the data of its swarm. */
public enum FirstData {
  /** It still looks for other nodes, so it may yet turn out to be the first. */
  SEARCHING,
  /** Its search is over, and it waits for a swarm or for the data of a member. */
  AWAITED,
  /** It has the data, is the first of its swarm, or has begun with data of its own. */
  PRESENT
}
