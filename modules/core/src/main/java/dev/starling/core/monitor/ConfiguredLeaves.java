package dev.starling.core.monitor;

import dev.starling.core.port.Now;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The hosts in the settings of an ordinary node that have turned out to be leaves. One may be a
 * seed with a wrong setting, which dials nobody once that is corrected. So they are looked at
 * rarely.
 */
final class ConfiguredLeaves {
  private static final long INTERVAL_NANOS = 600_000_000_000L;
  private static final int AT_ONCE = 8;

  /** The strategy that has named each, in the order of their turns. */
  private final Map<String, String> strategies = new LinkedHashMap<>();

  private @Nullable Long dueNanos;

  void add(String node, String strategy) {
    if (strategies.size() < Connector.MAX_CANDIDATES) {
      strategies.put(node, strategy);
    }
  }

  /** Returns the strategy that has named the node; null if none has. */
  @Nullable String remove(String node) {
    return strategies.remove(node);
  }

  /** Returns those whose turn it is. */
  List<String> takeDue(Now now, Predicate<String> isWanted) {
    if (untilDueNanos(now) > 0) {
      return List.of();
    }
    List<String> due =
        dueNanos == null
            ? List.of()
            : strategies.keySet().stream().filter(isWanted).limit(AT_ONCE).toList();
    due.forEach(node -> add(node, Objects.requireNonNull(remove(node))));
    dueNanos = now.nanos() + INTERVAL_NANOS;
    return due;
  }

  long untilDueNanos(Now now) {
    if (strategies.isEmpty()) {
      return Long.MAX_VALUE;
    }
    return dueNanos == null ? 0 : Math.max(0, dueNanos - now.nanos());
  }
}
