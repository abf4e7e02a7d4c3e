package dev.starling.core.quorum;

import dev.starling.core.message.Completeness;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.Survey;
import dev.starling.core.port.Now;
import dev.starling.core.topology.Mandate;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out how much this node proves as a part of a majority. Majorities overlap, but a voter that
 * has restarted or got its seat lacks what was acknowledged in its place. It has made up for that
 * once it has what all other voters had afterwards.
 */
final class OwnCopy {
  private enum Phase {
    /** The swarm has no seats, and this process has not got the data of all members yet. */
    STARTING,
    /** Others have the seats. */
    SPARE,
    /** It has a seat, and asks the other voters. */
    SURVEYING,
    WHOLE
  }

  private final Mandate mandate;
  private final BooleanSupplier lacksData;
  private final Copies copies;
  private final DataQuorum quorum;
  private final long startNanos;
  private Phase phase = Phase.STARTING;
  private @Nullable Survey survey;
  private long askedNanos;
  private long decisions = -1;

  /** The most seats that there were since the last survey began; 0 without a seat. */
  private int mostSeats;

  OwnCopy(Now now, Mandate mandate, BooleanSupplier lacksData, Copies copies, DataQuorum quorum) {
    this.mandate = mandate;
    this.lacksData = lacksData;
    this.copies = copies;
    this.quorum = quorum;
    this.startNanos = now.nanos();
  }

  Completeness get(Now now) {
    boolean loading =
        switch (phase) {
          case STARTING -> !quorum.isAllHeard(copies::hasDataOf);
          case SURVEYING -> mandate.voterNames().stream().anyMatch(this::isAwaited);
          case SPARE, WHOLE -> false;
        };
    return phase == Phase.WHOLE
        ? Completeness.WHOLE
        : loading ? Completeness.LOADING : Completeness.PARTIAL;
  }

  /** Returns whether this node has just started, and still looks or waits for shared data. */
  boolean lacksData() {
    return lacksData.getAsBoolean();
  }

  private boolean isConnecting(Now now) {
    return now.nanos() - startNanos < mandate.leaseNanos();
  }

  private boolean isAwaited(String voter) {
    return copies.isSource(voter)
        && quorum.hears(voter)
        && !Objects.requireNonNull(survey).isCaughtUpWith(voter);
  }

  /** Called after each input. Needs no timer, since the election decides in each ping interval. */
  void update(Now now) {
    if (decisions != mandate.decisions()) {
      decisions = mandate.decisions();
      followSeats(now);
    }
    if (phase == Phase.SURVEYING) {
      continueSurvey(now, Objects.requireNonNull(survey));
    }
  }

  private void followSeats(Now now) {
    int seats = mandate.voterNames().size();
    if (!mandate.usesSeats()) {
      if (phase == Phase.STARTING
          && !isConnecting(now)
          && !lacksData()
          && quorum.isAllHeard(copies::hasDataOf)) {
        become(Phase.WHOLE);
      }
    } else if (!mandate.hasSeat()) {
      mostSeats = 0;
      become(Phase.SPARE);
    } else if (mostSeats == 0 || seats <= mostSeats - 2) {
      // With two seats less, a majority need not share a node with an earlier one.
      mostSeats = seats;
      askedNanos = now.nanos();
      become(Phase.SURVEYING);
    } else {
      mostSeats = Math.max(mostSeats, seats);
    }
  }

  private void continueSurvey(Now now, Survey running) {
    boolean again = now.nanos() - askedNanos >= mandate.leaseNanos() / 2;
    askedNanos = again ? now.nanos() : askedNanos;
    for (String voter : mandate.voterNames()) {
      if (copies.isSource(voter)) {
        running.ask(now, voter, again && running.copyOf(voter) == null && quorum.hears(voter));
      }
    }
    if (quorum.isEverySeat(running::isCaughtUpWith)) {
      become(Phase.WHOLE);
    }
  }

  private void become(Phase next) {
    if (survey != null) {
      copies.endSurvey(survey);
    }
    phase = next;
    survey = next == Phase.SURVEYING ? copies.beginSurvey(false) : null;
  }
}
