package dev.starling.core.atomic.leader;

import dev.starling.core.atomic.leader.StoredTerms.Note;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.Survey;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A leader's work before its first ballot, if it finds {@link StoredTerms} that are not over. It
 * waits until it has all writes of the open terms, brings them to a majority, and ends the terms.
 */
final class TermEnding {
  /** The markers that one batch removes. */
  private static final int SLICE = 256;

  private static final String SUBJECT = "atomic calls";

  private final StoredTerms terms;
  private final BallotParts parts;
  private final Copies copies;
  private final Problems problems;
  private final long waitMillis;
  private final long begunNanos;
  private VersionVector secured = VersionVector.EMPTY;

  /** Asks all members. It began when the processes in {@link #ended} had ended. */
  private Survey survey;

  private List<Replica> ended = List.of();
  private long endedNanos;
  private long askedNanos;

  /** Begins after an opening survey. No term is awaited for longer than {@code waitNanos}. */
  TermEnding(Now now, StoredTerms terms, BallotParts parts, Problems problems, long waitNanos) {
    this.terms = terms;
    this.parts = parts;
    this.copies = parts.copies();
    this.problems = problems;
    this.waitMillis = waitNanos / 1_000_000;
    this.begunNanos = now.nanos();
    this.endedNanos = now.nanos();
    this.askedNanos = now.nanos();
    this.survey = copies.beginSurvey(false);
  }

  /** Does the next step while no batch is open. Returns why calls fail; null if they can wait. */
  @Nullable String advance(Now now) {
    long stepNanos = parts.mandate().leaseNanos() / 5;
    parts.alarm().setWithin(now, stepNanos);
    askMembers(now, stepNanos);
    List<Replica> awaited = terms.openWriters().stream().filter(it -> isAwaited(now, it)).toList();
    if (awaited.isEmpty()) {
      problems.solved(ProblemCause.OLD_LEADER_AWAITED, SUBJECT);
      VersionVector changes = terms.changes(copies.vector());
      commit(now, secured.covers(changes) ? terms.nextEnding(now, SLICE) : List.of(), changes);
      return null;
    }
    List<Item> beginnings =
        awaited.stream()
            .filter(writer -> terms.note(Note.SINCE, writer).isEmpty())
            .map(writer -> Note.SINCE.about(writer, swarmMillis(now)))
            .toList();
    if (!beginnings.isEmpty()) {
      commit(now, beginnings, VersionVector.EMPTY);
    }
    // A node that has just connected may be about to end the wait.
    String why = now.nanos() - endedNanos < stepNanos ? null : explain(now, awaited);
    if (why != null) {
      problems.report(now.epochMillis(), ProblemCause.OLD_LEADER_AWAITED, SUBJECT, why);
    }
    return why;
  }

  private void askMembers(Now now, long stepNanos) {
    List<Replica> outlived = terms.openWriters().stream().filter(copies::isOutlived).toList();
    if (!outlived.equals(ended)) {
      copies.endSurvey(survey);
      survey = copies.beginSurvey(false);
      ended = outlived;
      endedNanos = now.nanos();
    }
    boolean again = now.nanos() - askedNanos >= stepNanos;
    askedNanos = again ? now.nanos() : askedNanos;
    if (ended.stream().anyMatch(writer -> !hasAllOf(writer))) {
      copies.writers().forEach(it -> survey.ask(now, it, again && survey.copyOf(it) == null));
    }
  }

  private boolean hasAllOf(Replica writer) {
    long known = copies.vector().get(writer);
    return known == VersionVector.ALL
        || terms.note(Note.LAST, writer).stream().anyMatch(last -> known >= last);
  }

  /** Without the disk of a process that has ended, only all members together have its writes. */
  private boolean isAwaited(Now now, Replica writer) {
    return !hasAllOf(writer)
        && leftMillis(now, writer) > 0
        && !(ended.contains(writer)
            && copies.absentMembers(now).isEmpty()
            && copies.writers().stream().allMatch(survey::isCaughtUpWith));
  }

  /**
   * A beginning that a wrong clock has put into the future does not prolong this leader's wait. The
   * time may have passed while all nodes were off, so a new process waits for a tenth of it.
   */
  private long leftMillis(Now now, Replica writer) {
    OptionalLong since = terms.note(Note.SINCE, writer);
    long storedMillis = since.isEmpty() ? 0 : swarmMillis(now) - since.getAsLong();
    long waitedMillis = Math.max(storedMillis, (now.nanos() - begunNanos) / 1_000_000);
    return Math.max(waitMillis - waitedMillis, waitMillis / 10 - terms.runMillis(now));
  }

  private long swarmMillis(Now now) {
    return HybridClock.millisOf(copies.swarmStamp(now));
  }

  /** Returns null if all that is awaited is on its way. */
  private @Nullable String explain(Now now, List<Replica> awaited) {
    List<String> absent = copies.absentMembers(now);
    for (Replica writer : awaited) {
      String node = writer.node();
      String cure = "Start %s with its data directory".formatted(node);
      if (ended.contains(writer)) {
        if (absent.isEmpty() || (copies.isSource(node) && !survey.isCaughtUpWith(node))) {
          continue;
        }
        cure =
            "It is back without its data directory, or still runs 0.12, so start %s%s"
                .formatted(absent.getFirst(), absent.size() > 1 ? " and all other members" : "");
      }
      return ("atomic calls fail, because %s has crashed as a leader that wrote in the way of"
              + " release 0.11, and its last writes could bring removed keys back. %s, or wait for"
              + " %s min")
          .formatted(node, cure, Math.ceilDiv(leftMillis(now, writer), 60_000));
    }
    return null;
  }

  private void commit(Now now, List<Item> items, VersionVector read) {
    if (!items.isEmpty()) {
      parts.store().stage(now, items, false);
    }
    parts
        .batches()
        .commit(
            now,
            read,
            (then, outcome, _) -> {
              if (outcome == Batches.Outcome.CONFIRMED) {
                secured = secured.join(read);
                parts.alarm().setWithin(then, 0);
              }
            });
  }

  void end() {
    copies.endSurvey(survey);
    problems.solved(ProblemCause.OLD_LEADER_AWAITED, SUBJECT);
  }
}
