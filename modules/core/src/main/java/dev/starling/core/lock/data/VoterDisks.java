package dev.starling.core.lock.data;

import dev.starling.core.api.Right;
import dev.starling.core.message.Feature;
import dev.starling.core.message.VoterSet;
import dev.starling.core.message.VoterSet.Seat;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.Survey;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.core.time.Alarm;
import dev.starling.core.topology.Mandate;
import dev.starling.core.topology.SeatGuard;
import dev.starling.crdt.VersionVector;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a commander with {@code durableAcks} change the voters without weakening a confirmation.
 *
 * <p><b>Invariant: each confirmed write is on the disks of at least half of the voters,</b> and so
 * each majority includes one of these disks. Otherwise a majority that starts first after a power
 * cut could lack the write, and the next holder of a lock would repeat an update.
 *
 * <p>Half of an odd set is a majority of it. That is still half of the set with one seat more or
 * less, so a step from an odd set waits for nothing. For the same reason, a write that a majority
 * of the present set confirms is safe for one step. A step from an even set must therefore secure
 * only the writes that were confirmed by earlier sets:
 *
 * <ol>
 *   <li>The commander asks each voter for its version vector, once that voter has stored the
 *       present set. Any majority of these <i>cuts</i> has all such writes. That includes those of
 *       a writer that still counts earlier voters. It needs the confirmation of a voter in that
 *       majority, which has either given it before its cut, or tells the writer of the present set
 *       first ({@code StateSender.mayConfirmTo}).
 *   <li>A cut is safe when half of the next set has it on disk. A voter that the step adds is
 *       enough by itself, since half of the present set has each confirmed write already.
 *   <li>The step may be taken when a majority of the cuts is safe.
 * </ol>
 *
 * <p>The cuts do not move, so later writes delay nothing. The commander need not have their data
 * itself, so it can replace a voter while its own store is full. No timeout ends the wait.
 */
public final class VoterDisks implements SeatGuard {

  /**
   * What one voter had when it knew the present set.
   *
   * @param requests when to ask each member whether its disk has that
   */
  private record Cut(VersionVector vector, Pauses requests) {}

  /** The wait for a step from one version of the set. */
  private final class Wait {
    final Survey survey = copies.beginSurvey(false);
    final Cut own = new Cut(copies.vector(), new Pauses(alarm));
    final Map<String, Cut> cuts = new HashMap<>();
    final Pauses polls = new Pauses(alarm);
    final long sinceNanos;
    Step step;
    boolean isAllowed;

    Wait(Now now, Step step) {
      this.sinceNanos = now.nanos();
      this.step = step;
    }

    @Nullable Cut cutOf(String voter) {
      if (voter.equals(self)) {
        return own;
      }
      VersionVector answer = survey.vectorOf(voter);
      return answer == null
          ? null
          : cuts.compute(
              voter,
              (node, cut) ->
                  cut != null && cut.vector().equals(answer)
                      ? cut
                      : new Cut(answer, new Pauses(alarm)));
    }
  }

  private final String self;
  private final Function<Now, Mandate> mandates;
  private final Copies copies;
  private final PeerView peers;
  private final Problems problems;
  private final Set<String> lagging = new HashSet<>();
  private final Alarm alarm = new Alarm();
  private Set<String> reported = Set.of();
  private @Nullable Wait pending;

  /** The term of the last step that had to wait. */
  private long term;

  public VoterDisks(
      String self,
      Function<Now, Mandate> mandates,
      Copies copies,
      PeerView peers,
      Problems problems) {
    this.self = self;
    this.mandates = mandates;
    this.copies = copies;
    this.peers = peers;
    this.problems = problems;
  }

  @Override
  public boolean isActive() {
    return true;
  }

  @Override
  public boolean await(Now now, Step step) {
    if (!needsData(step)) {
      handleChanged();
      return true;
    }
    if (pending == null || !pending.step.present().equals(step.present())) {
      handleChanged();
      pending = new Wait(now, step);
      term = step.present().term();
    }
    Wait running = pending;
    running.step = step;
    long leaseNanos = mandates.apply(now).leaseNanos();
    running.isAllowed = advance(now, running, step);
    if (!running.isAllowed && isOverdue(now)) {
      Set<String> awaited = findLagging(running, step);
      report(now, now.nanos() - running.sinceNanos >= 2 * leaseNanos ? awaited : Set.of());
    }
    return running.isAllowed;
  }

  @Override
  public boolean allowsInstead(Now now, Step step) {
    return pending != null && isDurable(step) && advance(now, pending, step);
  }

  /** Called after each input, because the election does not hear of surveys and disks. */
  public void update(Now now, long ownTerm) {
    alarm.take(now);
    if (ownTerm != term) {
      handleSettled();
    } else if (pending != null && !pending.isAllowed && !isOverdue(now)) {
      // A wait that is overdue can last for hours. The regular decisions are enough for it.
      pending.isAllowed = advance(now, pending, pending.step);
      if (pending.isAllowed) {
        mandates.apply(now).decideSoon();
      }
    }
  }

  public long untilNextNanos(Now now) {
    return alarm.untilNanos(now);
  }

  private boolean needsData(Step step) {
    int seats = step.present().seats().size();
    return seats % 2 == 0 && seats != step.next().seats().size() && isDurable(step);
  }

  /** A voter without the setting confirms from memory, so no wait would prove anything. */
  private boolean isDurable(Step step) {
    return informed(step).stream()
        .allMatch(node -> node.equals(self) || peers.supports(node, Feature.DURABLE_ACKS));
  }

