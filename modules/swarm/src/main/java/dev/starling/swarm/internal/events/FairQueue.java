package dev.starling.swarm.internal.events;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue in the order of arrival, in which a sender that floods delays mostly itself. Each sender
 * keeps its own order. The owner bounds it. Not thread-safe.
 *
 * <p>Each sender has a line of items, which normally stands at the place of its first item. The
 * line of a sender that <em>yields</em> waits for a round after each turn instead: one item may
 * pass for each other sender. So it keeps its share, the others keep their order, and if all yield,
 * they take turns. A sender yields until the items that waited during an overload are gone, since
 * their rest would hold up the others again.
 *
 * @param <T> the type of the items
 */
public final class FairQueue<T extends FairQueue.Item> {
  /** The queue is overloaded if so many messages wait, and the first has waited for so long. */
  private static final int FLOOD_MESSAGES = 100;

  private static final long FLOOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Its answers must not change while it waits. */
  public interface Item {
    String from();

    /** Returns a number, not below 0, that rises in the order of arrival. */
    long place();

    long bytes();

    /** Returns when it has arrived. */
    long atNanos();

    default int messages() {
      return 1;
    }
  }

  /** The items of one sender. Never empty. */
  private final class Line extends PlaceHeap.Member {
    final Deque<T> items = new ArrayDeque<>(2);
    int ownMessages;
    long ownBytes;

    /** The place of the newest item in the queue when this sender last flooded it. */
    long floodedUpTo = -1;

    /** The count of turns at which its round is over; 0 if it waits for none. */
    long dueAt;

    boolean floods() {
      return items.getFirst().place() <= floodedUpTo;
    }

    boolean isReady(Predicate<? super T> test) {
      return test.test(items.getFirst());
    }

    boolean passes(@Nullable Line other) {
      return other == null || dueAt <= turns || isBefore(other);
    }

    PlaceHeap<Line> heap() {
      return dueAt == 0 ? order : round;
    }

    boolean yields() {
      return items.getFirst().place() <= Math.max(floodedUpTo, overloadedUpTo);
    }

    void count(T item, int sign) {
      ownMessages += sign * item.messages();
      ownBytes += sign * item.bytes();
      messages += sign * item.messages();
      bytes += sign * item.bytes();
    }
  }

  private final Map<String, Line> lines = new LinkedHashMap<>();

  /** The lines that wait for their place, and those that wait at most a round. None is paused. */
  private final PlaceHeap<Line> order = new PlaceHeap<>();

  private final PlaceHeap<Line> round = new PlaceHeap<>();

  private int messages;
  private long bytes;
  private long newestPlace;
  private long moves;
  private long turns = 1;

  /** The place of the newest item when the queue was last overloaded although nobody flooded. */
  private long overloadedUpTo = -1;

  /** Outlasts the line of the item that was taken last, which may be a whole flood in one batch. */
  private long takenFloodedUpTo = -1;

  public void add(T item) {
    newestPlace = Math.max(newestPlace, item.place());
    enter(item).items.addLast(item);
  }

  /** Returns the item that was taken last to the front of its line. */
  public void putBack(T item) {
    Line line = enter(item);
    line.items.addFirst(item);
    line.floodedUpTo = Math.max(line.floodedUpTo, takenFloodedUpTo);
    if (line.yields()) {
      waitRound(line);
    } else {
      move(line, item.place(), 0, 0);
    }
  }

  private Line enter(T item) {
    Line line = lines.get(item.from());
    if (line == null) {
      line = new Line();
      lines.put(item.from(), line);
      order.put(line, item.place(), 0);
    }
    line.count(item, 1);
    return line;
  }

  /** Returns the next item, among the senders whose first item is ready. */
  public @Nullable T peek(Predicate<? super T> isReady) {
    if (lines.isEmpty()) {
      return null;
    }
    Line line = order.first(Line::isReady, isReady);
    if (round.size() > 0 && round.top().passes(line)) {
      Line waited = round.first(Line::isReady, isReady);
      line = waited != null && waited.passes(line) ? waited : line;
    }
    return line == null ? null : line.items.getFirst();
  }

  /** Removes an item that has had its turn. */
  public void take(T item) {
    remove(item, true);
  }

  /** Removes an item, if it waits. That is fast for the first and the last of a sender. */
  public void remove(T item) {
    remove(item, false);
  }

  private void remove(T item, boolean hadTurn) {
    Line line = lines.get(item.from());
    if (line == null) {
      return;
    }
    boolean wasFirst = item.equals(line.items.getFirst());
    if (wasFirst) {
      line.items.removeFirst();
    } else if (item.equals(line.items.getLast())) {
      line.items.removeLast();
    } else if (!line.items.remove(item)) {
      return;
    }
    line.count(item, -1);
    if (hadTurn) {
      turns++;
      takenFloodedUpTo = line.floodedUpTo;
    }
    if (line.items.isEmpty()) {
      lines.remove(item.from());
      line.heap().remove(line);
    } else if (line.yields()) {
      if (hadTurn || (wasFirst && !line.isPlaced())) {
        waitRound(line);
      }
    } else if (wasFirst) {
      move(line, line.items.getFirst().place(), 0, 0);
    }
  }

