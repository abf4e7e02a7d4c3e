package dev.starling.erldist.node;

import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;

/**
 * The process registered as {@code net_kernel}, which replies to {@code net_adm:ping}. The reply is
 * always yes, because every connected node has passed the handshake. Other requests are ignored, as
 * {@code net_kernel} itself ignores unknown ones.
 */
final class NetKernel implements GenServer {
  @Override
  public void handleCall(LocalProcess self, From from, Term request) {
    if (request instanceof TupleTerm tuple
        && tuple.arity() == 2
        && tuple.get(0).equals(Atoms.IS_AUTH)) {
      from.reply(Atoms.YES);
    }
  }
}
