package dev.starling.erldist.node;

import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;

/**
 * A monitor that a local process has on another process.
 *
 * @param peer the node of the monitored process
 * @param target the pid or registered name of the monitored process
 * @param object what {@link ProcessHandler#down} receives: the pid, or {@code {Name, Node}}
 */
record HeldMonitor(
    LocalProcess owner, PeerNode peer, Term target, Term object, Reference reference) {}
