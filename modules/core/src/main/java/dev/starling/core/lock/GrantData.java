package dev.starling.core.lock;

import static dev.starling.core.lock.LockTable.NANOS_PER_MILLI;

import dev.starling.core.api.Commander;
import dev.starling.core.message.Completeness;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.NamedWrites;
import dev.starling.core.message.Stamps;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.store.Tenure;
import dev.starling.core.port.Now;
import dev.starling.core.topology.Mandate;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the shared data follow a lock, a shard or the command to the next holder.
 *
 * <p><b>Invariant: a holder begins only when its node has all that earlier holders wrote before
 * they released, and all that a majority had acknowledged before they failed.</b> A release waits
 * until a majority has the writes of its node ({@link #secure}). So both kinds are on a majority
 * before the next grant, and a survey of a majority that begins after the grant finds them ({@link
 * #inherit}). {@link NamedWrites} only save that survey.
 */
final class GrantData {
  /** A release waits for at most this many leases of the commander. Then its holder has failed. */
  static final int RELEASE_LEASES = 12;

  /** Named writes are usually on their way, so a survey begins only after this time. */
  private static final long NAMED_NANOS = 50 * NANOS_PER_MILLI;

  /** Gets the end of {@link #secure}. */
  interface Secured {
    /**
     * The release may go on.
     *
     * @param writes those that are safe now; null if they have not become safe in time
     */
    void done(Now now, @Nullable VersionVector writes);
  }

  private record Writer(VersionVector writes, long sinceNanos, BooleanSupplier waits, Secured to) {}

  /** A failure in a term. A survey after it also covers the earlier ones of that term. */
  private record Mark(long term, long failure) {
    boolean covers(Mark other) {
      return term == other.term && failure >= other.failure;
    }
  }

  /**
   * A holder that cannot begin yet.
   *
   * @param mark null if only a survey will do
   * @param survey the first survey that begins after its grant
   */
  private record Reader(
      @Nullable Mark mark,
      VersionVector writes,
      long survey,
      long sinceNanos,
      BooleanSupplier waits,
      Consumer<Now> begin) {}

  private final CommanderLink link;
  private final Mandate mandate;
  private final BooleanSupplier lacksData;
  private final LockProblems problems;
  private final Copies copies;
  private final Keepers keepers;
  private final OwnCopy own;
  private final LongSupplier ids;
  private final List<Reader> readers = new ArrayList<>();
  private final Deque<Writer> writers = new ArrayDeque<>();
  private final Alarm alarm = new Alarm();

  /** How many surveys have begun, and the last one that is complete. */
  private long begun;

  private long completed;
  private @Nullable CatchUp catchUp;
  private long askedNanos;

  /** The last failure before the running survey, and the one before the last complete survey. */
  private Mark surveyed = new Mark(0, 0);

  private Mark caughtUp = surveyed;

  /** Secures the first of the writers through the commander. */
  private @Nullable Errand errand;

  private @Nullable String problem;
  private boolean off;

  GrantData(
      Now now,
      CommanderLink link,
      Copies copies,
      BooleanSupplier lacksData,
      LockProblems problems,
      LongSupplier ids) {
    this.link = link;
    this.ids = ids;
    this.mandate = link.mandate;
    this.lacksData = lacksData;
    this.problems = problems;
    this.copies = copies;
    this.keepers = new Keepers(mandate, copies);
    this.own = new OwnCopy(now, mandate, lacksData, copies, keepers);
  }

  /** From now on nothing waits for shared data. */
  void turnOff() {
    off = true;
  }

  /** Returns the changes that this process has made so far. */
  VersionVector ownChanges() {
    return copies.ownChanges();
  }

  boolean isOn() {
    return !off;
  }

  VersionVector vector() {
    return copies.vector();
  }

  @Nullable VersionVector unconfirmedBy(String member) {
    return copies.unconfirmedBy(member);
  }

  Completeness completeness(Now now) {
    return own.get(now);
  }

  /** Returns whether a holder waits for data that another node is known to have. */
  boolean hasFoundGap() {
    return catchUp != null && catchUp.hasFoundGap();
  }

  /** See {@link Copies#beginTenure}. Returns null if grants carry no data. */
  @Nullable Tenure beginTenure(Now now, String what, Stamps first, Tenure.Source source) {
    return off ? null : copies.beginTenure(now, what, first, source);
  }

  /** Returns the timestamps for the lease that an answer begins or prolongs. */
  Stamps stampsOf(Now now, Now sent, Answer answer) {
    return LeaseStamps.accept(
        answer, copies.swarmStamp(now), now.nanos() - sent.nanos(), mandate.leaseNanos());
  }

  /**
   * Waits until a holder that has just got its grant may begin.
   *
   * @param named what the commander of {@code term} has named; null to catch up with a majority
   * @param waits whether the holder is still interested
   * @param begin runs in a later {@link #update}
   * @return false if there is nothing to wait for, and {@code begin} will not run
   */
  boolean inherit(
      Now now, long term, @Nullable NamedWrites named, BooleanSupplier waits, Consumer<Now> begin) {
    Mark mark = named == null ? null : new Mark(term, named.failure());
    VersionVector writes = named == null ? VersionVector.EMPTY : named.writes();
    Reader reader = new Reader(mark, writes, begun + 1, now.nanos(), waits, begin);
    return !off && !mayBegin(reader) && readers.add(reader);
  }

  /** Catches up with a majority, and then runs {@code done} in a later {@link #update}. */
  void survey(Now now, BooleanSupplier waits, Consumer<Now> done) {
    readers.add(new Reader(null, VersionVector.EMPTY, begun + 1, now.nanos(), waits, done));
  }

  /** The same until it has been quick, so that work does not return to a node that always lags. */
  void keepPace(Now now, BooleanSupplier waits, Runnable done) {
    survey(
        now,
        waits,
        then -> {
          if (then.nanos() - now.nanos() < 3 * mandate.leaseNanos() / 4) {
            done.run();
          } else {
            keepPace(then, waits, done);
          }
        });
  }

  private boolean mayBegin(Reader reader) {
    return completed >= reader.survey() || (lacksOnlyNamed(reader) && copies.has(reader.writes()));
  }

  private boolean lacksOnlyNamed(Reader reader) {
    Mark mark = reader.mark();
    return mark != null && caughtUp.covers(mark);
  }

  /**
   * Waits until the writes that this process has made so far would survive its end.
   *
   * @param waits whether the holder is still interested
   * @param to is called in a later {@link #update}
   * @return false if they would already, and {@code to} will not be called
   */
  boolean secure(Now now, BooleanSupplier waits, Secured to) {
    VersionVector writes = off ? VersionVector.EMPTY : ownChanges();
    // Also if a majority has them, since the next holder may be on another node.
    if (!writes.isEmpty()) {
      copies.hurryOwnWrites(now);
    }
    if (isKnownSafe(now, writes)) {
      return false;
    }
    connect(now);
    return writers.add(new Writer(writes, now.nanos(), waits, to));
  }

  private boolean isKnownSafe(Now now, VersionVector writes) {
    return link.needsErrands() ? writes.isEmpty() : keepers.keep(now, writes);
  }

  /** Sends the writes of another node to the voters. Returns whether they are safe. */
  boolean passOn(Now now, VersionVector writes) {
    if (copies.has(writes)) {
      copies.hurry(now, writes);
    }
    return keepers.keep(now, writes);
  }

  void handleAnswer(Answer answer) {
    if (errand != null) {
      errand.handleAnswer(answer);
    }
    if (catchUp != null) {
      catchUp.handleAnswer(answer);
    }
  }

  private void connect(Now now) {
    askedNanos = now.nanos();
    link.connectToVoters(now);
  }

  /** Called after each input. */
  void update(Now now) {
    alarm.take(now);
    own.update(now);
    if (readers.isEmpty() && writers.isEmpty() && problem == null) {
      return;
    }
    boolean again = now.nanos() - askedNanos >= mandate.leaseNanos() / 2;
    if (again) {
      connect(now);
    }
    updateWriters(now);
    updateReaders(now, again);
    report(now);
    if (!readers.isEmpty() || !writers.isEmpty()) {
      alarm.setWithin(now, askedNanos + mandate.leaseNanos() / 2 - now.nanos());
    }
  }

  /** A later writer waits for all writes of an earlier one, so they end in order. */
  private void updateWriters(Now now) {
    writers.removeIf(writer -> !writer.waits().getAsBoolean());
    for (Writer first = writers.peek(); first != null; first = writers.peek()) {
      VersionVector writes = copies.withoutRefused(first.writes());
      boolean safe = isKnownSafe(now, writes) || isSafeByErrand(now, first, writes);
      if (!safe && now.nanos() - first.sinceNanos() < RELEASE_LEASES * mandate.leaseNanos()) {
        copies.hurryOwnWrites(now);
        return;
      }
      writers.remove();
      first.to().done(now, safe ? writes : null);
    }
    errand = null;
  }

  /** Asks the commander once it has the writes, if the other voters do not confirm them. */
  private boolean isSafeByErrand(Now now, Writer writer, VersionVector writes) {
    VersionVector secured = errand == null ? null : errand.result();
    if (secured != null && secured.covers(writes)) {
      return true;
    }
    Commander commander = link.commanderForErrands();
    if (commander == null || !copies.isConfirmedBy(commander.node(), writes)) {
      return false;
    }
    long untilNanos = writer.sinceNanos() + mandate.leaseNanos() / 5 - now.nanos();
    if (untilNanos > 0 && !link.needsErrands() && keepers.isQuorum(true, keepers::hears)) {
      alarm.setWithin(now, untilNanos);
    } else {
      errand =
          errand == null || secured != null ? new Errand(link, ids.getAsLong(), writes) : errand;
      errand.ask(now, commander);
    }
    return false;
  }

  private void updateReaders(Now now, boolean again) {
    readers.removeIf(reader -> !reader.waits().getAsBoolean());
    do {
      if (catchUp != null && continueSurvey(now, catchUp, again)) {
        link.handleCaughtUp();
        endSurvey();
        completed = begun;
        caughtUp = surveyed;
      }
      List<Reader> ready = new ArrayList<>();
      readers.removeIf(reader -> mayBegin(reader) && ready.add(reader));
      ready.forEach(reader -> reader.begin().accept(now));
    } while (catchUp == null && beginSurveyIfDue(now));
    if (readers.isEmpty()) {
      endSurvey();
    }
  }

  private boolean beginSurveyIfDue(Now now) {
    long untilNanos = Long.MAX_VALUE;
    for (Reader reader : readers) {
      long dueNanos = lacksOnlyNamed(reader) ? reader.sinceNanos() + NAMED_NANOS - now.nanos() : 0;
      untilNanos = Math.min(untilNanos, dueNanos);
    }
    if (untilNanos > 0) {
      alarm.setWithin(now, untilNanos);
      return false;
    }
    for (Reader reader : readers) {
      Mark mark = reader.mark();
      surveyed = mark == null || surveyed.covers(mark) ? surveyed : mark;
    }
    begun++;
    catchUp = new CatchUp(now, link, copies, keepers, ids);
    connect(now);
    return true;
  }

  /** Returns whether the survey is complete. */
  private boolean continueSurvey(Now now, CatchUp running, boolean again) {
    if (running.advance(now, again, own.get(now)) && !isNewcomer()) {
      return true;
    }
    alarm.setWithin(now, running.untilNextNanos(now));
    return false;
  }

  /** A node can take a stored lease before it has met those whom it should ask. */
  private boolean isNewcomer() {
    return mandate.hasStore() && lacksData.getAsBoolean();
  }

  private void endSurvey() {
    if (catchUp != null) {
      catchUp.end();
      catchUp = null;
    }
  }

  private void report(Now now) {
    long lateNanos = now.nanos() - 2 * mandate.leaseNanos();
    Writer writer = writers.peek();
    String why = null;
    if (!readers.isEmpty() && lateNanos - readers.get(0).sinceNanos() >= 0) {
      why = "a lock, a shard or the commander's task cannot begin: " + whyBehind();
    } else if (writer != null && lateNanos - writer.sinceNanos() >= 0) {
      why =
          "a lock, a shard or the command cannot pass to the next holder: no majority has"
              + " confirmed what this node has written. Check its disk, and its links to the voters";
    }
    if (why != null || problem != null) {
      problem = why;
      problems.reportData(now, why);
    }
  }

  /** Returns why a holder cannot begin. */
  String whyBehind() {
    if (isNewcomer()) {
      return "this node has just started, and does not have the shared data of the others yet";
    }
    List<String> awaited = catchUp == null ? keepers.connected() : catchUp.awaited();
    return "this node may lack shared data that earlier holders have written. It "
        + (awaited.isEmpty()
            ? "reaches no majority of the voters"
            : "waits for that of " + awaited);
  }

  long untilNextNanos(Now now) {
    return alarm.untilNanos(now);
  }
}
