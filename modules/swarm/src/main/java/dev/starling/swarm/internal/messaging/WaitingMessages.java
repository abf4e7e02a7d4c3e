package dev.starling.swarm.internal.messaging;

import dev.starling.swarm.internal.events.Turns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The order in which handlers or clients get received messages. Fresh critical ones come first.
 * Stored ones, those of outboxes, alternate with all others. Within each of these three ranks,
 * senders take turns. Guarded by its {@link MessageInbox}.
 */
final class WaitingMessages {
  /** After so many critical messages, a flood lets one of a lower rank and another sender pass. */
  private static final int FLOOD_TURNS = 3;

  private final Turns<Waiting> critical = new Turns<>();
  private final Turns<Waiting> stored = new Turns<>();
  private final Turns<Waiting> others = new Turns<>();
  private final List<Turns<Waiting>> ranks = List.of(critical, stored, others);

  /** Those whose numbers a client knows. */
  private final Map<Long, Waiting> listed = new HashMap<>();

  /** The senders that have lost messages since the last call of {@link #findFlooders}. */
  private final Set<String> overflowing = new HashSet<>();

  private Set<String> criticalFlooders = Set.of();
  private long criticalInRow;
  private boolean storedWasLast;

  private Turns<Waiting> rankOf(Waiting waiting) {
    if (waiting.stored != null) {
      return stored;
    }
    return waiting.isCritical() ? critical : others;
  }

  void add(Waiting waiting) {
    rankOf(waiting).add(waiting);
  }

  /** Returns whether other messages of its sender and rank wait. */
  boolean hasCompany(Waiting waiting) {
    return rankOf(waiting).messagesOf(waiting.from()) > 1;
  }

  void putBack(Waiting waiting) {
    rankOf(waiting).putBack(waiting);
  }

  /**
   * Bounds the messages that are not critical, at the cost of the sender that has the most. A
   * single one may be larger than {@code maxBytes}. Returns how many were dropped.
   */
  int trim(String lastSender, int maxMessages, long maxBytes, boolean dropsOldest) {
    int before = others.messages();
    while (others.messages() > (others.bytes() > maxBytes ? 1 : maxMessages)) {
      Waiting dropped = others.ofLargest(lastSender, others.bytes() > maxBytes, dropsOldest);
      overflowing.add(dropped.from());
      remove(dropped);
    }
    return before - others.messages();
  }

  /** Returns the next message. One that is not ready holds up its sender within its rank. */
  @Nullable Waiting peek(Predicate<Waiting> isReady) {
    Waiting first = critical.peek(isReady);
    if (first == null) {
      return peekLower(isReady);
    } else if (criticalInRow < FLOOD_TURNS || !criticalFlooders.contains(first.from())) {
      return first;
    }
    Waiting passing = peekLower(isReady.and(each -> critical.messagesOf(each.from()) == 0));
    return passing == null ? first : passing;
  }

  private @Nullable Waiting peekLower(Predicate<Waiting> isReady) {
    Waiting first = (storedWasLast ? others : stored).peek(isReady);
    return first != null ? first : (storedWasLast ? stored : others).peek(isReady);
  }

  /** Removes a message that has had its turn. */
  void take(Waiting waiting) {
    remove(waiting);
    endTurn(waiting);
  }

  void endTurn(Waiting waiting) {
    rankOf(waiting).endTurn(waiting.from());
    if (waiting.isCritical() && waiting.stored == null) {
      criticalInRow++;
    } else {
      criticalInRow = 0;
      storedWasLast = waiting.stored != null;
    }
  }

  private void remove(Waiting waiting) {
    rankOf(waiting).remove(waiting);
    if (!listed.isEmpty()) {
      listed.remove(waiting.message.number());
    }
  }

  List<Waiting> removeFresh(Predicate<Waiting> condition) {
    List<Waiting> found =
        Stream.concat(critical.stream(), others.stream()).filter(condition).toList();
    found.forEach(this::remove);
    return found;
  }

  /** Frees the stored messages that were withdrawn or have expired. */
  void removeEnded() {
    stored.stream().filter(Waiting::isOver).toList().forEach(this::remove);
  }

  /** Returns the next messages, as if they were taken one after another. */
  List<Waiting> list(int limit, Predicate<Waiting> isShown) {
    WaitingMessages copy = new WaitingMessages();
    copy.criticalFlooders = criticalFlooders;
    copy.criticalInRow = criticalInRow;
    copy.storedWasLast = storedWasLast;
    ranks.forEach(rank -> rank.firstRounds(isShown, limit).forEach(copy::add));
    List<Waiting> next = new ArrayList<>();
    while (next.size() < limit) {
      Waiting waiting = copy.peek(any -> true);
      if (waiting == null) {
        break;
      }
      copy.take(waiting);
      next.add(waiting);
      listed.put(waiting.message.number(), waiting);
    }
    return next;
  }

  /** Returns a message that {@link #list} has returned; null if it no longer waits. */
  @Nullable Waiting listed(long number) {
    return listed.get(number);
  }

  /**
   * Returns the senders that are faster than the program. A stored backlog is not counted, since it
   * is meant to wait. Call this periodically.
   */
  Set<String> findFlooders(long nowNanos) {
    criticalFlooders = new HashSet<>();
    critical.addFlooders(nowNanos, criticalFlooders);
    Set<String> all = new HashSet<>(criticalFlooders);
    others.addFlooders(nowNanos, all);
    all.addAll(overflowing);
    overflowing.clear();
    return all;
  }
}
