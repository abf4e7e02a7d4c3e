package dev.starling.core.problem;

import dev.starling.core.api.StrategyStatus;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.Now;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Records whether the discovery strategies work. */
public final class DiscoveryStatus {
  /** The strategies that ask a service, whose failure does not show that there are no members. */
  private static final String SERVICES = "(dns|kubernetes|tailscale)(#\\d+)?";

  private final Problems problems;
  private final EventSink events;
  private final Map<String, StrategyStatus> strategies = new LinkedHashMap<>();

  /** The strategies whose first search has no result yet. */
  private final Set<String> searching = new HashSet<>();

  /** Those of the {@link #SERVICES} that have never had an answer. */
  private final SequencedSet<String> unread = new LinkedHashSet<>();

  private long failures;

  public DiscoveryStatus(Problems problems, EventSink events) {
    this.problems = problems;
    this.events = events;
  }

  /** A strategy has begun its first search. */
  public void handleSearching(String strategy) {
    searching.add(strategy);
    if (strategy.matches(SERVICES)) {
      unread.add(strategy);
    }
  }

  /** The service of a strategy has answered, if only that it knows no such name. */
  public void handleAnswered(String strategy) {
    unread.remove(strategy);
  }

  /** Returns a strategy that has asked for its list, and has never had an answer; or null. */
  public @Nullable String unreadList() {
    return unread.isEmpty() ? null : unread.getFirst();
  }

  public boolean isSearching() {
    return !searching.isEmpty();
  }

  /** A strategy has started, or has looked for nodes without a failure. */
  public void handleSucceeded(Now now, String strategy) {
    unread.remove(strategy);
    searching.remove(strategy);
    strategies.put(strategy, new StrategyStatus(strategy, now.epochMillis(), null));
    problems.solved(ProblemCause.DISCOVERY, strategy);
  }

  /** A strategy failed. It counts as failing until it succeeds. */
  public void handleFailed(Now now, String strategy, String detail) {
    failures++;
    searching.remove(strategy);
    StrategyStatus before = strategies.get(strategy);
    strategies.put(
        strategy,
        new StrategyStatus(
            strategy, before == null ? now.epochMillis() : before.lastSuccessMillis(), detail));
    problems.report(now.epochMillis(), ProblemCause.DISCOVERY, strategy, detail);
    events.emit(new SwarmEvent.DiscoveryFailed(now.epochMillis(), strategy, null, detail));
  }

  /** Returns the state of all strategies, in the order in which they started. */
  public List<StrategyStatus> strategies() {
    return List.copyOf(strategies.values());
  }

  /** Returns whether a strategy cannot look for nodes now. */
  public boolean isFailing() {
    return strategies.keySet().stream()
        .anyMatch(name -> problems.has(ProblemCause.DISCOVERY, name));
  }

  /** Returns how often a strategy has failed. */
  public long failures() {
    return failures;
  }
}
