package dev.starling.swarm.internal.loop;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome.Reason;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.port.Now;
import dev.starling.erldist.callback.Advice;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.Throttle;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Logs dropped and rejected messages whose outcome the program does not read: for each priority and
 * reason once an hour, and for critical messages once a minute. Thread-safe.
 */
public final class LostMessages {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.messages");
  private static final int MAX_TARGET_CHARS = 300;

  private record Kind(Priority priority, Reason reason) {}

  private record Loss(Kind kind, String target, BooleanSupplier isRead) {}

  private final Map<Kind, Throttle> throttles = new HashMap<>();
  private final Queue<Loss> watched = new ArrayDeque<>();

  /** For each kind, so that a flood of one hides no other. */
  private final Map<Kind, Integer> counts = new HashMap<>();

  /** How many of the watched losses were there at {@link #lookedNanos}. */
  private int older;

  private long lookedNanos;
  private volatile boolean watching;

  /** Returns false if a message was dropped because the program has given it a lifetime. */
  public static boolean isLoss(Reason reason, long lifetimeNanos) {
    return reason != Reason.EXPIRED || lifetimeNanos == CommsManager.NO_LIFETIME;
  }

  /**
   * Takes a message that has failed.
   *
   * @param target the receiver, as it follows the word "to"
   * @param isRead tells whether the program has done anything that can show it this outcome
   */
  public synchronized void add(
      String target, Priority priority, Reason reason, BooleanSupplier isRead) {
    Kind kind = new Kind(priority, reason);
    if (!isRead.getAsBoolean() && counts.getOrDefault(kind, 0) < DataFaults.MAX_WATCHED) {
      counts.merge(kind, 1, Integer::sum);
      watched.add(new Loss(kind, target, isRead));
      watching = true;
    }
  }

  void advance(Now now) {
    if (watching) {
      synchronized (this) {
        if (older == 0 || now.nanos() - lookedNanos >= DataFaults.GRACE_NANOS) {
          lookedNanos = now.nanos();
          logUnread(older, line -> LOG.log(Level.WARNING, line));
        }
      }
    }
  }

  /**
   * The node ends, so the program gets no more time to read. Returns the remaining lines, since the
   * JVM may end before a background thread has written them.
   */
  public synchronized List<String> takeLastLines() {
    List<String> lines = new ArrayList<>();
    logUnread(watched.size(), line -> lines.add(Advice.of(line)));
    return lines;
  }

  /** Logs the {@linkplain #takeLastLines last lines} on the calling thread. */
  void flush() {
    takeLastLines().forEach(line -> System.getLogger(LOG.getName()).log(Level.WARNING, line));
  }

  private void logUnread(int count, Consumer<String> out) {
    for (int i = 0; i < count; i++) {
      Loss loss = watched.remove();
      counts.merge(loss.kind, -1, Integer::sum);
      if (!loss.isRead.getAsBoolean()) {
        log(loss.kind, loss.target, out);
      }
    }
    older = watched.size();
    watching = older > 0;
  }

  private void log(Kind kind, String target, Consumer<String> out) {
    Duration pause = Duration.ofMinutes(kind.priority == Priority.CRITICAL ? 1 : 60);
    Throttle throttle =
        throttles.computeIfAbsent(kind, first -> new Throttle(1, pause, () -> lookedNanos));
    if (throttle.take()) {
      long others = throttle.takeSuppressed();
      out.accept(
          "a %s message to %s has failed with %s, and the program has not read this outcome: %s%s"
              .formatted(
                  kind.priority,
                  target
                      .substring(0, Math.min(target.length(), MAX_TARGET_CHARS))
                      .replaceAll("\\p{Cc}", " "),
                  kind.reason,
                  cure(kind),
                  others == 0 ? "" : " (and at least " + others + " like it before)"));
    }
  }

  private static String cure(Kind kind) {
    boolean critical = kind.priority == Priority.CRITICAL;
    String stronger =
        "; if it must arrive, send it "
            + (critical ? "" : "as CRITICAL or ")
            + "through the outbox";
    return switch (kind.reason) {
      case LINK_POOR -> "the link is too poor for this priority; HIGH and CRITICAL pass any link";
      case NOT_CONNECTED -> "there is no connection to that node" + stronger;
      case EXPIRED ->
          critical
              ? "no handler has confirmed it within the --critical-deadline" + stronger
              : "it has waited too long for the link" + stronger;
      case UNKNOWN_NODE ->
          "no member has that name now. To let it wait for a node that restarts, "
              + (critical ? "" : "make it CRITICAL and ")
              + "set waitForAbsent (--wait-for-absent), or send it through the outbox";
      case QUEUE_FULL -> "too many messages wait; await outcomes before sending more";
      case TOO_LARGE -> "it is too large or nested too deeply; split it";
      case BAD_VALUE -> "it has text that is not valid Unicode; send that as bytes";
      case CLOSED -> "this node is leaving the swarm" + stronger;
      case NOT_ALLOWED ->
          "grant this node the right \"send\", or \"to:\" if it is restricted. No message passes between a restricted leaf and another leaf";
      case NOT_TAKEN -> "that node no longer subscribes, or its subscriber is too slow";
      case HANDLER_FAILED ->
          "a handler has thrown an exception, which the log of that node shows; to have a message come again, send it through the outbox";
    };
  }
}
