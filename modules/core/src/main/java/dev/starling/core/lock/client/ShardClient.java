package dev.starling.core.lock.client;

import static dev.starling.core.lock.table.LockTable.NANOS_PER_MILLI;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Token;
import dev.starling.core.lock.client.ShardClaim.Preparation;
import dev.starling.core.lock.data.GrantData;
import dev.starling.core.lock.table.LockProblems;
import dev.starling.core.lock.table.LockTable;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Renewed;
import dev.starling.core.message.LockMessage.Request;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.core.message.LockMessage.Subject;
import dev.starling.core.message.ShardSet;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.port.Now;
import dev.starling.core.quorum.CommanderLink;
import dev.starling.core.quorum.PendingReleases;
import dev.starling.core.time.Alarm;
import dev.starling.core.topology.Unfinished;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews this node's lease in each group of shards. A request names the shards that this node still
 * has, and the answer those that it may own. The groups in which nothing moves share {@link
 * Rounds}.
 *
 * <p><b>Invariant: while a task may run, the table has its shard for this node.</b> The commander
 * takes a shard away only if a request lacks it, or the lease has ended. Only the answer to the
 * last request counts, so no request that lacks a shard can follow its grant.
 *
 * <p>After an unanswered request, a node sends only pings. Otherwise one that cannot hear the
 * commander would keep shards that it does not run.
 */
public final class ShardClient {
  /**
   * The length of a lease, in tenths of the commander's. The holder counts 1.54 of these and renews
   * six times in each, which outlasts an election of 1.1. The shards of a dead node move within 2.
   */
  private static final int LEASE_TENTHS = 17;

  private static final int RENEWALS = 6;

  /** Between slow nodes, a stored renewal can take as long as the commander's lease. */
  private static final int SLOW_FACTOR = 2;

  private final CommanderLink link;
  private final GrantData data;
  private final LockProblems problems;
  private final LongSupplier ids;
  private final Map<Long, ShardClaim> claims = new LinkedHashMap<>();
  private final Alarm alarm = new Alarm();
  private final Rounds rounds;
  private boolean leaving;

  public ShardClient(CommanderLink link, GrantData data, LockProblems problems, LongSupplier ids) {
    this.data = data;
    this.problems = problems;
    this.link = link;
    this.ids = ids;
    this.rounds = new Rounds(Subject.SHARDS, link, ids);
  }

  /**
   * Takes part in a group.
   *
   * @param holder hears of each change within an input, and must not cause another one
   */
  public ShardClaim join(Now now, String name, int count, Consumer<Ownership> holder) {
    ShardClaim claim = new ShardClaim(ids.getAsLong(), name, count, holder);
    if (!leaving) {
      claims.put(claim.id, claim);
      advance(now, claim);
    }
    return claim;
  }

  /** The tasks of these shards, which ran with these tokens, have stopped. */
  public void stopped(Now now, ShardClaim claim, Map<Integer, Token> shards) {
    boolean wrote = claim.anyWriteGuard(shards.keySet(), WriteGuard::hasWrites);
    String what = "a shard of \"" + claim.name + "\"";
    if (claim.anyWriteGuard(
        shards.keySet(), writeGuard -> writeGuard.holdsBack() || writeGuard.isSpoiled())) {
      problems.reportUnsafe(now, what);
    }
    Map<Integer, Token> stopped = claim.stopped(now, shards);
    PendingReleases.Secured giveBack =
        (then, writes) -> {
          expire(then, claim);
          if ((!claim.giveBack(stopped) || writes == null) && wrote) {
            problems.reportUnsafe(then, what);
          }
          advance(then, claim);
        };
    if (stopped.isEmpty()
        || !data.secure(now, true, () -> claims.containsKey(claim.id), giveBack)) {
      claim.giveBack(stopped);
      advance(now, claim);
    }
  }

