package dev.starling.core.leaf;

import dev.starling.core.api.Problem;
import dev.starling.core.message.LeafPace;
import dev.starling.core.message.ProblemMessage;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerListener;
import dev.starling.core.port.Timed;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.slice.NameMap;
import dev.starling.core.slice.Slices;
import dev.starling.core.slice.Walk;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the leaves of this node have reported about themselves. It is only shown, and never enters
 * this node's own problems.
 *
 * <p>A report outlasts its connection, since a vehicle in trouble may be out of range. But nothing
 * would renew that of a leaf that has gone to another base, so it is hidden then.
 */
public final class LeafProblems implements PeerListener, Timed {
  /** Reports are read at most so often, and only the newest one of each leaf. */
  private static final long GAP_NANOS = Duration.ofSeconds(1).toNanos();

  /** A leaf that says nothing for so long on a new connection has no problems. */
  private static final long RENEWAL_NANOS = 2 * ProblemReporter.SETTLING_NANOS;

  /** The base reports a refusal itself, and knows whether it is meant. */
  private static final Set<String> OUT_OF_REACH =
      Set.of(
          ProblemCause.PEER.code(),
          ProblemCause.DISCOVERY.code(),
          ProblemCause.QUORUM.code(),
          ProblemCause.COMMANDER_RELAYED.code(),
          ProblemCause.REFUSED.code());

  /**
   * The problems of one leaf, dated by the clock of this node.
   *
   * @param more how many further ones it has
   */
  public record Reported(List<Problem> problems, int more) {
    public long count() {
      return problems.size() + (long) more;
    }

    /**
     * Returns how many are more than a sign that the leaf is out of range of some node. Those are
     * the daily life of a vehicle that roams, and the last words of one that is parked.
     */
    public long faults() {
      long faults = problems.stream().filter(Reported::isFault).count();
      // A report begins with one problem of each code, so further ones only repeat a code.
      boolean mayHideFault =
          faults > 0 || problems.stream().anyMatch(each -> each.kind() == Problem.Kind.QUORUM);
      return mayHideFault ? faults + more : 0;
    }

    /** The kind {@code candidate} fires no alert on a base, either. */
    private static boolean isFault(Problem problem) {
      return (problem.kind() != Problem.Kind.CANDIDATE && !OUT_OF_REACH.contains(problem.code()))
          || (problem.kind() == Problem.Kind.QUORUM && problem.about().equals("settings"));
    }
  }

  private record Connection(long sinceNanos, LeafPace pace) {}

  /** The last report of a leaf. */
  private static final class Kept {
    final Connection connection;
    final ProblemMessage message;
    final long receivedMillis;
    long reachedNanos;
    boolean isElsewhere;

    /** Null until the message is read. */
    @Nullable Reported reported;

    Kept(Now now, Connection connection, ProblemMessage message) {
      this.connection = connection;
      this.message = message;
      this.receivedMillis = now.epochMillis();
      this.reachedNanos = now.nanos();
    }

    Reported read() {
      if (reported == null) {
        reported =
            new Reported(
                message.entries().stream().map(this::problem).toList(), (int) message.more());
      }
      return reported;
    }

    private Problem problem(ProblemMessage.Entry entry) {
      return new ProblemMessage.Entry(
              entry.ageMillis(),
              entry.kind(),
              PlainLine.of(entry.subject(), ProblemMessage.MAX_SUBJECT_BYTES),
              PlainLine.of(entry.text(), ProblemMessage.MAX_TEXT_BYTES))
          .toProblem(receivedMillis);
    }
  }

  private final MembershipView members;
  private final Map<String, Connection> connections = new HashMap<>();
  private final NavigableMap<String, Kept> reports = new TreeMap<>();
  private final Walk walk;
  private NameMap<Reported> shown = NameMap.empty();
  private Consumer<String> watcher = node -> {};
  private boolean waits;
  private long dueNanos;

  public LeafProblems(MembershipView members, Slices slices) {
    this.members = members;
    this.walk = new Walk(reports.navigableKeySet(), slices);
  }

  /** Returns the leaves that have problems. Immutable. */
  public Map<String, Reported> all() {
    return shown;
  }

  /** Sets who learns the name of each leaf whose entry in {@link #all} has changed. */
  public void watch(Consumer<String> next) {
    watcher = next;
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    LeafPace pace = greeting.hello().leaf();
    if (pace == null) {
      remove(greeting.node());
    } else {
      connections.putIfAbsent(greeting.node(), new Connection(now.nanos(), pace.capped()));
    }
  }

  /** Takes a report, unless its sender is no leaf. */
  public void handleMessage(Now now, String from, ProblemMessage message) {
    Connection connection = connections.get(from);
    if (connection != null) {
      reports.put(from, new Kept(now, connection, message));
      if (!waits) {
        waits = true;
        dueNanos = now.nanos() + GAP_NANOS;
      }
    }
  }

  @Override
  public void handleDisconnected(Now now, String node) {
    Connection ended = connections.remove(node);
    Kept report = reports.get(node);
    if (ended != null && report != null && !ended.equals(report.connection)) {
      remove(node); // The contacts of a parked vehicle may all be short.
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    return !waits ? Long.MAX_VALUE : walk.isRunning() ? 0 : dueNanos - now.nanos();
  }

  @Override
  public void advance(Now now) {
    if (untilNextNanos(now) > 0) {
      return;
    }
    if (!walk.isRunning()) {
      walk.start();
      dueNanos = now.nanos() + GAP_NANOS;
    }
    for (String node : walk.next()) {
      Kept report = Objects.requireNonNull(reports.get(node));
      if (hasEnded(now, node, report)) {
        remove(node);
      } else {
        locate(now, node, report);
        show(node, report.isElsewhere ? null : report.read());
      }
    }
    waits = !reports.isEmpty();
  }

  private void remove(String node) {
    reports.remove(node);
    show(node, null);
  }

  private void show(String node, @Nullable Reported reported) {
    if (!Objects.equals(shown.get(node), reported)) {
      shown = shown.with(node, reported);
      watcher.accept(node);
    }
  }

  private boolean hasEnded(Now now, String node, Kept report) {
    Connection current = connections.get(node);
    return report.message.entries().isEmpty()
        || (current == null
            ? !members.isMember(node)
            : !current.equals(report.connection)
                && now.nanos() - current.sinceNanos() >= RENEWAL_NANOS);
  }

  /** If a leaf is healthy long after its last answer here, another base vouches for it. */
  private void locate(Now now, String node, Kept report) {
    if (members.isReachable(node) && report.connection.equals(connections.get(node))) {
      report.reachedNanos = now.nanos();
      report.isElsewhere = false;
    } else if (now.nanos() - report.reachedNanos
        >= report.connection.pace().downAfter().toNanos()) {
      report.isElsewhere |=
          members.isLive(node) && !members.isSuspect(node) && !members.isReachable(node);
    }
  }
}
