package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import java.util.List;

/**
 * One call of a registered function.
 *
 * @param node the node from whose connection the call came; unlike the pid, the caller cannot forge
 *     it
 * @param caller the calling process
 */
public record RemoteCall(
    String node, Pid caller, Atom module, Atom function, List<Term> arguments) {}
