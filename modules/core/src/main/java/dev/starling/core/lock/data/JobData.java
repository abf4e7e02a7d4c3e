package dev.starling.core.lock.data;

import dev.starling.core.lock.table.LockProblems;
import dev.starling.core.message.LeaseId;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.store.Allowance;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.core.quorum.CommanderLink;
import dev.starling.core.quorum.PendingReleases;
import dev.starling.core.topology.Mandate;
import dev.starling.crdt.HybridClock;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes the shared data follow the command: into the jobs of this node, and out of them. */
public final class JobData {
  /** The jobs of a program. Its methods run within an input, and must not cause another one. */
  public interface Jobs {
    /**
     * This node has what the commanders before a term have written.
     *
     * @param writeGuard for the writes of the jobs; null if grants carry no data
     */
    void begin(long term, @Nullable WriteGuard writeGuard);

    /** The command will pass on. The jobs must end, and {@link #handleJobsEnded} follow. */
    void end(long term);
  }

  private enum Phase {
    /** This node does not command, or has no jobs. */
    IDLE,
    INHERITING,
    /** The jobs have their data, and wait for their timestamps. */
    RESERVING,
    RUNNING,
    /** The command will pass on. The jobs still run while a backlog of writes drains. */
    DRAINING,
    /** The jobs may make their last writes. */
    ENDING,
    SECURING,
    PASSED
  }

  private final Mandate mandate;
  private final Copies copies;
  private final LockProblems problems;
  private final GrantData data;
  private @Nullable Jobs jobs;
  private @Nullable WriteGuard writeGuard;

  /** Null unless this node commands and its jobs need a reservation. */
  private @Nullable JobStamps reserved;

  private long limit;
  private Phase phase = Phase.IDLE;
  private long sinceNanos;

  /** The term in which this node commands; 0 if it does not. */
  private long term;

  private long decisions;

  /** The last term in which the jobs have waited too long; 0 once this node has caught up. */
  private long behindTerm;

  public JobData(CommanderLink link, GrantData data, Copies copies, LockProblems problems) {
    this.mandate = link.mandate;
    this.copies = copies;
    this.problems = problems;
    this.data = data;
  }

  /** From now on this node fetches what earlier commanders have written whenever it commands. */
  public void setJobs(Jobs jobs) {
    this.jobs = jobs;
  }

  /**
   * Called after each input.
   *
   * @param stamps those of this term; null if there is none, or a lease store has the table
   */
  public void update(Now now, long ownTerm, @Nullable JobStamps stamps) {
    if (ownTerm != term) {
      reserved = null;
      if (phase == Phase.SECURING) {
        reportUnsafe(now);
      }
      if (writeGuard != null) {
        writeGuard.lose();
        writeGuard = null;
      }
      problems.reportRefusedJobs(now, null);
      term = ownTerm;
      become(now, Phase.IDLE);
    }
    if (phase == Phase.IDLE && term != 0 && jobs != null && !isRefused(now)) {
      become(now, Phase.INHERITING);
      reserved = data.isOn() ? stamps : null;
      if (!data.inherit(now, 0, null, () -> isIn(ownTerm, Phase.INHERITING), this::handleData)) {
        handleData(now);
      }
    } else if (phase == Phase.INHERITING
        && behindTerm != term
        && now.nanos() - sinceNanos >= mandate.leaseNanos()
        && data.hasFoundGap()) {
      behindTerm = term;
      data.keepPace(now, () -> behindTerm == ownTerm, () -> behindTerm = 0);
    } else if (phase == Phase.ENDING && patienceNanos(now) <= 0) {
      secure(now);
    } else if (writeGuard != null && decisions != mandate.decisions()) {
      decisions = mandate.decisions();
      writeGuard.followCeiling(now);
    }
  }

  private boolean isRefused(Now now) {
    String refusal = mandate.quorumRefusal();
    problems.reportRefusedJobs(now, refusal);
    return refusal != null;
  }

  private void handleData(Now now) {
    become(now, Phase.RESERVING);
    behindTerm = 0;
    if (reserved == null) {
      begin(now);
    }
  }

  /** Called after each input, when the table and the surveys have seen it. */
  public void followReservation(Now now) {
    JobStamps stamps = reserved;
    if (stamps == null) {
      return;
    }
    stamps.reserve(now, copies.swarmStamp(now));
    // Slow disks delay the jobs only a little. Their writes are then held back.
    if (phase == Phase.RESERVING
        && stamps.floor() != 0
        && (stamps.limit() > stamps.floor() || patienceNanos(now) <= 0)) {
      begin(now);
    }
    if (writeGuard != null && limit != stamps.limit()) {
      limit = stamps.limit();
      writeGuard.refresh(now);
    }
  }

