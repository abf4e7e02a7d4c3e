package dev.starling.core.outbox;

import dev.starling.core.message.StoredMessage;
import dev.starling.core.port.Now;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one backlog that have expired after they left. A receiver may have handled them:
 * its verdict may be lost, or a power cut may have taken the outcome that waited for a sync. An
 * alarm would then make somebody send them again, so it waits until the receiver has been asked.
 */
final class Inquiries {
  /** An alarm waits for about so many seconds. The asking goes on after it. */
  private static final int PATIENCE_TICKS = 60;

  /** After one node of a pattern has denied a message, the others are awaited for so long. */
  private static final int DENIED_TICKS = 3_600;

  /** A program that never runs for a minute still learns of a loss, this long after the expiry. */
  private static final long OVERDUE_MILLIS = Duration.ofDays(7).toMillis();

  private static final class Inquiry {
    final Pending message;

    /** The nodes of a pattern that have no record of handling it. */
    final Set<String> denials = new HashSet<>();

    int ticks;
    boolean reported;

    Inquiry(Pending message) {
      this.message = message;
    }
  }

  private final Map<LetterId, Inquiry> open = new LinkedHashMap<>(0);

  boolean isEmpty() {
    return open.isEmpty();
  }

  /** Returns false if there is no room. A session has no more messages under way. */
  boolean add(Pending message) {
    return open.size() < StoredMessage.WINDOW
        && open.putIfAbsent(message.id(), new Inquiry(message)) == null;
  }

  /** Returns the message if its alarm still waits. */
  @Nullable Pending unreported(LetterId id) {
    Inquiry inquiry = open.get(id);
    return inquiry == null || inquiry.reported ? null : inquiry.message;
  }

  boolean hasUnreported() {
    return !isEmpty() && open.values().stream().anyMatch(each -> !each.reported);
  }

  /** Returns the messages on which a node has given no verdict yet. */
  List<Pending> questionsFor(String node) {
    return open.values().stream()
        .filter(each -> !each.denials.contains(node))
        .map(each -> each.message)
        .toList();
  }

  /** One of the nodes of a pattern has not handled it. Returns whether others are still asked. */
  boolean handleDenial(Pending message, String node) {
    Inquiry inquiry = open.get(message.id());
    if (inquiry != null) {
      inquiry.denials.add(node);
    }
    return inquiry != null;
  }

  /** The outcome of a message is final. Returns whether its alarm was still waiting. */
  boolean close(Pending message) {
    Inquiry inquiry = isEmpty() ? null : open.remove(message.id());
    return inquiry != null && !inquiry.reported;
  }

  /** A second has passed. Returns the messages whose alarm is due now. */
  List<Pending> tick() {
    open.values().forEach(each -> each.ticks++);
    open.values().removeIf(each -> each.ticks > DENIED_TICKS && !each.denials.isEmpty());
    return report(each -> each.ticks > PATIENCE_TICKS);
  }

  /** The process ends. Returns the messages whose alarm is not left to the next one. */
  List<Pending> reportAtEnd(Now now) {
    return report(each ->
        !each.message.hasLeftOnlyBeforeStart()
            || !each.denials.isEmpty()
            || each.message.remainingMillis(now) < -OVERDUE_MILLIS);
  }

  /** Ends the wait of all alarms, and returns their messages. */
  List<Pending> reportAll() {
    return report(any -> true);
  }

  private List<Pending> report(Predicate<Inquiry> isDue) {
    List<Pending> due = new ArrayList<>();
    for (Inquiry each : open.values()) {
      if (!each.reported && isDue.test(each)) {
        each.reported = true;
        due.add(each.message);
      }
    }
    return due;
  }
}
