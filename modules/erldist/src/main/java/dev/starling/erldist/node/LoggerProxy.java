package dev.starling.erldist.node;

import dev.starling.erldist.internal.Throttle;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;

/**
 * The process registered as {@code logger_proxy}. It receives the log events of remote processes
 * whose group leader is on this node, as {@code {log, Level, Report, Meta}} or {@code {log, Level,
 * Format, Arguments, Meta}}. Their own node does not print them, so this one logs the truncated
 * text at its level.
 */
final class LoggerProxy implements ProcessHandler {
  /** After a burst of so many events, ten a second are logged. */
  static final int BURST = 500;

  private static final Atom LOG = Atom.of("log");

  private final Logger logger;
  private final Throttle throttle = new Throttle(BURST, Duration.ofMillis(100), System::nanoTime);

  LoggerProxy(Logger logger) {
    this.logger = logger;
  }

  @Override
  public void messageFrom(String node, LocalProcess self, Term message) {
    if (message instanceof TupleTerm tuple
        && (tuple.arity() == 4 || tuple.arity() == 5)
        && tuple.get(0).equals(LOG)
        && tuple.get(1) instanceof Atom name) {
      Level level = level(name);
      if (logger.isLoggable(level) && throttle.take()) {
        String text = CharacterData.text(tuple.get(2));
        String arguments = tuple.arity() == 5 ? " " + CharacterData.text(tuple.get(3)) : "";
        long skipped = throttle.takeSuppressed();
        String note = skipped == 0 ? "" : " (" + skipped + " earlier events were not logged)";
        logger.log(level, "logged by a process of " + node + ": " + text + arguments + note);
      }
    }
  }

  private static Level level(Atom name) {
    return switch (name.name()) {
      case "emergency", "alert", "critical", "error" -> Level.ERROR;
      case "warning" -> Level.WARNING;
      case "notice", "info" -> Level.INFO;
      default -> Level.DEBUG;
    };
  }

  /** Not used, since {@link #messageFrom} handles all messages. */
  @Override
  public void message(LocalProcess self, Term message) {}
}
