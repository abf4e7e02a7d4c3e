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

/**
 * Deletes a register of an overlay, for which Raxol has no request. The node evaluates a fixed
 * expression, which gets the id as a variable:
 *
 * <pre>
 * is_map(sys:replace_state(Server, fun(S) ->
 *     maps:update(Field, maps:remove(Id, maps:get(Field, S)), S) end))
 * </pre>
 */
final class RaxolEraser {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.raxol");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Term EXPRESSION = expression();

  private RaxolEraser() {}

  static void erase(ErlNode node, String beam, OverlayKind kind, Term id) {
    Atom field = Atom.of(kind == OverlayKind.ENTITY ? "entities" : "annotations");
    // Bindings are sorted by name.
    Term bindings =
        ListTerm.of(
            TupleTerm.of(Atom.of("Field"), field),
            TupleTerm.of(Atom.of("Id"), id),
            TupleTerm.of(Atom.of("Server"), Atom.of(RaxolOverlays.MODULE)));
    node.rpc(beam, "erl_eval", "expr", List.of(EXPRESSION, bindings), TIMEOUT)
        .exceptionally(
            failure -> {
              String cause = Causes.describe(failure);
              LOG.log(Level.WARNING, "{0} keeps the duplicate {1}: {2}", beam, "" + id, cause);
              return Atom.OK;
            });
  }

  private static Term expression() {
    Term state = variable("S");
    Term field = variable("Field");
    Term rest = call("maps", "remove", variable("Id"), call("maps", "get", field, state));
    Term body = ListTerm.of(call("maps", "update", field, rest, state));
    Term clause = form("clause", ListTerm.of(state), ListTerm.EMPTY, body);
    Term fun = form("fun", TupleTerm.of(Atom.of("clauses"), ListTerm.of(clause)));
    // The result would otherwise be the whole state.
    return call("erlang", "is_map", call("sys", "replace_state", variable("Server"), fun));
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
