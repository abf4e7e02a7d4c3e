package dev.starling.erldist.internal;

/** A handler of connections that decides whether its node can be dialed. */
public interface Listening {
  /** Returns false if the node opens no port, and does not register with EPMD. */
  boolean listens();
}
