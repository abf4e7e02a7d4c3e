package dev.starling.simulator.links;

import dev.starling.core.api.SendOutcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Judges delays against the limits of the {@link Paths}.
 *
 * <p>A change of the links begins a disturbance, which ends when the swarm should have adapted.
 * Outside of disturbances, nine of ten delays of each kind must be within their bound. Every
 * critical message must arrive, unless a disturbance takes up its deadline.
 */
final class LinkChecker {
  /** The defaults that the manual gives, in seconds. */
  static final double SUSPECT_AFTER = 5;

  private static final double DEADLINE = 60;
  private static final double SYNC = 0.5;

  /** The queue that a sender may keep in the network, so that a fast link does not idle. */
  private static final double SHORT_QUEUE = 0.05;

  /** No single critical message may take more than so many times its bound. */
  private static final double LATE_BOUNDS = 5;

  /** Pings, renewals of the lease and their answers, with headers, in one direction. */
  private static final double STEERING_BYTES_PER_SECOND = 600;

  /** With fewer samples, one unlucky packet would decide. */
  private static final int LEAST_SAMPLES = 20;

  /** With pacing, messages may take so many times as long, and this part of their bound longer. */
  private static final double WORSE_THAN_UNPACED = 1.25;

  private static final double CHANCE = 0.33;

  private record Disturbance(double from, double until) {}

  private record Sample(double began, double took, double bound, String what) {}

  /** A critical message on its way to one node. */
  final class Critical {
    private final String from;
    private final String to;
    private final double sent = timeline.now();
    private final double bound;
    private final boolean lossless;
    private double arrived = Double.POSITIVE_INFINITY;
    private @Nullable SendOutcome outcome;

    private Critical(String from, String to, int bytes) {
      this.from = from;
      this.to = to;
      this.bound = bound(from, to, bytes);
      this.lossless = (isRelayed() ? paths.worst(paths::loss) : paths.loss(from, to)) == 0;
    }

    void arrived() {
      if (arrived != Double.POSITIVE_INFINITY && criticals.contains(this)) {
        violated("critical twice", "%s arrived twice", this);
      }
      arrived = timeline.now();
      timeline.log(format("%s took %.3f s; bound %.3f s", this, arrived - sent, bound));
    }

    void ended(@Nullable SendOutcome last) {
      outcome = last;
      // A publication for the subscriber of a process that has died is not for its successor.
      if (last != null
          && last.reason() == SendOutcome.Reason.NOT_TAKEN
          && killedAt.containsKey(to)
          && sent < endOfDisturbances(killedAt.get(to), 0)) {
        criticals.remove(this);
      }
    }

    @Override
    public String toString() {
      return format("critical from %s to %s at %.1f s", from, to, sent);
    }
  }

  private final Timeline timeline;
  private final Paths paths;
  private final List<Critical> criticals = new ArrayList<>();
  private final List<Sample> readings = new ArrayList<>();
  private final List<Disturbance> disturbances = new ArrayList<>();
  private final Map<String, List<Sample>> samples = new TreeMap<>();
  private final SortedMap<String, String> violations = new TreeMap<>();
  private final Map<String, Double> killedAt = new TreeMap<>();
  private Set<String> cutPair = Set.of();

  LinkChecker(Timeline timeline, Paths paths) {
    this.timeline = timeline;
    this.paths = paths;
  }

  /** Allows any delay from now on for so many seconds. */
  void disturb(double seconds) {
    disturbances.add(new Disturbance(timeline.now(), timeline.now() + seconds));
  }

  /** Sets the pair whose traffic a relay carries, beside its own; empty if there is none. */
  void setCut(Set<String> pair) {
    cutPair = pair;
  }

  boolean isCut(String a, String b) {
    return !a.equals(b) && cutPair.contains(a) && cutPair.contains(b);
  }

  private boolean isRelayed() {
    return !cutPair.isEmpty();
  }

  /** Returns how long a critical message may take: twice its limit. */
  double bound(String from, String to, double bytes) {
    return isRelayed()
        ? 2 * paths.worst((a, b) -> directBound(a, b, bytes))
        : directBound(from, to, bytes);
  }

  private double directBound(String from, String to, double bytes) {
    return 2 * (paths.limit(from, to, bytes) + paths.stall(from, to)) + SHORT_QUEUE;
  }

  double worstBound() {
    return paths.worst((from, to) -> bound(from, to, 200));
  }

  /**
   * Returns how old a position may be: 1.5 times the round trip, the interval of synchronization
   * and the time to send {@code bytes} beside the messages that steer the swarm.
   */
  double ageBound(String from, String to, double bytes) {
    return isRelayed()
        ? 2 * paths.worst((a, b) -> directAgeBound(a, b, bytes))
        : directAgeBound(from, to, bytes);
  }

  private double directAgeBound(String from, String to, double bytes) {
    double share = paths.share(from, to);
    double left = Math.max(share - STEERING_BYTES_PER_SECOND, share / 3);
    return 1.5 * (paths.roundTrip(from, to) + paths.stall(from, to) + SYNC + bytes / left);
  }

  Critical critical(String from, String to, int bytes) {
    Critical critical = new Critical(from, to, bytes);
    criticals.add(critical);
    return critical;
  }