  /**
   * Returns what undoes the coming removal of an item that {@link #peek} has returned. Run several
   * of them in reverse, and before any other change.
   */
  public Runnable restorer(T item) {
    Line line = Objects.requireNonNull(lines.get(item.from()));
    long place = line.place;
    long turn = line.turn;
    long dueAt = line.dueAt;
    long turnsBefore = turns;
    return () -> {
      lines.put(item.from(), line);
      line.items.addFirst(item);
      line.count(item, 1);
      move(line, place, turn, dueAt);
      turns = turnsBefore;
    };
  }

  /** Lets all items that wait now pass the first one of a sender. */
  public void postpone(String from) {
    turns++;
    move(Objects.requireNonNull(lines.get(from)), newestPlace, ++moves, 0);
  }

  private void waitRound(Line line) {
    int others = order.size() + round.size() - (line.isPlaced() ? 1 : 0);
    move(line, newestPlace, ++moves, turns + others);
  }

  private void move(Line line, long place, long turn, long dueAt) {
    if (line.dueAt != dueAt) {
      line.heap().remove(line);
      line.dueAt = dueAt;
    }
    line.heap().put(line, place, turn);
  }

  /** Hides a sender from {@link #peek}, until it resumes or its first item is removed. */
  public void pause(String from) {
    Line line = Objects.requireNonNull(lines.get(from));
    line.heap().remove(line);
  }

  /** Ends a pause after a round. Items that keep failing would starve the others otherwise. */
  public void resume(String from) {
    Line line = lines.get(from);
    if (line != null && !line.isPlaced()) {
      waitRound(line);
    }
  }

  /** Decides who yields. Call this periodically, since it looks at all senders. */
  public void checkOverload(long nowNanos, Predicate<? super T> isReady) {
    if (messages < FLOOD_MESSAGES) {
      return;
    }
    List<Line> ready =
        lines.values().stream().filter(line -> isReady.test(line.items.getFirst())).toList();
    if (ready.stream().mapToInt(line -> line.ownMessages).sum() >= FLOOD_MESSAGES
        && ready.stream().anyMatch(line -> waitsLong(line, nowNanos))) {
      ready.stream().filter(line -> line.ownMessages >= FLOOD_MESSAGES).forEach(this::markFlood);
      overloadedUpTo = ready.stream().anyMatch(Line::floods) ? -1 : newestPlace;
    }
  }

  /** Lets all take turns if a sender that does not flood is about to lose its first item. */
  public void checkExpiry(Predicate<? super T> expiresSoon) {
    if (lines.size() > 1
        && lines.values().stream()
            .anyMatch(line -> !line.floods() && expiresSoon.test(line.items.getFirst()))) {
      overloadedUpTo = newestPlace;
    }
  }

  private boolean waitsLong(Line line, long nowNanos) {
    return nowNanos - line.items.getFirst().atNanos() >= FLOOD_NANOS;
  }

  /** A sender has filled the queue, so it yields at once. */
  public void handleOverflow(String from) {
    Line line = lines.get(from);
    if (line != null) {
      markFlood(line);
    }
  }

  private void markFlood(Line line) {
    if (!line.yields()) {
      waitRound(line);
    }
    line.floodedUpTo = newestPlace;
  }

  public boolean yields(String from) {
    Line line = lines.get(from);
    return line != null && line.yields();
  }

  /** Returns whether the sender of an item has an earlier one in this queue. */
  public boolean hasEarlier(T item) {
    Line line = lines.get(item.from());
    return line != null && line.items.getFirst().place() < item.place();
  }

  /** Returns all items, sender by sender. */
  public Stream<T> stream() {
    return lines.values().stream().flatMap(line -> line.items.stream());
  }

  /** Returns the lowest value that the first item of any sender has. */
  public long leastOfFirst(ToLongFunction<T> value) {
    long least = Long.MAX_VALUE;
    for (Line line : lines.values()) {
      least = Math.min(least, value.applyAsLong(line.items.element()));
    }
    return least;
  }

  /** Returns the newest item of a sender; null if it has none. */
  public @Nullable T last(String from) {
    Line line = lines.get(from);
    return line == null ? null : line.items.getLast();
  }

  /**
   * Returns the oldest or newest item of the sender that has the most bytes or messages.
   *
   * @param likely spares the search if it has more than half
   */
  public T ofLargest(String likely, boolean inBytes, boolean oldest) {
    ToLongFunction<Line> size = line -> inBytes ? line.ownBytes : line.ownMessages;
    Line largest = lines.get(likely);
    if (largest == null || 2 * size.applyAsLong(largest) <= (inBytes ? bytes : messages)) {
      largest = Collections.max(lines.values(), Comparator.comparingLong(size));
    }
    return oldest ? largest.items.getFirst() : largest.items.getLast();
  }

  /** Adds the senders that flood this queue to a set. */
  public void addFlooders(long nowNanos, Set<String> flooders) {
    lines.forEach((from, line) -> {
      if (line.ownMessages >= FLOOD_MESSAGES && waitsLong(line, nowNanos)) {
        flooders.add(from);
      }
    });
  }

  public int messages() {
    return messages;
  }

  public int messagesOf(String from) {
    Line line = lines.get(from);
    return line == null ? 0 : line.ownMessages;
  }

  public long bytes() {
    return bytes;
  }

  public long bytesOf(String from) {
    Line line = lines.get(from);
    return line == null ? 0 : line.ownBytes;
  }

  public void clear() {
    lines.clear();
    order.clear();
    round.clear();
    messages = 0;
    bytes = 0;
  }
}
