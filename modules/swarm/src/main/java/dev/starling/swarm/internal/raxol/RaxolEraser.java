package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.OverlayKind;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Deletes a register of an overlay, for which Raxol has no request. The node evaluates a fixed
 * expression, which gets the id as a variable:
 *
 * <pre>
 * maps:get(peers, sys:replace_state(Server, fun(S) ->
 *     maps:update(Field, maps:remove(Id, maps:get(Field, S)), S) end), [])
 * </pre>
 */
final class RaxolEraser {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.raxol");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Term EXPRESSION = expression();

  private RaxolEraser() {}

  /**
   * @param alsoAt selects the peers of the overlay, to which its node passes the request on
   */
  static void erase(
      ErlNode node, String beam, OverlayKind kind, Term id, Predicate<String> alsoAt) {
    Atom field = Atom.of(kind == OverlayKind.ENTITY ? "entities" : "annotations");
    // Bindings are sorted by name.
    Term bindings =
        ListTerm.of(
            TupleTerm.of(Atom.of("Field"), field),
            TupleTerm.of(Atom.of("Id"), id),
            TupleTerm.of(Atom.of("Server"), Atom.of(RaxolOverlays.MODULE)));
    List<Term> arguments = List.of(EXPRESSION, bindings);
    node.rpc(beam, "erl_eval", "expr", arguments, TIMEOUT)
        .thenAccept(result -> {
          for (Term peer : peers(result)) {
            if (peer instanceof Atom name && alsoAt.test(name.name())) {
              List<Term> call =
                  List.of(peer, Atom.of("erl_eval"), Atom.of("expr"), new ListTerm(arguments));
              var unused = node.rpc(beam, "rpc", "cast", call, TIMEOUT);
            }
          }
        })
        .exceptionally(failure -> {
          String cause = Causes.describe(failure);
          LOG.log(Level.WARNING, "{0} keeps the duplicate {1}: {2}", beam, "" + id, cause);
          return null;
        });
  }

  /** Reads the result of {@code erl_eval}: {@code {value, Peers, Bindings}}. */
  private static List<Term> peers(Term result) {
    return result instanceof TupleTerm tuple
            && tuple.arity() == 3
            && tuple.get(1) instanceof ListTerm peers
        ? peers.elements()
        : List.of();
  }

  private static Term expression() {
    Term state = variable("S");
    Term field = variable("Field");
    Term rest = call("maps", "remove", variable("Id"), call("maps", "get", field, state));
    Term body = ListTerm.of(call("maps", "update", field, rest, state));
    Term clause = form("clause", ListTerm.of(state), ListTerm.EMPTY, body);
    Term fun = form("fun", TupleTerm.of(Atom.of("clauses"), ListTerm.of(clause)));
    Term replaced = call("sys", "replace_state", variable("Server"), fun);
    return call("maps", "get", form("atom", Atom.of("peers")), replaced, form("nil"));
  }

  private static Term variable(String name) {
    return form("var", Atom.of(name));
  }

  private static Term call(String module, String function, Term... arguments) {
    Term name = form("remote", form("atom", Atom.of(module)), form("atom", Atom.of(function)));
    return form("call", name, ListTerm.of(arguments));
  }

  /** Returns a node of Erlang's abstract format. */
  private static Term form(String tag, Term... parts) {
    Term[] elements = new Term[2 + parts.length];
    elements[0] = Atom.of(tag);
    elements[1] = IntegerTerm.of(1);
    System.arraycopy(parts, 0, elements, 2, parts.length);
    return TupleTerm.of(elements);
  }
}
