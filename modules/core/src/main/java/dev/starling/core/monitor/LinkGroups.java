package dev.starling.core.monitor;

import dev.starling.core.message.NameHash;
import dev.starling.core.port.Now;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Divides the links that are not local into narrow and wide ones. {@link Crowding} needs only
 * majorities and medians of these, so a sample stands for each group of a large fleet. Each group
 * has its own, or a few radios would go unnoticed among thousands of cellular links.
 */
final class LinkGroups {
  private static final int SAMPLE = 64;

  /** So short a round trip shows a link on which pings do not count. */
  static final long LOCAL_NANOS = 8_000_000;

  /**
   * An order that has nothing to do with the kind of a link, and so keeps samples fair and steady.
   */
  private static final Comparator<MonitoredNode> SHUFFLED =
      Comparator.<MonitoredNode>comparingLong(member -> NameHash.mix(member.node.hashCode()))
          .thenComparing(member -> member.node);

  /** The number of links in a group, and all or some of them. */
  record Group(int size, List<MonitoredNode> sample) {
    /** Estimates how many links of the whole group meet a condition. */
    long count(Predicate<MonitoredNode> condition) {
      return sample.isEmpty()
          ? 0
          : sample.stream().filter(condition).count() * size / sample.size();
    }
  }

  enum Kind {
    LOCAL,
    NARROW,
    WIDE
  }

  private record Placed(MonitoredNode member, Kind kind) {}

  private final Capacities capacities;

  /** The links that were passed to {@link #place}, as they were then. */
  private final Map<String, Placed> placed = new HashMap<>();

  private final Set<MonitoredNode> narrow = new TreeSet<>(SHUFFLED);
  private final Set<MonitoredNode> wide = new TreeSet<>(SHUFFLED);
  private double border;

  LinkGroups(Capacities capacities) {
    this.capacities = capacities;
  }

  static boolean isLocal(Now now, MonitoredNode member) {
    return member.pings.currentRttNanos(now.nanos()) <= LOCAL_NANOS;
  }

  Kind kindOf(Now now, MonitoredNode member) {
    return isLocal(now, member)
        ? Kind.LOCAL
        : capacities.of(member) < border ? Kind.NARROW : Kind.WIDE;
  }

  /**
   * Draws the border between narrow and wide. Returns whether it has moved by more than a tenth.
   */
  boolean drawBorder(List<MonitoredNode> far) {
    double before = border;
    border = far.isEmpty() ? 0 : Capacities.border(capacities.median(far));
    return Math.abs(border - before) > before / 10;
  }

  /** Puts a link of a large fleet into its group, and returns which that is. */
  Kind place(Now now, MonitoredNode member) {
    Kind kind = kindOf(now, member);
    Placed next = new Placed(member, kind);
    if (!next.equals(placed.get(member.node))) {
      remove(member.node);
      placed.put(member.node, next);
      if (kind != Kind.LOCAL) {
        (kind == Kind.NARROW ? narrow : wide).add(member);
      }
    }
    return kind;
  }

  void remove(String node) {
    Placed before = placed.remove(node);
    if (before != null) {
      narrow.remove(before.member);
      wide.remove(before.member);
    }
  }

  /** Returns a sample of the placed links, whether narrow or wide. */
  List<MonitoredNode> far() {
    return Stream.concat(narrow().sample.stream(), wide().sample.stream())
        .sorted(SHUFFLED)
        .limit(SAMPLE)
        .toList();
  }

  Group narrow() {
    return sample(narrow);
  }

  Group wide() {
    return sample(wide);
  }

  private static Group sample(Set<MonitoredNode> all) {
    return new Group(all.size(), all.stream().limit(SAMPLE).toList());
  }
}
