package dev.starling.swarm.internal.beam;

import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.RemoteCall;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.util.Set;

/**
 * Answers {@code erl -remsh} and {@code iex --remsh}. A JVM node has no Erlang shell; without an
 * answer, {@code erl} says only that the shell process has terminated.
 */
public final class RemoteShell {
  /** The modules of Erlang's and Elixir's shell. */
  private static final Set<String> SHELLS = Set.of("shell", "iex");

  private static final Atom NO_SHELL = Atom.of("a JVM node has no Erlang shell");
  private static final Atom UNICODE = Atom.of("unicode");

  private RemoteShell() {}

  public static void register(ErlNode node) {
    node.registerFunction("shell", "start", call -> start(node, call));
    node.registerFunction("code", "ensure_loaded", 1, RemoteShell::ensureLoaded);
  }

  /** Shells of OTP 26 and later, and of Elixir, load their module first and print the error. */
  private static Term ensureLoaded(RemoteCall call) {
    boolean isShell = call.arguments().get(0) instanceof Atom name && SHELLS.contains(name.name());
    return TupleTerm.of(Atom.of("error"), isShell ? NO_SHELL : Atom.of("nofile"));
  }

  /** Starts a process that prints a sentence on the terminal of the caller and ends. */
  private static Term start(ErlNode node, RemoteCall call) {
    // Ends with the first message, which confirms that the sentence is printed.
    LocalProcess shell = node.spawn((self, reply) -> self.exit(Atom.of("normal")));
    Term sentence =
        BinaryTerm.utf8(
            node.name()
                + " is a JVM node and has no Erlang shell. Start erl without -remsh, and call\n"
                + "gen_server:call({starling, '"
                + node.name()
                + "'}, nodes).\n");
    shell.send(
        call.caller(),
        TupleTerm.of(
            Atom.of("io_request"),
            shell.pid(),
            Atom.of("starling"),
            TupleTerm.of(Atom.of("put_chars"), UNICODE, sentence)));
    return shell.pid();
  }
}