  /**
   * Gives back shards whose tasks cannot go on with these tokens, once they are {@link #stopped}.
   * They return with new tokens, or go to other nodes.
   *
   * @param failing whether other nodes should get this node's share
   */
  public void decline(Now now, ShardClaim claim, Map<Integer, Token> shards, boolean failing) {
    claim.urgent |= claim.failing != failing;
    claim.failing = failing;
    claim.stop(shards);
    advance(now, claim);
  }

  /** Ends the terms of all shards, and hands each over once it is {@link #stopped}. */
  public void leave(Now now, ShardClaim claim) {
    if (claim.leaveEnd == null) {
      claim.leaveEnd = Deadline.after(now, leaseMillis());
      claim.urgent = true;
      claim.stopAll();
      advance(now, claim);
    }
  }

  public void handleLeaving(Now now) {
    leaving = true;
    List.copyOf(claims.values()).forEach(claim -> leave(now, claim));
  }

  public void handleAnswer(Now now, Answer answer) {
    ShardClaim claim = claims.get(answer.claim());
    if (claim == null) {
      return;
    }
    expire(now, claim);
    Now sent = claim.sent;
    if (answer.result() == Result.TURN) {
      claim.urgent = true;
    } else if (sent != null && answer.number() == claim.number + 1) {
      // Answers come in order, so the request before this ping is lost.
      claim.sent = null;
      claim.urgent = true;
    } else if (sent != null && answer.number() == claim.number) {
      claim.sent = null;
      handleResult(now, claim, sent, answer);
    }
    advance(now, claim);
  }

  public void handleRenewed(Now now, Renewed answer) {
    List<ShardClaim> answered = new ArrayList<>();
    for (Rounds.Outcome outcome : rounds.handleAnswer(answer)) {
      ShardClaim claim = claims.get(outcome.claim());
      Now sent = claim == null ? null : claim.sent;
      if (claim != null && sent != null && claim.number == outcome.number()) {
        expire(now, claim);
        claim.sent = null;
        claim.urgent |= outcome.mustAsk();
        Answer renewal = outcome.renewal();
        if (renewal != null) {
          claim.prolong(
              now, Deadline.after(sent, renewal.validMillis()), data.stampsOf(now, sent, renewal));
          report(now, claim, null);
        }
        answered.add(claim);
      }
    }
    answered.forEach(claim -> advance(now, claim));
  }

  /** Returns the cause of the end of a lease that has just run out. */
  public String whyLost(Now now) {
    String pause = link.ownPause(now, link.mandate.leaseNanos());
    return pause != null ? pause : "no commander has renewed the lease";
  }

  public boolean holdsAny(Now now) {
    return claims.values().stream().anyMatch(claim -> claim.holdsAny(now));
  }

  private void handleResult(Now now, ShardClaim claim, Now sent, Answer answer) {
    if (claim.leaveEnd != null) {
      if (claim.finished) {
        remove(now, claim);
      }
      return;
    }
    List<LockEntry> entries = answer.locks().entries();
    LockEntry entry = entries.isEmpty() ? null : entries.get(0);
    ShardSet shards = entry == null ? null : entry.shards();
    if (entry == null || shards == null) {
      claim.stopAll();
      report(now, claim, "the swarm has no room for another participant; use fewer groups");
    } else if (answer.result() != Result.DONE || shards.count() != claim.count) {
      claim.stopAll();
      report(
          now,
          claim,
          "it has a count of %s, and %s has %s. It takes over when all nodes with that count have left"
              .formatted(claim.count, entry.token().node(), shards.count()));
    } else {
      Deadline end = Deadline.after(sent, answer.validMillis());
      claim.unchanged = shards.equals(claim.named);
      // What this node has let go since the request must not return with its answer.
      shards = shards.minus(claim.named.minus(claim.held()));
      Token token = entry.token();
      if (!claim.isArriving()) {
        claim.arrivingNanos = now.nanos();
      }
      if (end.leftNanos(now) > 0
          && claim.hold(now, shards, token, end, data.stampsOf(now, sent, answer))
          && !data.inherit(
              now, 0, null, () -> claim.awaitsData(token), then -> begin(then, claim, token))) {
        begin(now, claim, token);
      }
      prepare(now, claim);
      if (mustGiveWay(now, claim, answer)) {
        claim.dropArriving();
      }
      report(now, claim, null);
    }
  }

