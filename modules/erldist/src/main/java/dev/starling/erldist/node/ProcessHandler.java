package dev.starling.erldist.node;

import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;

/**
 * The behavior of a {@link LocalProcess}. All methods are called on the event loop, one at a time,
 * and must not block. If a method throws an exception, the process ends with the reason {@code
 * {java_exception, ClassName, Message}}, just as an uncaught error ends an Erlang process.
 */
public interface ProcessHandler {
  void message(LocalProcess self, Term message);

  /**
   * Handles a message. Override this method to learn from which connection the message came; unlike
   * a pid in the message, the sender cannot forge that.
   *
   * @param node the node at the other end of the connection; for local messages, this node's own
   *     name
   */
  default void messageFrom(String node, LocalProcess self, Term message) {
    message(self, message);
  }

  /**
   * A monitored process has ended, does not exist ({@code noproc}), or its node is disconnected
   * ({@code noconnection}).
   *
   * @param object the monitored pid, or {@code {Name, Node}}
   */
  default void down(LocalProcess self, Reference monitor, Term object, Term reason) {}

  /**
   * Handles an exit signal from a linked process that has ended, or from a process that asks this
   * one to end. Overriding this method corresponds to trapping exits in Erlang. By default, any
   * reason except {@code normal} ends this process, too. If another process sends the reason {@code
   * kill}, this process ends without a call of this method.
   */
  default void exitSignal(LocalProcess self, Pid from, Term reason) {
    if (!Atoms.isAtom(reason, Atoms.NORMAL)) {
      self.exit(reason);
    }
  }

  /** The process has ended. No other method is called afterwards. */
  default void terminated(LocalProcess self, Term reason) {}
}