  /** What a killed process has not confirmed may be lost, or reach its successor again. */
  void killed(String node) {
    killedAt.put(node, timeline.now());
    criticals.removeIf(critical -> critical.to.equals(node) && critical.outcome == null);
  }

  /** Returns what to run when a reading arrives, which is a message that fits its link. */
  Runnable reading(String what) {
    double sent = timeline.now();
    int index = readings.size();
    double bound = worstBound();
    readings.add(new Sample(sent, Double.POSITIVE_INFINITY, bound, what));
    return () -> readings.set(index, new Sample(sent, timeline.now() - sent, bound, what));
  }

  /**
   * Compares the messages that fit their links with those of the same scenario without pacing. The
   * runs lose different packets, and so may differ by what one loss costs.
   */
  void compareWith(LinkChecker unpaced) {
    compare(
        "critical", ninthDecile(criticalDelays()), unpaced.ninthDecile(unpaced.criticalDelays()));
    compare("readings", ninthDecile(readings), unpaced.ninthDecile(unpaced.readings));
  }

  private void compare(String kind, @Nullable Sample paced, @Nullable Sample unpaced) {
    if (paced != null && unpaced != null) {
      double ratio = paced.took() / paced.bound();
      double yardstick = unpaced.took() / unpaced.bound();
      if (ratio > WORSE_THAN_UNPACED * yardstick + CHANCE) {
        violated(kind + " worse than unpaced", "p90 is %s; without pacing %s", paced, unpaced);
      }
    }
  }

  private List<Sample> criticalDelays() {
    return criticals.stream()
        .map(c -> new Sample(c.sent, c.arrived - c.sent, c.bound, c.toString()))
        .toList();
  }

  boolean haveCriticalsEnded() {
    return criticals.stream().allMatch(critical -> critical.outcome != null);
  }

  /** Records a delay that ends now. */
  void sample(String kind, double began, double bound, String what) {
    add(kind, new Sample(began, timeline.now() - began, bound, what));
  }

  /** Records a delay that is judged by the moment at which it is seen. */
  void sampleAge(String kind, double age, double bound, String what) {
    add(kind, new Sample(timeline.now(), age, bound, what));
  }

  private void add(String kind, Sample sample) {
    samples.computeIfAbsent(kind, key -> new ArrayList<>()).add(sample);
  }

  void violated(String rule, String problem, @Nullable Object... details) {
    violations.putIfAbsent(rule, format(problem, details));
  }

  /** Returns the first violation of each rule. */
  SortedMap<String, String> finish() {
    criticals.forEach(this::checkArrival);
    checkNinthDecile("critical delay", criticalDelays());
    samples.forEach(this::checkNinthDecile);
    return violations;
  }

  private void checkArrival(Critical critical) {
    double took = critical.arrived - critical.sent;
    // A disturbance also excuses a message that it meets under way, before that was late.
    double underWay = Math.max(critical.bound, Math.min(took, LATE_BOUNDS * critical.bound));
    double usable = endOfDisturbances(critical.sent, underWay);
    double due = usable + LATE_BOUNDS * critical.bound;
    if (usable > critical.sent && due > critical.sent + DEADLINE) {
      return;
    }
    if (!SendOutcome.DELIVERED.equals(critical.outcome) || Double.isInfinite(took)) {
      long all = criticals.stream().filter(c -> !SendOutcome.DELIVERED.equals(c.outcome)).count();
      violated(
          "critical expired",
          "%s ended as %s; %d of %d were not delivered",
          critical,
          critical.outcome,
          all,
          criticals.size());
    } else if (critical.lossless && critical.arrived > due) {
      violated(
          usable > critical.sent ? "critical late after change" : "critical late",
          "%s took %.2f s, of which %.2f s are allowed",
          critical,
          took,
          due - critical.sent);
    }
  }

  /** Returns the end of the disturbances that something meets within its bound; else its start. */
  private double endOfDisturbances(double began, double bound) {
    double end = began;
    for (Disturbance disturbance : disturbances) {
      if (disturbance.from() <= end + bound) {
        end = Math.max(end, disturbance.until());
      }
    }
    return end;
  }

  /** Returns null if too few samples lie outside of disturbances. */
  private @Nullable Sample ninthDecile(List<Sample> all) {
    List<Sample> calm =
        all.stream()
            .filter(s -> endOfDisturbances(s.began() - s.bound(), 2 * s.bound()) < s.began())
            .sorted(Comparator.comparingDouble(sample -> sample.took() / sample.bound()))
            .toList();
    return calm.size() < LEAST_SAMPLES ? null : calm.get((calm.size() - 1) * 9 / 10);
  }

  private void checkNinthDecile(String kind, List<Sample> all) {
    Sample decile = ninthDecile(all);
    if (decile != null) {
      String figure =
          format("p90 is %.2f s, bound %.2f s (%s)", decile.took(), decile.bound(), decile.what());
      timeline.log(kind + ": " + figure);
      if (decile.took() > decile.bound()) {
        violated(kind, "%s", figure);
      }
    }
  }

  private static String format(String text, @Nullable Object... details) {
    return String.format(Locale.ROOT, text, details);
  }
}
