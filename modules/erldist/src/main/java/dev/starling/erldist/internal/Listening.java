package dev.starling.erldist.internal;

import org.jspecify.annotations.Nullable;

/** A handler of connections that decides whether its node can be dialed. */
public interface Listening {
  /** Returns false if the node opens no port, and does not register with EPMD. */
  boolean listens();

  /** Returns null unless the node expects a crowd. */
  default @Nullable Callers callers() {
    return null;
  }
}