  private void begin(Now now) {
    become(now, Phase.RUNNING);
    long first = reserved == null ? copies.swarmStamp(now) : reserved.floor();
    writeGuard =
        data.beginWriteGuard(
            now,
            "the command",
            new LeaseId(LeaseId.Kind.JOB, term, 0),
            new Allowance(first, first, first, now.elapsedNanos()),
            then -> stamps(then, first),
            // A commander hears of a later term before it gets the writes of that term.
            then -> {});
    Objects.requireNonNull(jobs).begin(term, writeGuard);
  }

  /** The next commander reads other clocks, so the timestamps stop half a lease before the end. */
  private @Nullable Allowance stamps(Now now, long first) {
    if (mandate.ownTerm(now) != term) {
      return null;
    }
    long leaseNanos = mandate.leaseNanos();
    long time = copies.swarmStamp(now);
    long ceiling =
        time
            + LeaseStamps.span(
                Math.min(mandate.commandLeftNanos(now) - leaseNanos / 2, leaseNanos / 10));
    long most = reserved == null ? Long.MAX_VALUE : reserved.limit();
    // Without a reservation, the next job would not begin above a floor that stays ahead.
    boolean corrected =
        reserved == null && HybridClock.millisOf(first - time) > HybridClock.DEFAULT_BOUND_MILLIS;
    long floor =
        Math.max(corrected ? 0 : first, Math.min(time - LeaseStamps.span(leaseNanos), most));
    return new Allowance(floor, Math.max(floor, Math.min(ceiling, most)), time, now.elapsedNanos());
  }

  /** See {@link dev.starling.core.topology.LockKeeper#mayPassCommand}. */
  public boolean mayPass(Now now, boolean wanted) {
    if (term == 0 || mandate.ownTerm(now) != term || !data.isOn() || isBeginning()) {
      return wanted;
    }
    if (wanted && phase == Phase.RUNNING) {
      long own = term;
      become(now, Phase.DRAINING);
      if (!data.secure(
          now, false, () -> isIn(own, Phase.DRAINING), (then, writes) -> endJobs(then))) {
        endJobs(now);
      }
    } else if (wanted && phase == Phase.IDLE) {
      secure(now);
    }
    return phase == Phase.PASSED;
  }

  private boolean isBeginning() {
    return phase == Phase.INHERITING || phase == Phase.RESERVING;
  }

  private void endJobs(Now now) {
    become(now, Phase.ENDING);
    Objects.requireNonNull(jobs).end(term);
  }

  /** The jobs of a term have returned after {@link Jobs#end}. */
  public void handleJobsEnded(Now now, long ofTerm) {
    if (isIn(ofTerm, Phase.ENDING)) {
      secure(now);
    }
  }

  private void secure(Now now) {
    long own = term;
    become(now, Phase.SECURING);
    secure(
        now,
        () -> isIn(own, Phase.SECURING),
        then -> {
          become(then, Phase.PASSED);
          mandate.decideSoon();
        });
  }

  /** Runs an action once the writes of this node are safe, or have not become so in time. */
  public void secure(Now now, BooleanSupplier waits, Consumer<Now> passOn) {
    if (writeGuard != null) {
      writeGuard.close(now);
      if (writeGuard.holdsBack() || writeGuard.isSpoiled()) {
        reportUnsafe(now);
      }
    }
    PendingReleases.Secured done =
        (then, writes) -> {
          if (writes == null) {
            reportUnsafe(then);
          }
          passOn.accept(then);
        };
    if (mandate.ownTerm(now) == 0 || !data.secure(now, writeGuard != null, waits, done)) {
      passOn.accept(now);
    }
  }

  private void reportUnsafe(Now now) {
    if (writeGuard != null && writeGuard.hasWrites()) {
      problems.reportUnsafe(now, "the command");
    }
  }

  /** Returns whether further writes would not be safe when the command passes on. */
  public boolean isPassing() {
    return phase == Phase.SECURING || phase == Phase.PASSED;
  }

  public boolean isBehind() {
    return behindTerm != 0;
  }

  private boolean isIn(long ofTerm, Phase expected) {
    return term == ofTerm && phase == expected;
  }

  private void become(Now now, Phase next) {
    phase = next;
    sinceNanos = now.nanos();
  }

  /** Jobs get a fifth of a lease to return, and wait as long for their reservation. */
  private long patienceNanos(Now now) {
    return sinceNanos + mandate.leaseNanos() / 5 - now.nanos();
  }

  public long untilNextNanos(Now now) {
    boolean waits =
        phase == Phase.ENDING
            || (phase == Phase.RESERVING && reserved != null && reserved.floor() != 0);
    return Math.min(
        waits ? patienceNanos(now) : Long.MAX_VALUE,
        reserved == null ? Long.MAX_VALUE : reserved.untilNextNanos(now));
  }
}
