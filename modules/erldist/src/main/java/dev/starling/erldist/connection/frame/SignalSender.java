package dev.starling.erldist.connection.frame;

import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import org.jspecify.annotations.Nullable;

/** Finds the process that sent a signal, from its control message. */
final class SignalSender {
  private static final int SPAWN_REQUEST = 29;
  private static final int SPAWN_REPLY = 31;
  private static final int UNLINK_ID = 35;
  private static final int UNLINK_ID_ACK = 36;

  private SignalSender() {}

  /**
   * Returns the sender, or null if the control message names none: a process monitored by name has
   * ended, or a spawn has failed. The sender of a spawn reply is the new process, because the reply
   * is its first signal.
   */
  static @Nullable Pid of(TupleTerm control) {
    if (control.arity() < 2 || !(control.get(0) instanceof IntegerTerm operation)) {
      return null;
    }
    int index =
        switch ((int) operation.small()) {
          case SPAWN_REQUEST, UNLINK_ID, UNLINK_ID_ACK -> 2;
          case SPAWN_REPLY -> 4;
          default -> 1;
        };
    Term sender = index < control.arity() ? control.get(index) : null;
    return sender instanceof Pid pid ? pid : null;
  }
}
