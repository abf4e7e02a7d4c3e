package dev.starling.erldist.node;

import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;

/**
 * A monitor that another process has on a local one.
 *
 * @param peer the node of the monitoring process
 * @param target the pid or registered name by which the process is monitored
 */
record PeerMonitor(
    PeerNode peer, Pid watcher, Term target, Reference reference, LocalProcess watched) {}
