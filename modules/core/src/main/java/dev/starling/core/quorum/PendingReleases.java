package dev.starling.core.quorum;

import dev.starling.core.api.Commander;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.Quickest;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.core.time.Alarm;
import dev.starling.core.topology.Mandate;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The releases of this node that wait until a majority has what their holders have seen. A batch of
 * atomic calls waits in the same way.
 */
public final class PendingReleases {
  /** A release waits for at most this many leases of the commander. Then its holder has failed. */
  public static final int RELEASE_LEASES = 12;

  /** The voters that were not needed sync after this time, since one may be all that is left. */
  private static final long SPARE_NANOS = 40_000_000;

  /** Gets the end of a wait. */
  public interface Secured {
    /**
     * The release may go on.
     *
     * @param changes those that are safe now; null if they have not become safe in time
     */
    void done(Now now, @Nullable VersionVector changes);
  }

  private final CommanderLink link;
  private final Mandate mandate;
  private final Copies copies;
  private final DataQuorum quorum;
  private final LongSupplier ids;
  private final Alarm alarm = new Alarm();
  private final List<Release> releases = new ArrayList<>();

  /** What the commander has secured last, which may cover the releases that still wait. */
  private VersionVector secured = VersionVector.EMPTY;

  private long connectedNanos;

  private final Quickest quickest = new Quickest();
  private final Alarm spares = new Alarm();

  /** When the last release has ended; null before the first. */
  private @Nullable Long endedNanos;

  PendingReleases(CommanderLink link, Copies copies, DataQuorum quorum, LongSupplier ids) {
    this.link = link;
    this.mandate = link.mandate;
    this.copies = copies;
    this.quorum = quorum;
    this.ids = ids;
  }

  /** See {@link QuorumClient#secure}. */
  boolean add(
      Now now,
      VersionVector changes,
      @Nullable WriteGuard writeGuard,
      boolean forAll,
      BooleanSupplier waits,
      Secured to) {
    Release release = new Release(now, changes, writeGuard, forAll, waits, to);
    if (!release.ofOthers.isEmpty()) {
      copies.sync();
    }
    if (release.isComplete() && isKnownSafe(now, changes)) {
      release.spreadOwn(now);
      copies.handleSecured(now, changes);
      return false;
    }
    release.hurryOwn(now);
    releases.add(release);
    connect(now);
    return true;
  }

  private void connect(Now now) {
    connectedNanos = now.nanos();
    link.connectToVoters(now);
  }

  private long untilConnectingNanos(Now now) {
    return connectedNanos + mandate.leaseNanos() / 2 - now.nanos();
  }

  long untilNextNanos(Now now) {
    long untilNanos = spares.untilNanos(now);
    return releases.isEmpty()
        ? untilNanos
        : Math.min(untilNanos, Math.min(alarm.untilNanos(now), untilConnectingNanos(now)));
  }

  void handleAnswer(Answer answer) {
    for (Release release : releases) {
      if (release.sync != null) {
        release.sync.handleAnswer(answer);
      }
    }
  }

  boolean isWaiting() {
    return !releases.isEmpty();
  }

  boolean hasWaitedSince(long nanos) {
    return !releases.isEmpty() && nanos - releases.get(0).sinceNanos >= 0;
  }

  /** Releases end in order, but one that needs only own writes overtakes those that need more. */
  void update(Now now) {
    alarm.take(now);
    if (spares.take(now)) {
      copies.hurryOwnWrites(now, quorum.connected());
    }
    if (releases.isEmpty()) {
      return;
    }
    if (untilConnectingNanos(now) <= 0) {
      connect(now);
    }
    releases.removeIf(release -> !release.waits.getAsBoolean());
    boolean blocked = false;
    for (Release release : List.copyOf(releases)) {
      boolean onlyOwn = release.ofOthers.isEmpty();
      if (!release.isComplete()) {
        endIfOverdue(now, release);
      } else if ((onlyOwn || !blocked) && !advance(now, release, !blocked)) {
        if (onlyOwn) {
          return;
        }
        blocked = true;
      }
    }
    secured = blocked ? secured : VersionVector.EMPTY;
  }

  /** Returns whether the release has ended. */
  private boolean advance(Now now, Release release, boolean isOldest) {
    VersionVector changes = copies.withoutRefused(release.changes);
    if (isKnownSafe(now, changes) || (isOldest && isSafeViaLeader(now, release, changes))) {
      end(now, release, changes);
      return true;
    }
    release.hurryOwn(now);
    release.hurryOthers(now);
    return endIfOverdue(now, release);
  }

  private boolean endIfOverdue(Now now, Release release) {
    boolean overdue = now.nanos() - release.sinceNanos >= RELEASE_LEASES * mandate.leaseNanos();
    if (overdue) {
      end(now, release, null);
    }
    return overdue;
  }

