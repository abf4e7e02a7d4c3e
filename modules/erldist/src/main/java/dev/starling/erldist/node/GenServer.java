package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;

/**
 * A server for Erlang's {@code gen_server:call}, {@code multi_call}, {@code cast} and {@code
 * abcast}. As for every {@link ProcessHandler}, its methods run on the event loop and must not
 * block. An exception ends the process, and callers that wait for a reply are notified.
 */
public interface GenServer extends ProcessHandler {
  /**
   * Handles a call. Reply with {@link From#reply}, now or later. Without a reply, the caller times
   * out.
   */
  void handleCall(LocalProcess self, From from, Term request);

  default void handleCast(LocalProcess self, Term request) {}

  /**
   * Same as {@link #handleCast}, which this method calls, with the node that sent the request.
   *
   * @param node the node at the other end of the connection, see {@link #messageFrom}
   */
  default void handleCastFrom(String node, LocalProcess self, Term request) {
    handleCast(self, request);
  }

  /** Handles a message that is neither a call nor a cast. */
  default void handleInfo(LocalProcess self, Term message) {}

  /** Returns the answer to {@code sys:get_state}. */
  default Term state(LocalProcess self) {
    return Atom.UNDEFINED;
  }

  /** Dispatches calls, casts and other messages. Do not override this method. */
  @Override
  default void messageFrom(String node, LocalProcess self, Term message) {
    if (message instanceof TupleTerm tuple) {
      if (tuple.arity() == 3 && tuple.get(0).equals(Atoms.GEN_CALL)) {
        From from = From.read(node, self, tuple.get(1));
        if (from != null) {
          handleCall(self, from, tuple.get(2));
          return;
        }
      } else if (tuple.arity() == 2 && tuple.get(0).equals(Atoms.GEN_CAST)) {
        handleCastFrom(node, self, tuple.get(1));
        return;
      } else if (tuple.arity() == 3 && tuple.get(0).equals(Atoms.SYSTEM)) {
        From from = From.read(node, self, tuple.get(1));
        if (from != null) {
          SystemMessages.handle(this, self, from, tuple.get(2));
          return;
        }
      }
    }
    message(self, message);
  }

  /** Passes a message that is neither a call nor a cast to {@link #handleInfo}. */
  @Override
  default void message(LocalProcess self, Term message) {
    handleInfo(self, message);
  }
}
