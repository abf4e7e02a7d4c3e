package dev.starling.swarm.internal.messaging;

import dev.starling.erldist.callback.BackgroundLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Tells the program why its handlers get no messages. Guarded by its {@link MessageInbox}. */
final class InboxWarnings {
  static final Logger LOG = BackgroundLogger.of("dev.starling.messages");

  private MessageInbox.@Nullable Run reported;
  private boolean warnedOfLateHandler;
  private boolean warnedOfWaitingBean;
  private boolean toldOfNoClient;

  void idleHandlers() {
    LOG.log(
        Level.WARNING,
        "this node has an inbox for HTTP clients, which takes all messages; handlers of onMessage get none");
  }

  void waitingBean(WaitingMessages messages) {
    if (!warnedOfWaitingBean && messages.peek(each -> each.stored != null) != null) {
      warnedOfWaitingBean = true;
      LOG.log(
          Level.WARNING,
          "stored messages wait until all beans exist, so a bean that awaits one gets it only"
              + " after 30 s; if a bean does that, register its handler and wait in an"
              + " ApplicationRunner instead");
    }
  }

  void slowStart() {
    LOG.log(
        Level.WARNING,
        "the start takes too long for the senders of critical messages, so these are confirmed"
            + " before its end; if a bean awaits such a confirmation, let it wait in an"
            + " ApplicationRunner instead");
  }

  void noClient(WaitingMessages messages) {
    if (!toldOfNoClient && messages.peek(any -> true) != null) {
      toldOfNoClient = true;
      LOG.log(
          Level.INFO,
          "received messages wait in the inbox, and a critical one is confirmed only when a client"
              + " has read it from GET /api/v1/inbox and deleted it; to confirm them on arrival,"
              + " start this node with --inbox=false");
    }
  }

  void lateHandler() {
    if (!warnedOfLateHandler) {
      warnedOfLateHandler = true;
      LOG.log(
          Level.WARNING,
          "a handler is added with onMessage after others have confirmed messages, which it will"
              + " not get; if it needs them all, register one handler that calls both");
    }
  }

  /**
   * Returns why critical messages have waited long although no handler is slow; null if unknown.
   */
  static @Nullable String whyWaiting(InboxGate gate, MessageHandlers handlers) {
    if (gate.isStarting()) {
      return "critical messages wait until the application has started";
    }
    return handlers.isEmpty() && !gate.isStopping()
        ? "critical messages wait for a handler; register one with comms().onMessage"
        : null;
  }

  /** Logs a slow call of the handlers once, and returns the text of its problem. */
  String reportLongRun(MessageInbox.Run run) {
    String text =
        "a message handler has been busy with a message from %s for %s s; no other message is handled until it returns"
            .formatted(run.waiting().from(), HeldMessages.STALL.toSeconds());
    if (!run.equals(reported)) {
      reported = run;
      LOG.log(Level.WARNING, text);
    }
    return text;
  }
}