  private void end(Now now, Release release, @Nullable VersionVector safe) {
    releases.remove(release);
    if (safe != null) {
      copies.handleSecured(now, safe);
      quickest.handleMajority(now, release.stalledNanos(), () -> quorum.keepers(safe));
    }
    endedNanos = now.nanos();
    release.to.done(now, safe);
  }

  private boolean isKnownSafe(Now now, VersionVector changes) {
    return link.needsSyncViaLeader() ? changes.isEmpty() : quorum.keep(now, changes);
  }

  /** Asks the commander once it has the changes, if the other voters do not confirm them. */
  private boolean isSafeViaLeader(Now now, Release release, VersionVector changes) {
    if (release.sync != null && release.sync.result() != null) {
      secured = changes;
    }
    if (secured.covers(changes)) {
      return true;
    }
    Commander commander =
        quorum.observesDurableVoters() ? mandate.leader() : link.commanderForSync();
    if (commander != null
        && copies.isConfirmedBy(commander.node(), changes)
        && !release.isPatient(now)) {
      if (release.sync == null) {
        release.sync = new SyncViaLeader(link, ids.getAsLong(), changes);
      }
      release.sync.ask(now, commander);
    }
    return false;
  }

  private final class Release {
    final long sinceNanos;
    final BooleanSupplier waits;
    final Secured to;
    final boolean forAll;
    VersionVector changes;

    /** Only the oldest release asks, since the commander takes one request of a node at a time. */
    @Nullable SyncViaLeader sync;

    /** The part of the changes that other processes have made. */
    final VersionVector ofOthers;

    /** The quorum members that were asked for that part. */
    private final Set<String> asked = new HashSet<>();

    /** The lease, while some of its writes are still to be repeated. */
    private @Nullable WriteGuard holdingBack;

    Release(
        Now now,
        VersionVector changes,
        @Nullable WriteGuard writeGuard,
        boolean forAll,
        BooleanSupplier waits,
        Secured to) {
      this.forAll = forAll;
      this.sinceNanos = now.nanos();
      this.changes = changes;
      this.ofOthers = changes.newerThan(copies.ownChanges());
      this.holdingBack = writeGuard != null && writeGuard.holdsBack() ? writeGuard : null;
      this.waits = waits;
      this.to = to;
    }

    /** Returns whether no further write belongs to it. */
    boolean isComplete() {
      if (holdingBack != null && !holdingBack.holdsBack()) {
        holdingBack = null;
        changes = changes.join(copies.ownChanges());
      }
      return holdingBack == null;
    }

    /**
     * Returns whether it still counts on the cheapest way, and sets the alarm for the end of that.
     */
    boolean isPatient(Now now) {
      long untilNanos = sinceNanos + mandate.leaseNanos() / 5 - now.nanos();
      boolean patient =
          untilNanos > 0 && !link.needsSyncViaLeader() && quorum.isQuorum(true, quorum::hears);
      if (patient) {
        alarm.setWithin(now, untilNanos);
      }
      return patient;
    }

    /** Returns since when it has waited, while no release before it has ended. */
    long stalledNanos() {
      return endedNanos != null && endedNanos - sinceNanos > 0 ? endedNanos : sinceNanos;
    }

    private boolean hasOwn() {
      return changes.size() > ofOthers.size();
    }

    void hurryOwn(Now now) {
      if (!hasOwn()) {
        return;
      } else if (!quorum.canSpareOne() || !isPatient(now)) {
        copies.hurryOwnWrites(now);
        return;
      }
      List<String> first = quickest.toAsk(now, stalledNanos());
      alarm.setWithin(now, quickest.untilSlowNanos(now, stalledNanos()));
      spares.setWithin(now, first.isEmpty() ? Long.MAX_VALUE : SPARE_NANOS);
      copies.hurryOwnWrites(now, first.isEmpty() ? quorum.connected() : first);
      spreadOwn(now);
    }

    /** Also if a majority has them, since the next holder may be on another node. */
    void spreadOwn(Now now) {
      if (forAll && hasOwn()) {
        copies.sendAtOnce(now);
      }
    }

    /**
     * A quorum member that lags would get its backlog twice, so it is spared while others suffice.
     * Not so if answers wait for disks: nothing tells which disk is slow or has failed.
     */
    void hurryOthers(Now now) {
      if (!ofOthers.isEmpty()) {
        boolean spares = isPatient(now) && !copies.awaitsDisks();
        for (String node : spares ? quorum.nearest(now, changes) : quorum.connected()) {
          copies.askToKeep(now, node, ofOthers, asked.add(node));
        }
      }
    }
  }
}
