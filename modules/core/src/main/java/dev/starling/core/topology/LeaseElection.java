package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.StoredLease;
import dev.starling.core.api.Token;
import dev.starling.core.api.Voters;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.port.LeasePort;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.port.ProtocolEffects;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Election by a lease in a store that can compare and set one record.
 *
 * <p><b>Invariant: at most one node commands at a time.</b> The holder counts its lease from the
 * start of the write that created a version. Another node replaces that version only if the holder
 * has released it, or after it has seen the version for longer than the lease, counted from the end
 * of a read. No clocks are compared, only their speeds matter. A record that is missing or has no
 * term may have been deleted while somebody held it, so its first holder waits for a lease before
 * it commands.
 */
final class LeaseElection implements Election {
  /** Changes of locks cause at most 250 kB of writes each second. A store keeps each version. */
  private static final long NANOS_PER_BYTE = 4_000;

  /** What was not used of that rate in this time can be used at once. */
  private static final long BURST_NANOS = 2_000_000_000;

  /** A call that has taken so long, and a lease, is far beyond its timeout. */
  private static final long MIN_SILENCE_NANOS = 10_000_000_000L;

  /** What a record takes besides its locks. */
  private static final int RECORD_BYTES = 1_000;

  private final Electorate electorate;
  private final LeasePort store;
  private final ProtocolEffects effects;
  private final CandidateOrder order;
  private final Vacancy vacancy;
  private final MachineSuspension suspension;
  private final Isolation isolation;
  private final HolderContact contact;

  /** The latest version, and when it was first seen; null before the first answer. */
  private @Nullable StoredLease seen;

  private long seenNanos;

  /** The longest lease of any holder, which may have been in a record that is gone. */
  private long longestNanos;

  /** Whether the store may have a later version than {@link #seen}. */
  private boolean stale = true;

  private boolean busy;
  private @Nullable StoredLease writing;
  private long sentNanos;
  private long nextNanos;

  /** When the writes so far no longer exceed the rate. */
  private long paidNanos;

  /** The term that this node holds or is taking; null if there is none. */
  private @Nullable Token held;

  /** Whether the store has confirmed that term. */
  private boolean confirmed;

  /** Whether this node took a record without a term, and has not commanded since. */
  private boolean unproven;

  /** This node commands between these two times. */
  private long fromNanos;

  private long endNanos;
  private @Nullable String failure;
  private boolean failedToWrite;

  LeaseElection(
      Now now,
      Electorate electorate,
      LeasePort store,
      PeerView sessions,
      RandomGenerator random,
      ProtocolEffects effects) {
    this.electorate = electorate;
    this.store = store;
    this.effects = effects;
    this.order = new CandidateOrder(electorate);
    this.vacancy = new Vacancy(now, electorate.config.claimTimeout()::toNanos, random);
    this.suspension = new MachineSuspension(now);
    this.isolation = new Isolation(electorate, sessions::overdueNanos);
    this.contact = new HolderContact(electorate);
    this.longestNanos = electorate.leaseNanos;
    this.nextNanos = now.nanos();
    this.paidNanos = now.nanos() - BURST_NANOS;
  }

  @Override
  public void handleLeaseAnswer(Now now, @Nullable StoredLease lease) {
    StoredLease written = writing;
    writing = null;
    busy = false;
    stale = lease == null;
    if (lease == null) {
      held = confirmed ? held : null;
      nextNanos = now.nanos();
      return;
    }
    StoredLease before = seen;
    seen = lease;
    if (before == null || !before.version().equals(lease.version())) {
      seenNanos = now.nanos();
      isolation.handleVersion(
          commanderOf(lease), before != null && before.holder().equals(lease.holder()));
      longestNanos = Math.max(longestNanos, durationNanos(lease));
      failure = written != null || !isOwn(lease) ? null : failure;
    }
    failure = failedToWrite ? failure : null;
    if (before == null || !before.version().equals(lease.version())) {
      boolean own = held != null && confirmed && isOwn(lease) && lease.term() == held.term();
      electorate.locks.handleRecord(now, lease.locks(), own);
    }
    if (held == null || !isOwn(lease) || lease.term() != held.term()) {
      held = null;
    } else if (written == null) {
      // Somebody has changed a label, or a write has happened although it seemed to fail.
      nextNanos = now.nanos();
    } else if (!confirmed) {
      confirmed = true;
      fromNanos = now.nanos() + (unproven ? Electorate.withMargin(longestNanos) : 0);
      endNanos = sentNanos + electorate.leaseNanos;
    } else if (endNanos - now.nanos() > 0) {
      endNanos = sentNanos + electorate.leaseNanos;
    }
    if (written != null && written.holder().isEmpty()) {
      for (PeerState peer : electorate.peers.reachable()) {
        effects.send(peer.node, new VoteMessage.TermReleased(written.term()));
      }
    }
  }

