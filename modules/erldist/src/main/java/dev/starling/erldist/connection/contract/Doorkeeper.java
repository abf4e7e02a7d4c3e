package dev.starling.erldist.connection.contract;

import dev.starling.erldist.internal.Listening;
import dev.starling.erldist.term.Term;

/**
 * A listener of a node that also limits what some peers may send. Add it before the node starts.
 * Called on the event loop.
 */
public interface Doorkeeper extends Listening {
  /** The memory for the unfinished messages of one screened peer. */
  int MAX_UNFINISHED_BYTES = 6 << 20;

  /** Returns whether a peer may only answer this node, and send what the next two methods allow. */
  boolean screens(String node);

  /** Returns whether a screened peer may send this message to a registered name. */
  boolean admits(String process, Term message);

  /** Returns whether the ping of a screened peer is answered. */
  boolean answersPing(String node, Term tag);

  /** A signal was dropped that no node sends by itself. */
  void dropped(String node);
}