  private void begin(Now now, ShardClaim claim, Token token) {
    claim.begin(
        now,
        token,
        data,
        overtaken -> {
          claim.lapse(overtaken);
          expire(overtaken, claim);
          alarm.setWithin(overtaken, 0);
        });
  }

  /** Begins after the first answer, so that the same survey serves the shards that came with it. */
  private void prepare(Now now, ShardClaim claim) {
    if (claim.preparation == Preparation.DUE && data.isOn()) {
      claim.preparation = Preparation.CATCHING_UP;
      data.survey(
          now,
          () -> claim.leaveEnd == null,
          then -> {
            claim.preparation = Preparation.DONE;
            // Having shards means that the others catch up, too. Haste would take their share.
            claim.urgent |= claim.held().size() == 0;
            advance(then, claim);
          });
    }
  }

  private void expire(Now now, ShardClaim claim) {
    if (claim.expire(now)) {
      problems.reportLostShards(now, claim.name);
    }
  }

  private void report(Now now, ShardClaim claim, @Nullable String why) {
    problems.reportShards(
        now,
        claim.name,
        why == null ? null : "this node gets no shards of \"" + claim.name + "\": " + why);
  }

  private void remove(Now now, ShardClaim claim) {
    claims.remove(claim.id);
    report(now, claim, null);
  }

  /**
   * Called after each input.
   *
   * @param changed whether the commander may lack the last requests
   */
  public void update(Now now, boolean changed) {
    if (changed) {
      rounds.forget();
    }
    if (alarm.take(now) || (changed && !claims.isEmpty())) {
      for (ShardClaim claim : List.copyOf(claims.values())) {
        if (changed) {
          claim.sent = null;
          claim.urgent = true;
        }
        advance(now, claim);
      }
    }
  }

  private void advance(Now now, ShardClaim claim) {
    if (!claims.containsKey(claim.id)) {
      return;
    }
    expire(now, claim);
    if (claim.leaveEnd != null && (claim.number == 0 || claim.leaveEnd.leftNanos(now) == 0)) {
      remove(now, claim);
      return;
    }
    if ((claim.urgent && claim.sent == null) || now.nanos() - claim.sendNanos >= 0) {
      send(now, claim);
    }
    alarm.setWithin(now, claim.untilNextNanos(now));
  }

  /** All nodes renew at the same times of their wall clocks, so that one write stores many. */
  private long untilRenewalMillis(Now now) {
    long period = Math.max(1, link.mandate.leaseNanos() / RENEWALS / NANOS_PER_MILLI);
    long until = period - Math.floorMod(now.epochMillis(), period);
    // A timer that is a little early must not cause a second renewal.
    return until > period / 10 ? until : until + period;
  }

  private void send(Now now, ShardClaim claim) {
    claim.sendNanos = now.nanos() + untilRenewalMillis(now) * NANOS_PER_MILLI;
    Now sent = claim.sent;
    Commander commander = link.mandate.leader();
    String refusal = link.mayLock() ? null : link.whyNotAllowed();
    if (refusal == null && claim.leaveEnd == null) {
      refusal = link.mandate.lockRefusal();
    }
    if (refusal != null) {
      report(now, claim, refusal);
    } else if (commander != null && sent != null) {
      if (now.nanos() - sent.nanos() > leaseMillis() * NANOS_PER_MILLI) {
        report(now, claim, link.whyUnanswered(now));
      }
      ask(now, commander, claim, claim.number + 1, Action.PING, null);
    } else if (commander != null && !renewTogether(now, commander, claim)) {
      noteIfBehind(now, claim);
      ShardSet held = claim.held();
      boolean leaves = claim.leaveEnd != null;
      claim.number += 2;
      claim.named = held;
      claim.namedState = state(claim);
      claim.unchanged = false;
      claim.sent = now;
      claim.urgent = false;
      claim.finished = leaves && held.size() == 0;
      ask(now, commander, claim, claim.number, leaves ? Action.LEAVE : Action.SHARE, held);
    }
  }

