package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;

/**
 * Answers system messages, which OTP's module {@code sys} sends to every server: {@code
 * sys:get_state} and {@code gen_server:stop} would otherwise wait for ever.
 *
 * <p>The answer to {@code get_state} is the state on OTP 25, and {@code {ok, State}} on OTP 27. The
 * request does not tell the release of its sender, but the aliases of the two differ in length.
 */
final class SystemMessages {
  private static final Atom GET_STATE = Atom.of("get_state");
  private static final Atom TERMINATE = Atom.of("terminate");
  private static final Atom UNKNOWN = Atom.of("unknown_system_msg");

  private SystemMessages() {}

  static void handle(GenServer server, LocalProcess self, From from, Term request) {
    if (request.equals(GET_STATE)) {
      Term state = server.state(self);
      from.reply(from.hasLongAlias() ? TupleTerm.of(Atom.OK, state) : state);
    } else if (request instanceof TupleTerm tuple
        && tuple.arity() == 2
        && tuple.get(0).equals(TERMINATE)) {
      from.reply(Atom.OK);
      self.exit(tuple.get(1));
    } else {
      from.reply(TupleTerm.of(Atoms.ERROR, TupleTerm.of(UNKNOWN, request)));
    }
  }
}
