package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.TupleTerm;

/**
 * Ends the negotiation of {@code global} with other nodes, because this node does not take part in
 * it.
 *
 * <p>When two visible nodes connect, {@code global} on each of them starts to negotiate, and {@code
 * global:sync/0} waits until the negotiation ends. A single message ends it at once: the report
 * that this node is in sync. The name {@code global_name_server} stays unregistered here, so a
 * {@code multi_call} for a global lock gets {@code noproc} from this node and continues without it.
 * This relies on an undocumented detail of OTP, which tests against real nodes verify. A
 * negotiation that this node started but did not finish would block every {@code
 * global:register_name} in the cluster.
 */
final class GlobalResponder {
  static final Atom GLOBAL_NAME_SERVER = Atom.of("global_name_server");

  private final Pid sender;
  private final TupleTerm inSync;

  GlobalResponder(Atom node, Pid sender) {
    this.sender = sender;
    this.inSync = TupleTerm.of(Atoms.GEN_CAST, TupleTerm.of(Atom.of("in_sync"), node, Atom.TRUE));
  }

  void connected(PeerNode peer) {
    if (peer.info().visible()) {
      peer.regSend(sender, GLOBAL_NAME_SERVER, inSync);
    }
  }
}
