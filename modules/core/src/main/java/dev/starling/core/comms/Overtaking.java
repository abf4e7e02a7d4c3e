package dev.starling.core.comms;

import dev.starling.core.link.Passing;
import dev.starling.core.port.Now;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the messages of one queue that would expire behind those of other {@linkplain Flow
 * flows}. A flow keeps its order. If not all fit the link, the lightest flows pass.
 */
final class Overtaking<M extends Overtaking.Waiting> {
  /** The pause after a search, for each message in the queue. It bounds the processor time. */
  private static final long PAUSE_NANOS = 20_000;

  private static final int MAX_CHOSEN = 512;

  /** A message in the queue. It equals only itself. */
  interface Waiting {
    @Nullable Flow flow(String target);

    /** Returns whether it only numbers the messages of a topic, and so may pass along with them. */
    boolean isMark();

    long bytes();

    long queuedNanos();

    /** Returns {@link QueuedMessage#NEVER} if it has none. */
    long lifetimeNanos();
  }

  /** What a search has found of one flow. */
  private static final class Found {
    long bytes;

    /** The rate at which its messages must leave. */
    double bytesPerSecond;

    /** Whether one of its messages cannot pass, and so holds up the later ones. */
    boolean held;

    /** The place of its last message that has to pass. */
    int lastUrgent = -1;
  }

  private final Queue<M> chosen = new ArrayDeque<>();
  private long searchedNanos;
  private long pauseNanos;

  /** Whether the last search has met an unfinished message, which not all can pass. */
  private boolean wasHindered;

  /**
   * Removes and returns a message that has to pass; null if none has.
   *
   * @param target the receiver of those messages that name none
   * @param unfinished the flow of which the lane is writing a message
   */
  @Nullable M poll(
      Now now, Deque<M> queue, String target, @Nullable Flow unfinished, Passing turn) {
    boolean hindered = turn.unfinished() != null;
    boolean rested = pauseNanos == 0 || now.nanos() - searchedNanos >= pauseNanos;
    if (chosen.isEmpty() && (rested || (wasHindered && !hindered))) {
      wasHindered = hindered;
      searchedNanos = now.nanos();
      pauseNanos = queue.size() * PAUSE_NANOS;
      search(now, queue, target, unfinished, turn);
    }
    for (M next = chosen.poll(); next != null; next = chosen.poll()) {
      if (isBehindUnfinished(next, next.flow(target), unfinished, turn)) {
        chosen.clear();
      } else if (queue.removeLastOccurrence(next)) {
        M first = queue.peek();
        turn.setPassesLasting(first != null && isLasting(first));
        return next;
      }
    }
    return null;
  }

  private void search(
      Now now, Deque<M> queue, String target, @Nullable Flow unfinished, Passing turn) {
    M first = queue.peek();
    if (first == null) {
      return;
    }
    long stuckNanos = Math.max(now.elapsedNanos() - first.queuedNanos(), turn.writingNanos(now));
    double nanosPerByte = 1e9 / turn.bytesPerSecond();
    Map<@Nullable Flow, Found> flows = new LinkedHashMap<>();
    List<Found> places = new ArrayList<>(queue.size());
    long aheadBytes = turn.restBytes();
    for (M message : queue) {
      Flow flow = message.flow(target);
      Found found = flows.computeIfAbsent(flow, none -> new Found());
      found.held |= isLasting(message) || isBehindUnfinished(message, flow, unfinished, turn);
      long lifetimeNanos = message.lifetimeNanos();
      long waitedNanos = now.elapsedNanos() - message.queuedNanos();
      if (!found.held && lifetimeNanos != QueuedMessage.NEVER && waitedNanos < lifetimeNanos) {
        // A large message gets its next chance only after the whole first one.
        double lastChanceNanos =
            (double) lifetimeNanos
                - Math.min(lifetimeNanos / 2, turn.turnNanos())
                - (message.bytes() > turn.smallBytes() ? first.bytes() * nanosPerByte : 0);
        found.bytesPerSecond += 1e9 * message.bytes() / Math.max(lifetimeNanos, turn.turnNanos());
        // The rate may be too low, so it counts only once something has really waited that long.
        if (stuckNanos >= lastChanceNanos
            && waitedNanos + aheadBytes * nanosPerByte >= lastChanceNanos
            && aheadBytes - found.bytes > Passing.SMALL_BYTES) {
          found.lastUrgent = places.size();
        }
      }
      found.bytes += message.bytes();
      aheadBytes += message.bytes();
      places.add(found);
    }
    keepLightest(new ArrayList<>(flows.values()), turn.bytesPerSecond());
    int place = 0;
    for (M message : queue) {
      if (place <= places.get(place).lastUrgent && chosen.size() < MAX_CHOSEN) {
        chosen.add(message);
      }
      place++;
    }
  }

  /** A flow that exceeds the link loses messages anyway, and would only make others lose theirs. */
  private static void keepLightest(List<Found> flows, double bytesPerSecond) {
    flows.removeIf(flow -> flow.lastUrgent < 0);
    flows.sort(Comparator.comparingDouble(flow -> flow.bytesPerSecond));
    double taken = 0;
    for (Found flow : flows) {
      if (taken + flow.bytesPerSecond > (taken == 0 ? bytesPerSecond : bytesPerSecond / 2)) {
        flow.lastUrgent = -1;
      }
      taken += flow.bytesPerSecond;
    }
  }

  private static boolean isLasting(Waiting message) {
    return message.lifetimeNanos() == QueuedMessage.NEVER && !message.isMark();
  }

  private static boolean isBehindUnfinished(
      Waiting message, @Nullable Flow flow, @Nullable Flow unfinished, Passing turn) {
    return flow == null
        || flow.equals(unfinished)
        || (turn.unfinished() != null && message.bytes() > turn.smallBytes());
  }
}
