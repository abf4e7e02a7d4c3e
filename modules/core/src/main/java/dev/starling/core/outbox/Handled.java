package dev.starling.core.outbox;

import dev.starling.core.port.SwarmSize;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages of a series that this node has handled. Gaps are messages that had ended before.
 *
 * @param ranges the latest ones, in rising order
 */
public record Handled(Key key, List<Range> ranges) {
  private static final int MIN_SERIES = 16_384;
  static final int MAX_RANGES = 16;

  /** Includes the sender, so that no node can make the messages of another look handled. */
  public record Key(String from, long series) {}

  /** Consecutive numbers, including both ends. */
  public record Range(long first, long last) {}

  public Handled {
    ranges = List.copyOf(ranges);
  }

  /** Returns how many series a node remembers: four for each leaf, if it can afford so many. */
  public static int maxSeries(long affordable) {
    return (int) Math.max(MIN_SERIES, Math.min(4L * SwarmSize.LEAVES, affordable));
  }

  /** Returns the highest number; 0 if there is none. */
  long last() {
    return ranges.isEmpty() ? 0 : ranges.get(ranges.size() - 1).last();
  }

  boolean contains(long number) {
    return ranges.stream().anyMatch(range -> range.first() <= number && number <= range.last());
  }

  /** Returns these ranges with a number above {@link #last}. */
  Handled with(long number) {
    List<Range> more = new ArrayList<>(ranges);
    boolean joins = !more.isEmpty() && number == last() + 1;
    long first = joins ? more.remove(more.size() - 1).first() : number;
    more.add(new Range(first, number));
    return new Handled(key, more.subList(Math.max(0, more.size() - MAX_RANGES), more.size()));
  }
}