  private static List<String> informed(Step step) {
    return Stream.concat(step.present().seats().stream(), step.next().seats().stream())
        .filter(step.informed())
        .map(Seat::node)
        .distinct()
        .toList();
  }

  /** Asks for what is missing, and returns whether a majority of the cuts is safe. */
  private boolean advance(Now now, Wait running, Step step) {
    List<String> nodes = informed(step).stream().filter(this::mayWrite).toList();
    List<Cut> cuts = cuts(running, step);
    for (String node : nodes) {
      if (!node.equals(self)) {
        ask(now, running, node, cuts);
      }
    }
    long safe = cuts.stream().filter(cut -> isSafe(cut, step)).count();
    return safe + withoutData(step.present(), step) >= step.present().majority();
  }

  private List<Cut> cuts(Wait running, Step step) {
    return step.present().seats().stream()
        .filter(seat -> step.informed().test(seat) && mayWrite(seat.node()))
        .flatMap(seat -> Stream.ofNullable(running.cutOf(seat.node())))
        .toList();
  }

  /**
   * Asks a member for its state until that has the cuts, and then for its disk. The data travel as
   * they would without a change. If they were hurried, a member whose store is full would reject
   * them and get them again without a pause, which fills its link for as long as the wait lasts.
   */
  private void ask(Now now, Wait running, String node, List<Cut> cuts) {
    boolean hasAll = running.survey.vectorOf(node) != null;
    for (Cut cut : cuts) {
      if (!copies.isConfirmedBy(node, cut.vector())) {
        hasAll = false;
      } else if (!copies.isKeptBy(node, cut.vector()) && cut.requests().takeTurn(now, node)) {
        copies.askToKeep(now, node, cut.vector(), false);
      }
    }
    if (!hasAll) {
      running.survey.ask(now, node, running.polls.takeTurn(now, node));
    }
  }

  private boolean isSafe(Cut cut, Step step) {
    List<Seat> seats = step.next().seats();
    List<Seat> keepers = seats.stream().filter(seat -> keeps(seat, cut, step)).toList();
    int half = (seats.size() + 1) / 2;
    return keepers.size() >= Math.min(half, seats.size() - withoutData(step.next(), step))
        || keepers.stream().anyMatch(seat -> !step.present().hasSeat(seat.voter()));
  }

  private boolean keeps(Seat seat, Cut cut, Step step) {
    return step.informed().test(seat)
        && mayWrite(seat.node())
        && (seat.node().equals(self)
            ? copies.has(cut.vector()) && copies.isKeptHere(cut.vector())
            : copies.isKeptBy(seat.node(), cut.vector()));
  }

  /** Counts the voters that only vote. No writer counts on them, and nobody takes their data. */
  private long withoutData(VoterSet voters, Step step) {
    return voters.seats().stream().filter(seat -> onlyVotes(seat, step)).count();
  }

  private boolean onlyVotes(Seat seat, Step step) {
    return step.informed().test(seat) && !mayWrite(seat.node());
  }

  private boolean mayWrite(String node) {
    return node.equals(self)
        ? peers.ownRights().contains(Right.WRITE)
        : peers.may(node, Right.WRITE);
  }

  /** Notes who lags, and returns those of them for which the step waits. */
  private Set<String> findLagging(Wait running, Step step) {
    List<Cut> cuts = cuts(running, step);
    List<Cut> unsafe = cuts.stream().filter(cut -> !isSafe(cut, step)).toList();
    boolean lacksCuts = cuts.size() + withoutData(step.present(), step) < step.present().majority();
    Set<String> awaited = new TreeSet<>();
    for (VoterSet voters : List.of(step.present(), step.next())) {
      for (Seat seat : voters.seats()) {
        boolean isSilent =
            lacksCuts && step.present().hasSeat(seat.voter()) && running.cutOf(seat.node()) == null;
        boolean lacks = unsafe.stream().anyMatch(cut -> !keeps(seat, cut, step));
        lagging.remove(seat.node());
        if ((isSilent || lacks) && !onlyVotes(seat, step)) {
          lagging.add(seat.node());
          if (isSilent || step.next().hasSeat(seat.voter())) {
            awaited.add(seat.node());
          }
        }
      }
    }
    return awaited;
  }

  private void report(Now now, Set<String> awaited) {
    endReportsExcept(awaited);
    for (String node : awaited) {
      problems.report(
          now.epochMillis(),
          ProblemCause.VOTERS_WAIT_FOR_DATA,
          node,
          "the voters cannot change yet, because its disk may lack confirmed writes. "
              + ProblemCause.VOTERS_WAIT_FOR_DATA.advice());
    }
  }

  private void endReportsExcept(Set<String> awaited) {
    reported.stream()
        .filter(node -> !awaited.contains(node))
        .forEach(node -> problems.solved(ProblemCause.VOTERS_WAIT_FOR_DATA, node));
    reported = awaited;
  }

  @Override
  public boolean isOverdue(Now now) {
    return pending != null && now.nanos() - pending.sinceNanos >= mandates.apply(now).leaseNanos();
  }

  @Override
  public boolean lags(String node) {
    return lagging.contains(node);
  }

  @Override
  public void handleChanged() {
    if (pending != null) {
      copies.endSurvey(pending.survey);
      pending = null;
      endReportsExcept(Set.of());
    }
  }

  @Override
  public void handleSettled() {
    handleChanged();
    lagging.clear();
  }
}
