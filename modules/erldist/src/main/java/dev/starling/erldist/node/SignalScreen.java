package dev.starling.erldist.node;

import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.Doorkeeper;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.ImproperList;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import org.jspecify.annotations.Nullable;

/** The allow-list for the signals of the peers that a {@link Doorkeeper} screens. */
final class SignalScreen {
  private final NodeCore core;
  private final Doorkeeper keeper;

  SignalScreen(NodeCore core, Doorkeeper keeper) {
    this.core = core;
    this.keeper = keeper;
  }

  /** Returns whether a signal of a screened peer may be handled. A lost one has no payload. */
  boolean admits(Connection connection, TupleTerm control, @Nullable Term payload) {
    PeerNode peer = core.peers().find(connection);
    if (peer == null) {
      return false;
    }
    int operation =
        at(control, 0) instanceof IntegerTerm number && number.isLong() ? (int) number.small() : 0;
    // An answer may be late, so it is dropped without a report.
    return switch (operation) {
      case Operation.REG_SEND -> admitsMessage(peer.info().node(), at(control, 3), payload);
      case Operation.ALIAS_SEND -> isAwaited(peer, at(control, 2));
      case Operation.SPAWN_REPLY -> isAwaited(peer, at(control, 1));
      case Operation.MONITOR_P_EXIT, Operation.PAYLOAD_MONITOR_P_EXIT ->
          isAwaited(peer, at(control, 3));
      default -> drop(peer.info().node());
    };
  }

  private boolean isAwaited(PeerNode peer, Term term) {
    return term instanceof Reference reference
        && (core.calls().awaits(peer, reference) || peer.monitors().containsKey(reference));
  }

  private boolean admitsMessage(String node, Term name, @Nullable Term message) {
    if (message == null || !(name instanceof Atom process)) {
      return drop(node);
    } else if (keeper.admits(process.name(), message)) {
      return true;
    } else if (process.equals(Atoms.NET_KERNEL) && isOwnPing(node, message)) {
      return keeper.answersPing(node, at(at(message, 1), 1));
    }
    // Nodes send these two on every new connection.
    return !process.equals(GlobalResponder.GLOBAL_NAME_SERVER)
        && !ProcessGroups.isDiscovery(message)
        && drop(node);
  }

  /** The caller chooses where the answer goes, which must not be a third node or this one. */
  private static boolean isOwnPing(String node, Term message) {
    Term tag = at(at(message, 1), 1);
    Term alias = tag instanceof ImproperList list ? list.tail() : tag;
    return at(message, 0).equals(Atoms.GEN_CALL)
        && at(at(message, 2), 0).equals(Atoms.IS_AUTH)
        && at(at(message, 1), 0) instanceof Pid caller
        && caller.node().name().equals(node)
        && (tag instanceof BinaryTerm
            || (alias instanceof Reference own
                && own.node().name().equals(node)
                && (tag.equals(own) || tag.equals(Atoms.aliasTag(own)))));
  }

  private boolean drop(String node) {
    keeper.dropped(node);
    return false;
  }

  private static Term at(Term term, int index) {
    return term instanceof TupleTerm tuple && index < tuple.arity() ? tuple.get(index) : Atom.EMPTY;
  }
}
