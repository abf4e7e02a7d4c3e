package dev.starling.erldist.node;

import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;

/**
 * Calls the handlers of live processes. An exception from a handler ends only its own process. Must
 * be used on the event loop.
 */
final class Invoker {
  private final AnomalyCounters anomalies;
  private final ProcessEnd processEnd;

  Invoker(AnomalyCounters anomalies, ProcessEnd processEnd) {
    this.anomalies = anomalies;
    this.processEnd = processEnd;
  }

  /** Ends a process and notifies the processes that monitor it or are linked to it. */
  interface ProcessEnd {
    void end(LocalProcess process, Term reason);
  }

  /**
   * Passes a message to a process. Does not use {@link #guard}, because this frequent path must not
   * allocate.
   *
   * @param node the node from whose connection the message came
   */
  void message(String node, LocalProcess process, Term message) {
    if (!process.isAlive()) {
      return;
    }
    try {
      process.handler().messageFrom(node, process, message);
    } catch (Throwable t) {
      fail(process, t);
    }
  }

  void down(LocalProcess process, Reference monitor, Term object, Term reason) {
    guard(process, () -> process.handler().down(process, monitor, object, reason));
  }

  void exitSignal(LocalProcess process, Pid from, Term reason) {
    guard(process, () -> process.handler().exitSignal(process, from, reason));
  }

  void terminated(LocalProcess process, Term reason) {
    try {
      process.handler().terminated(process, reason);
    } catch (Throwable t) {
      noteFailure(process, t);
    }
  }

  void end(LocalProcess process, Term reason) {
    processEnd.end(process, reason);
  }

  private void guard(LocalProcess process, Runnable call) {
    if (!process.isAlive()) {
      return;
    }
    try {
      call.run();
    } catch (Throwable t) {
      fail(process, t);
    }
  }

  private void fail(LocalProcess process, Throwable t) {
    noteFailure(process, t);
    processEnd.end(process, JavaErrors.reason(t));
  }

  private void noteFailure(LocalProcess process, Throwable t) {
    anomalies.report(Anomaly.HANDLER_FAILED, t, () -> "the handler of " + process + " threw");
  }
}