  /** The locks have changed, and cannot wait for the next renewal. */
  @Override
  public void handleLocksChanged(Now now) {
    if (failure == null) {
      long waitNanos = Math.min(paidNanos - now.nanos(), nextNanos - now.nanos());
      nextNanos = now.nanos() + Math.max(0, waitNanos);
    }
  }

  @Override
  public void handleLeaseFailure(Now now, String why) {
    failedToWrite = writing != null;
    failure = store.name() + ": " + why;
    held = confirmed ? held : null;
    writing = null;
    busy = false;
    stale = true;
    nextNanos = now.nanos() + electorate.renewNanos;
  }

  @Override
  public void handleMessage(Now now, String from, VoteMessage message) {
    if (message instanceof VoteMessage.TermReleased && held == null) {
      stale = true;
      nextNanos = now.nanos();
    } else if (message instanceof VoteMessage.HistoryRequest request) {
      effects.send(from, new VoteMessage.History(request.number(), 0, VoteMemory.KEPT, 0));
    }
  }

  @Override
  public void handleState(Now now, PeerState peer, boolean reconnected) {
    Commander own = peer.ownCommand();
    if (own != null && held == null && (seen == null || own.token().term() > seen.term())) {
      nextNanos = now.nanos();
    }
  }

  @Override
  public void release(Now now) {
    held = null;
  }

  @Override
  public boolean detectPause(Now now) {
    boolean suspended = suspension.advance(now) > electorate.marginNanos() && held != null;
    held = suspended ? null : held;
    return suspended;
  }

  @Override
  public LeaderView advance(Now now) {
    if (held != null && confirmed) {
      if (endNanos - now.nanos() <= 0
          || electorate.mustStepDown(now)
          || electorate.isOutbid(held)) {
        held = null;
      } else if (electorate.hasResigned()
          || electorate.locks.mayPassCommand(now, order.yieldsToPromoted(peer -> true))) {
        held = null;
      }
    }
    StoredLease lease = seen;
    if (lease != null && isFree(now, lease)) {
      vacancy.open(now);
    } else if (held != null || lease == null || !isOwn(lease)) {
      vacancy.close();
    }
    Commander holder = lease == null || isFree(now, lease) ? null : commanderOf(lease);
    contact.update(now, holder == null ? null : holder.node(), seenNanos);
    if (!busy) {
      call(now, lease);
    }
    return view(now);
  }

  /** Starts the next call of the store, if one is due. */
  private void call(Now now, @Nullable StoredLease lease) {
    boolean due = now.nanos() - nextNanos >= 0;
    if (lease == null || stale) {
      if (due) {
        read(now);
      }
    } else if (held != null) {
      if (due) {
        write(now, lease, holder(held), held.term());
      }
    } else if (isOwn(lease)) {
      // Without a term, the next holder waits as this one would have.
      write(now, lease, "", unproven ? 0 : lease.term());
    } else if (isFree(now, lease) && isOwnTurn(now, lease)) {
      boolean plausible =
          MessageCheck.isPlausible(new Token(lease.term(), 0, ""), now.epochMillis());
      long term = electorate.nextTerm(now, plausible ? lease.term() : 0);
      held = new Token(term, electorate.joinOrder.birth(), electorate.self);
      confirmed = false;
      unproven = lease.term() <= 0;
      write(now, lease, holder(held), term);
    } else if (due) {
      read(now);
    }
  }

  private void read(Now now) {
    busy = true;
    sentNanos = now.nanos();
    nextNanos = now.nanos() + electorate.renewNanos;
    store.read();
  }

  private void write(Now now, StoredLease before, String holder, long term) {
    busy = true;
    sentNanos = now.nanos();
    nextNanos = now.nanos() + electorate.renewNanos;
    String locks = electorate.locks.toRecord(now);
    long debtNanos = Math.max(-BURST_NANOS, Math.min(BURST_NANOS, paidNanos - now.nanos()));
    int bytes = RECORD_BYTES + locks.getBytes(StandardCharsets.UTF_8).length;
    paidNanos = now.nanos() + debtNanos + bytes * NANOS_PER_BYTE;
    writing =
        new StoredLease(
            before.version(), holder, term, Duration.ofNanos(electorate.leaseNanos), locks);
    store.write(writing);
  }

  private boolean isFree(Now now, StoredLease lease) {
    return untilFreeNanos(now, lease) <= 0;
  }

  private long untilFreeNanos(Now now, StoredLease lease) {
    return lease.holder().isEmpty()
        ? 0
        : seenNanos + Electorate.withMargin(durationNanos(lease)) - now.nanos();
  }

