package dev.starling.core.comms;

import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SendOutcome.Reason;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows which critical messages of the program are not confirmed yet, and tells the operator of
 * those that are lost. Many programs never read an outcome, and a receipt may be complete by then.
 */
public final class CriticalLedger {

  /** A program can send to any text, and the subject of a problem is logged. */
  private static final int MAX_NAME_CHARACTERS = 255;

  /** One subject for all of them, so that they do not crowd out other problems. */
  private static final String UNKNOWN_NAMES = "unknown nodes";

  private static final class Count {
    int messages;
  }

  private final Problems problems;
  private final AwaitedNames awaited;

  /** By receiver. The queues bound it. */
  private final Map<String, Count> unconfirmed = new HashMap<>();

  /** The texts for the losses of the present input, by receiver. */
  private final Map<String, String> untold = new LinkedHashMap<>();

  private long lost;

  CriticalLedger(AwaitedNames awaited, Problems problems) {
    this.awaited = awaited;
    this.problems = problems;
  }

  /** Notes a message, and returns the callback to use in place of {@code last}. */
  Completion track(String node, Completion last) {
    Count count = unconfirmed.computeIfAbsent(node, none -> new Count());
    count.messages++;
    return outcome -> {
      if (--count.messages == 0) {
        unconfirmed.remove(node);
      }
      handleOutcome(node, 1, outcome);
      last.complete(outcome);
    };
  }

  /** Critical messages, or copies of critical publications, have their final outcome. */
  public void handleOutcome(String node, int count, SendOutcome outcome) {
    Reason reason = outcome.reason();
    if (reason == Reason.UNKNOWN_NODE && !awaited.isInUse()) {
      return; // Such a program may rely on the quick refusal, to try again or elsewhere.
    }
    String text = reason == null ? null : describe(reason);
    if (text != null) {
      lost += count;
      String name = node.substring(0, Math.min(node.length(), MAX_NAME_CHARACTERS));
      if (reason == Reason.UNKNOWN_NODE) {
        untold.put(UNKNOWN_NAMES, name + ": " + text);
      } else {
        untold.put(name, text);
      }
    }
  }

  /** Returns null for what the handover reports, and for what only other messages end with. */
  private static @Nullable String describe(Reason reason) {
    return switch (reason) {
      case EXPIRED ->
          "critical messages for it have expired without a confirmation; it was out of reach, or no handler took them in time. Check both, or raise critical-deadline";
      case HANDLER_FAILED ->
          "a handler there has thrown an exception for critical messages; find it in the log of that node";
      case QUEUE_FULL ->
          "critical messages for it were rejected, because too many wait; send fewer while it is slow or out of reach";
      case UNKNOWN_NODE ->
          "critical messages for it were rejected, because it is no member; check the name. With wait-for-absent, they wait for a configured or once known node";
      case NOT_TAKEN ->
          "critical publications that waited for it are lost, because it has restarted or unsubscribed meanwhile";
      case NOT_ALLOWED ->
          "critical messages for it were dropped, because this restricted leaf has no grant to: for it; add that to the rights of its bases";
      case TOO_LARGE, BAD_VALUE ->
          "critical messages for it were rejected, because they were too large or contained invalid text; correct the sending program";
      default -> null;
    };
  }

  void report(Now now) {
    if (untold.isEmpty()) {
      return;
    }
    untold.forEach(
        (node, text) -> problems.occurred(now, ProblemCause.CRITICAL_LOST, node, 1, text));
    untold.clear();
  }

  /** Returns how many critical messages and copies of publications were given up. */
  public long lost() {
    return lost;
  }

  /** Tells each receiver with its number of messages without an outcome. Topics count their own. */
  public void forEachUnconfirmed(ObjIntConsumer<String> action) {
    unconfirmed.forEach((node, count) -> action.accept(node, count.messages));
  }
}
