package dev.starling.testkit.locks;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** What the {@link OrderProgram}s of all nodes have done, and its judgement. */
final class OrderBook {
  final SequentialMap history = new SequentialMap();

  /** The nodes whose clocks were ever wrong. They can win or lose a race for that reason. */
  final Set<String> wrongClocks = new HashSet<>();

  /** Keys with one plain write, which a holder writes again at least a lease later. */
  private final Deque<Race> open = new ArrayDeque<>();

  private final Map<Race, SequentialMap.Holder> run = new LinkedHashMap<>();
  private final Map<String, String> violations = new TreeMap<>();
  private final Supplier<Duration> time;
  private final Duration lease;
  private int races;

  private record Race(String key, String node, Duration at) {}

  OrderBook(Supplier<Duration> time, Duration lease) {
    this.time = time;
    this.lease = lease;
  }

  /** Returns a new key for a plain write. */
  String openRace(String node) {
    String key = "race" + races++;
    if (!wrongClocks.contains(node)) {
      open.add(new Race(key, node, time.get()));
    }
    return key;
  }

  /** Returns keys whose plain writes are old, and have not reached a holder. It must write them. */
  List<String> joinRaces(SequentialMap.Holder holder, Predicate<String> hasArrived) {
    List<String> keys = new ArrayList<>();
    while (!open.isEmpty() && open.element().at().plus(lease).compareTo(time.get()) < 0) {
      Race race = open.remove();
      if (!hasArrived.test(race.key())) {
        run.put(race, holder);
        keys.add(race.key());
      }
    }
    return keys;
  }

  /** Keeps the first violation of each kind, which is the text before the colon. */
  void report(String violation) {
    violations.putIfAbsent(violation.substring(0, violation.indexOf(':')), violation);
  }

  /** Throws if anything was wrong. Call it when the copies have met. */
  void judge(Predicate<String> hasHolderWon) {
    history.judge(this::report);
    String kind = "an earlier write wins" + (wrongClocks.isEmpty() ? "" : " beside a wrong clock");
    run.forEach((race, holder) -> {
      if (holder.confirmed && !hasHolderWon.test(race.key())) {
        report("%s: %s against %s".formatted(kind, race, holder.token));
      }
    });
    if (!violations.isEmpty()) {
      throw new AssertionError(String.join("; ", violations.values()));
    }
  }
}