  private long durationNanos(StoredLease lease) {
    Duration most = Duration.ofMillis(MessageCheck.MAX_LEASE_MILLIS);
    Duration duration = lease.duration().compareTo(most) > 0 ? most : lease.duration();
    return duration.isZero() || duration.isNegative() ? longestNanos : duration.toNanos();
  }

  private boolean isOwnTurn(Now now, StoredLease lease) {
    Commander lapsed = commanderOf(lease);
    if (lapsed != null) {
      electorate.peers.lapsed(lapsed);
    }
    return electorate.selfVotes()
        && !electorate.isLeaving()
        && !(electorate.config.joinOnly() && lease.version().isEmpty())
        && vacancy.allowsCandidacy(now)
        && vacancy.lengthNanos(now) >= isolation.delayNanos()
        && (!order.reachesBefore(order.selfRank()) || vacancy.allowsTakeOver(now));
  }

  /** The holder names a process, since two processes can have one node name. */
  private String holder(Token token) {
    return electorate.self + "/" + electorate.incarnation() + "/" + token.birth();
  }

  private boolean isOwn(StoredLease lease) {
    return lease.holder().startsWith(electorate.self + "/" + electorate.incarnation() + "/");
  }

  /** Returns the holder as a commander; null if there is none, or if it is another program. */
  private static @Nullable Commander commanderOf(StoredLease lease) {
    String[] parts = lease.holder().split("/", -1);
    try {
      return parts.length != 3 || lease.term() <= 0
          ? null
          : new Commander(
              Long.parseLong(parts[1]),
              new Token(lease.term(), Long.parseLong(parts[2]), parts[0]));
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private LeaderView view(Now now) {
    if (held != null && confirmed && now.nanos() - fromNanos >= 0) {
      unproven = false;
      electorate.observe(held);
      return new LeaderView(new Commander(electorate.incarnation(), held), List.of());
    }
    Commander other = seen == null || isFree(now, seen) ? null : commanderOf(seen);
    if (other == null
        || other.node().equals(electorate.self)
        || other.token().birth() <= 0
        || !MessageCheck.isPlausible(other.token(), now.epochMillis())) {
      return LeaderView.NOBODY;
    }
    electorate.observe(other.token());
    return electorate.peers.isEnded(other)
        ? LeaderView.NOBODY
        : new LeaderView(other, List.of(other.node()));
  }

  @Override
  public boolean storesLocks() {
    return true;
  }

  @Override
  public boolean keepsLocks(PeerState peer) {
    return false;
  }

  @Override
  public @Nullable String missingHolder() {
    return contact.missing();
  }

  @Override
  public @Nullable String holderProblem() {
    return contact.problem();
  }

  @Override
  public VoteMemory memory() {
    return seen == null || failure != null ? VoteMemory.FRESH : VoteMemory.KEPT;
  }

  @Override
  public ElectionStatus status(Now now, boolean commanded) {
    String problem = failure;
    if (problem == null
        && seen != null
        && seen.version().isEmpty()
        && electorate.config.joinOnly()) {
      problem = store.name() + " does not exist, and this node may not create it (join-only)";
    }
    String why = problem != null ? problem : "nobody holds " + store.name() + " yet";
    // A later failure ends the term, but does not take the service out of its load balancer.
    String unready =
        seen != null
            ? contact.unready()
            : problem != null ? problem : store.name() + " has not answered yet";
    return new ElectionStatus(
        Quorum.ONE,
        1,
        true,
        new Voters(0, List.of(), 0, commanded ? "" : why),
        unready,
        problem == null ? silence(now) : problem,
        problem != null);
  }

  /** A store that ignores its timeout never fails, and no further call begins. */
  private @Nullable String silence(Now now) {
    return busy && now.nanos() - sentNanos >= Math.max(MIN_SILENCE_NANOS, electorate.leaseNanos)
        ? store.name()
            + " has not returned from a call, in spite of its timeout; check the store, or restart this node"
        : null;
  }

  @Override
  public @Nullable Unfinished unfinished() {
    return held == null && writing == null && (seen == null || !isOwn(seen))
        ? null
        : new Unfinished(
            "its lease in " + store.name() + ", so the next commander waits until it has ended",
            failure == null);
  }

  @Override
  public long commandEndNanos(Now now) {
    return endNanos;
  }

  @Override
  public long untilNextNanos(Now now) {
    long until =
        Math.min(
            busy ? electorate.renewNanos : nextNanos - now.nanos(), vacancy.untilNextNanos(now));
    if (held != null && confirmed) {
      until = Math.min(until, endNanos - now.nanos());
      return fromNanos - now.nanos() > 0 ? Math.min(until, fromNanos - now.nanos()) : until;
    }
    return seen == null || isFree(now, seen) ? until : Math.min(until, untilFreeNanos(now, seen));
  }
}
