package dev.starling.swarm.internal.events;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue in which senders take turns, each in its own order. So one that floods a node delays
 * mostly itself. The owner bounds it. Not thread-safe.
 *
 * @param <T> the type of the items
 */
public final class Turns<T extends Turns.Item> {
  /** A sender floods if so many of its messages wait, and the first has waited for so long. */
  private static final int FLOOD_MESSAGES = 100;

  private static final long FLOOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Its answers must not change while it waits. */
  public interface Item {
    String from();

    long bytes();

    /** Returns when it has arrived. */
    long atNanos();

    default int messages() {
      return 1;
    }
  }

  /** The items of one sender. Never empty. */
  private final class Line {
    final Deque<T> items = new ArrayDeque<>(2);
    int ownMessages;
    long ownBytes;

    void count(T item, int sign) {
      ownMessages += sign * item.messages();
      ownBytes += sign * item.bytes();
      messages += sign * item.messages();
      bytes += sign * item.bytes();
    }
  }

  /** By sender, in the order of their turns. */
  private final Map<String, Line> lines = new LinkedHashMap<>();

  private int messages;
  private long bytes;

  public void add(T item) {
    enter(item).addLast(item);
  }

  /** Adds an item before the others of its sender. */
  public void putBack(T item) {
    enter(item).addFirst(item);
  }

  private Deque<T> enter(T item) {
    Line line = lines.computeIfAbsent(item.from(), from -> new Line());
    line.count(item, 1);
    return line.items;
  }

  /** Returns the item whose turn it is, among the senders whose first item is ready. */
  public @Nullable T peek(Predicate<? super T> isReady) {
    for (Line line : lines.values()) {
      T first = line.items.element();
      if (isReady.test(first)) {
        return first;
      }
    }
    return null;
  }

  /** Removes an item, if it waits. That is fast for the first and the last of a sender. */
  public void remove(T item) {
    Line line = lines.get(item.from());
    if (line != null
        && (item.equals(line.items.getLast())
            ? line.items.removeLastOccurrence(item)
            : line.items.remove(item))) {
      line.count(item, -1);
      if (line.items.isEmpty()) {
        lines.remove(item.from());
      }
    }
  }

  /** Puts a sender behind all others. */
  public void endTurn(String from) {
    Line line = lines.size() > 1 ? lines.remove(from) : null;
    if (line != null) {
      lines.put(from, line);
    }
  }

  /** Returns all items, sender by sender. */
  public Stream<T> stream() {
    return lines.values().stream().flatMap(line -> line.items.stream());
  }

  /** Returns the items that meet a condition, in whole rounds until there are enough. */
  public List<T> firstRounds(Predicate<? super T> condition, int enough) {
    List<T> found = new ArrayList<>();
    List<Iterator<T>> rests = new ArrayList<>();
    lines.values().forEach(line -> rests.add(line.items.iterator()));
    while (found.size() < enough && !rests.isEmpty()) {
      for (Iterator<T> rest : rests) {
        int before = found.size();
        while (found.size() == before && rest.hasNext()) {
          T item = rest.next();
          if (condition.test(item)) {
            found.add(item);
          }
        }
      }
      rests.removeIf(rest -> !rest.hasNext());
    }
    return found;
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
    lines.forEach(
        (from, line) -> {
          if (line.ownMessages >= FLOOD_MESSAGES
              && nowNanos - line.items.element().atNanos() >= FLOOD_NANOS) {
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
    messages = 0;
    bytes = 0;
  }
}