  /** Returns false if the claim that is due must send a request of its own. */
  private boolean renewTogether(Now now, Commander commander, ShardClaim due) {
    long leaseMillis = leaseMillis();
    if (!takesPart(now, due)
        || !rounds.mayBegin(now, commander, 0, leaseMillis * NANOS_PER_MILLI)) {
      return false;
    }
    Map<Long, Long> numbers = new LinkedHashMap<>();
    for (ShardClaim claim : claims.values()) {
      if (takesPart(now, claim)) {
        claim.number += 2;
        claim.sent = now;
        claim.sendNanos = due.sendNanos;
        numbers.put(claim.id, claim.number);
      }
    }
    rounds.begin(now, commander, leaseMillis, numbers);
    return true;
  }

  private boolean takesPart(Now now, ShardClaim claim) {
    return claim.isSettled()
        && claim.namedState.equals(state(claim))
        && leaseMillis(now, claim) == leaseMillis();
  }

  /**
   * A node that has waited a lease for data counts as failing until it has caught up. It gives the
   * shards back once the commander knows a taker.
   */
  private void noteIfBehind(Now now, ShardClaim claim) {
    if (!claim.behind && hasWaited(now, claim, 1)) {
      claim.behind = true;
      data.keepPace(now, () -> claims.containsKey(claim.id), () -> claim.behind = false);
    }
  }

  private boolean mustGiveWay(Now now, ShardClaim claim, Answer answer) {
    return answer.stamps() == null
        ? hasWaited(now, claim, PendingReleases.RELEASE_LEASES)
        : claim.behind && answer.wanted();
  }

  private boolean hasWaited(Now now, ShardClaim claim, int leases) {
    return claim.isArriving()
        && now.nanos() - claim.arrivingNanos > leases * link.mandate.leaseNanos();
  }

  private void ask(
      Now now,
      Commander commander,
      ShardClaim claim,
      long number,
      Action action,
      @Nullable ShardSet held) {
    long term = commander.token().term();
    link.send(
        now,
        commander,
        new Request(
            term,
            claim.id,
            number,
            action,
            claim.name,
            state(claim),
            leaseMillis(now, claim),
            0,
            0,
            held));
  }

  private String state(ShardClaim claim) {
    boolean mayLag = claim.preparation != Preparation.DONE && data.isOn();
    return claim.failing || claim.behind
        ? LockEntry.FAILING
        : mayLag || link.mandate.isSlow() ? LockEntry.SLOW : "";
  }

  /** A request replaces the lease in the table even if its answer is lost, so it must cover it. */
  private long leaseMillis(Now now, ShardClaim claim) {
    long reliedMillis = (claim.reliedNanos(now) + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
    return Math.max(leaseMillis(), LockTable.withMargin(reliedMillis));
  }

  private long leaseMillis() {
    long millis = link.mandate.leaseNanos() / NANOS_PER_MILLI * LEASE_TENTHS / 10;
    return link.mandate.isSlow() || link.mandate.isCommanderSlow() ? SLOW_FACTOR * millis : millis;
  }

  public int owned() {
    int owned = 0;
    for (ShardClaim claim : claims.values()) {
      owned += claim.ownedCount();
    }
    return owned;
  }

  /** Returns whether no task may run, and no handover is worth waiting for. */
  public boolean isIdle() {
    return claims.values().stream()
        .allMatch(
            claim -> claim.leaveEnd != null && !claim.isStopping() && link.mandate.isHopeless());
  }

  public @Nullable Unfinished unfinished() {
    List<String> groups =
        claims.values().stream().filter(ShardClaim::hasLease).map(claim -> claim.name).toList();
    return groups.isEmpty()
        ? null
        : new Unfinished(
            "its shards of %s: a task still runs, or no commander has confirmed their end. Others wait until their lease has run out"
                .formatted(groups),
            !isIdle());
  }

  public long untilNextNanos(Now now) {
    return alarm.untilNanos(now);
  }
}
