package dev.starling.core.lock;

import static dev.starling.core.lock.LockTable.NANOS_PER_MILLI;

import dev.starling.core.api.Commander;
import dev.starling.core.api.LockException;
import dev.starling.core.api.LockException.Reason;
import dev.starling.core.api.Token;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage.Action;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Request;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.core.port.Now;
import dev.starling.core.topology.Mandate;
import dev.starling.crdt.VersionVector;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leases and requests of this node. It repeats each request until a commander answers, and
 * counts a lease from when it <b>sent</b> the request, so no delay can make it last too long.
 */
public final class LockClient {
  /** A renewal lasts for this many leases of the commander, which is enough for an election. */
  static final int LEASES = 3;

  /** The cause of the loss of a lease that its node still renews until it is closed. */
  public static final String LEAVING = "this node is leaving the swarm";

  static final int MAX_CLAIMS = 4_096;
  private static final long MIN_PATIENCE_NANOS = 1_000_000_000;

  /** An answer with so many locks crosses a radio link before its request is repeated. */
  private static final int PAGE_ENTRIES = 128;

  /** How long a release is repeated after its lease would have run out. */
  private static final long OVERDUE_MILLIS = 86_400_000;

  private final CommanderLink link;
  private final Mandate mandate;
  private final GrantData data;
  private final LongSupplier ids;
  private final Map<Long, Claim> claims = new LinkedHashMap<>();
  private final Alarm alarm = new Alarm();

  private boolean leaving;

  LockClient(CommanderLink link, GrantData data, LongSupplier ids) {
    this.data = data;
    this.link = link;
    this.mandate = link.mandate;
    this.ids = ids;
  }

  /**
   * Asks for a lock. If it is granted, the holder hears of it before the caller.
   *
   * @param waitNanos 0 to fail if it is taken
   */
  public Claim acquire(
      Now now, LockTerms terms, long waitNanos, Claim.Holder holder, Claim.Caller caller) {
    Action action = waitNanos > 0 ? Action.WAIT : Action.TRY;
    Claim claim = new Claim(now, ids.getAsLong(), action, terms, holder);
    claim.waitNanos = now.nanos() + waitNanos;
    if (leaving) {
      caller.failed(leavingFailure());
    } else if (!link.effects.mayLock()) {
      caller.failed(notAllowed());
    } else if (add(now, claim, caller) && waitNanos > 0) {
      claim.patienceNanos = now.nanos() + Math.max(waitNanos, MIN_PATIENCE_NANOS);
      alarm.setWithin(now, claim.untilNextNanos(now));
    }
    return claim;
  }

  private static LockException notAllowed() {
    return new LockException(
        Reason.NOT_ALLOWED, "this node may not take locks: it lacks the right \"write\"");
  }

  /**
   * Frees the lock of another holder.
   *
   * @param token the {@link Token#sortable} of that holder
   */
  public void force(Now now, String name, String token, Claim.Caller caller) {
    if (link.effects.mayLock()) {
      LockTerms terms = new LockTerms(name, token, 0, 0);
      add(now, new Claim(now, ids.getAsLong(), Action.FORCE, terms, null), caller);
    } else {
      caller.failed(notAllowed());
    }
  }

  /**
   * Asks for the next locks in the order of their names. If the result is {@link Result#FULL}, more
   * may follow.
   *
   * @param after the last name of the answer before; empty at first
   */
  public void list(Now now, String after, Claim.Caller caller) {
    read(now, Action.LIST, new LockTerms(after, "", 0, PAGE_ENTRIES), caller);
  }

  /** Asks for the participants of a group of shards; with an empty name, for those of all. */
  public void listGroups(Now now, String name, Claim.Caller caller) {
    read(now, Action.GROUPS, new LockTerms(name, "", 0, 0), caller);
  }

  private void read(Now now, Action action, LockTerms terms, Claim.Caller caller) {
    add(now, new Claim(now, ids.getAsLong(), action, terms, null), caller);
  }

  private boolean add(Now now, Claim claim, Claim.Caller caller) {
    if (claims.size() >= MAX_CLAIMS) {
      claims.values().removeIf(other -> other.overdue && other.callers.isEmpty());
    }
    if (claims.size() >= MAX_CLAIMS
        && claims.values().stream().filter(other -> !other.freed).count() >= MAX_CLAIMS) {
      caller.failed(
          new LockException(
              Reason.FULL, "this node already holds or waits for " + MAX_CLAIMS + " locks"));
      return false;
    }
    claims.put(claim.id, claim);
    ask(now, claim, caller);
    return true;
  }

  /** Replaces the holding times of a lease. */
  public void extend(Now now, Claim claim, long minMillis, long maxMillis, Claim.Caller caller) {
    expire(now, claim);
    if (!claim.isHeld() || !claims.containsKey(claim.id)) {
      caller.done(null);
      return;
    }
    // The new maximum may be shorter, and may take effect without an answer.
    Deadline shortest = Deadline.after(now, LockTable.withoutMargin(maxMillis));
    claim.hold(token(claim), end(claim).orEarlier(now, shortest));
    claim.terms = claim.terms.with(claim.terms.owner(), minMillis, maxMillis);
    claim.longestMillis = Math.max(claim.longestMillis, maxMillis);
    claim.action = Action.EXTEND;
    addCaller(now, claim, caller);
    // Also if the new maximum is so short that the lease has ended already.
    send(now, claim);
    advance(now, claim);
  }

  /**
   * Ends a lease or a request.
   *
   * @param used whether a program has seen the lease, so that its minimum holding time applies
   */
  public void release(Now now, Claim claim, boolean used, Claim.Caller caller) {
    if (claim.isHeld()) {
      // The table has a lease for longer than its holder counts on it.
      claim.lapsed = claims.putIfAbsent(claim.id, claim) == null;
    } else if (!claims.containsKey(claim.id)) {
      caller.done(null);
      return;
    }
    if (claim.isHeld() || claim.isAcquiring()) {
      claim.answerCallers(null);
      giveUp(now, claim, used ? Action.RELEASE : Action.WITHDRAW);
      secure(now, claim);
    }
    ask(now, claim, caller);
  }

  /** Delays a release until what this node has written since the grant is safe. */
  private void secure(Now now, Claim claim) {
    VersionVector own = data.ownChanges();
    boolean wrote = claim.terms.carriesData() && claim.began != null && !own.equals(claim.began);
    claim.wrote = wrote ? own : VersionVector.EMPTY;
    claim.securing =
        wrote
            && data.secure(
                now,
                () -> claims.containsKey(claim.id),
                (then, writes) -> {
                  claim.securing = false;
                  claim.wrote = writes;
                  send(then, claim);
                  advance(then, claim);
                });
  }

  /** From now on the claim only frees what the table may have, for as long as that could last. */
  private void giveUp(Now now, Claim claim, Action how) {
    claim.action = how;
    claim.wrote = claim.began == null ? VersionVector.EMPTY : null;
    claim.end = Deadline.after(now, claim.longestMillis + leaseMillis());
    claim.sendNanos = now.nanos();
  }

  private void ask(Now now, Claim claim, Claim.Caller caller) {
    addCaller(now, claim, caller);
    claim.sendNanos = now.nanos();
    advance(now, claim);
  }

  private void addCaller(Now now, Claim claim, Claim.Caller caller) {
    if (claim.callers.isEmpty()) {
      claim.patienceNanos = now.nanos() + leaseMillis() * NANOS_PER_MILLI;
    }
    claim.callers.add(caller);
  }

  void handleAnswer(Now now, Answer answer) {
    Claim claim = claims.get(answer.claim());
    if (claim == null || expire(now, claim)) {
      return;
    }
    if (answer.result() == Result.TURN) {
      claim.sendNanos = claim.action == Action.WAIT ? now.nanos() : claim.sendNanos;
    } else if (answer.number() != claim.number) {
      return;
    } else if (answer.result() == Result.FREED) {
      handleFreed(claim, answer);
    } else if (claim.securing && answer.result() == Result.DONE) {
      claim.end = end(claim).orLater(now, Deadline.after(claim.sent, answer.validMillis()));
    } else if (!claim.isHeld() && !claim.isAcquiring()) {
      claims.remove(claim.id);
      claim.answerCallers(answer);
    } else if (answer.result() == Result.DONE && answer.locks().entries().size() == 1) {
      handleHeld(now, claim, answer);
    } else if (claim.isHeld()) {
      lose(claim, "the commander has no such lease any more");
    } else {
      handleRefused(now, claim, answer);
    }
    advance(now, claim);
  }

  /** The program goes on. The node waits in its place, also if it leaves. */
  private static void handleFreed(Claim claim, Answer answer) {
    if (!claim.isHeld() && !claim.isAcquiring()) {
      claim.freed = true;
      claim.callers.replaceAll(
          caller -> {
            caller.done(answer);
            return Claim.Caller.NONE;
          });
    }
  }

  private void handleHeld(Now now, Claim claim, Answer answer) {
    Deadline end = Deadline.after(claim.sent, answer.validMillis());
    if (claim.action == Action.RENEW) {
      end = end.orLater(now, end(claim));
    } else if (claim.terms.maxMillis() > 0) {
      claim.limit = Deadline.after(claim.sent, claim.terms.maxMillis());
    }
    boolean granted = claim.isAcquiring();
    Deadline limit = claim.limit;
    claim.action = Action.RENEW;
    claim.sendNanos = claim.sent.nanos() + mandate.leaseNanos() / 2;
    claim.hold(
        answer.locks().entries().get(0).token(), limit == null ? end : end.orEarlier(now, limit));
    if (claim.began != null) {
      claim.answerCallers(answer);
    } else if (granted && !awaitsData(now, claim, answer)) {
      begin(claim, answer);
    } else if (granted && claim.patienceNanos - now.nanos() < MIN_PATIENCE_NANOS) {
      // The lock came in time, so a healthy swarm must not fail for the moment that the data need.
      claim.patienceNanos = now.nanos() + MIN_PATIENCE_NANOS;
    }
  }

  /** A lease that is over when its grant arrives guards nothing, and so needs no data. */
  private boolean awaitsData(Now now, Claim claim, Answer grant) {
    return claim.terms.carriesData()
        && end(claim).leftNanos(now) > 0
        && data.inherit(
            now,
            claim.term,
            grant.legacy(),
            () -> claim.isInheriting() && claims.containsKey(claim.id),
            then -> {
              if (!expire(then, claim)) {
                begin(claim, grant);
              }
            });
  }

  private void begin(Claim claim, Answer grant) {
    claim.began = data.ownChanges();
    claim.hold(token(claim), end(claim));
    claim.answerCallers(grant);
  }

  private void handleRefused(Now now, Claim claim, Answer answer) {
    String name = "the lock \"" + claim.terms.name() + "\"";
    if (answer.result() == Result.FULL) {
      claims.remove(claim.id);
      claim.failCallers(
          new LockException(
              Reason.FULL,
              "there is no room for " + name + ": too many locks are held or waited for"));
      return;
    }
    List<LockEntry> entries = answer.locks().entries();
    claim.taken = name + (entries.isEmpty() ? " is awaited by others" : describe(entries.get(0)));
    if (claim.action == Action.TRY) {
      claims.remove(claim.id);
      claim.failCallers(new LockException(Reason.TAKEN, claim.taken));
    } else {
      claim.patienceNanos = claim.waitNanos;
      claim.sendNanos = now.nanos() + mandate.leaseNanos() / 2;
    }
  }

  private static String describe(LockEntry entry) {
    String holder =
        entry.token().node() + (entry.owner().isEmpty() ? "" : " (" + entry.owner() + ")");
    return entry.holdMillis() > 0
        ? " is held by " + holder
        : " stays taken for " + entry.minMillis() + " ms, the minimum holding time of " + holder;
  }

  /**
   * Called after each input.
   *
   * @param changed whether the commander may lack the last requests
   */
  void update(Now now, boolean changed) {
    if (alarm.take(now) || (!claims.isEmpty() && (changed || mandate.isHopeless()))) {
      for (Claim claim : List.copyOf(claims.values())) {
        claim.sendNanos = changed ? now.nanos() : claim.sendNanos;
        advance(now, claim);
      }
    }
  }

  private void advance(Now now, Claim claim) {
    if (!claims.containsKey(claim.id) || expire(now, claim)) {
      return;
    }
    LockException failure = claim.callers.isEmpty() ? null : failure(now, claim);
    if (failure != null && !fail(now, claim, failure)) {
      return;
    }
    if (now.nanos() - claim.sendNanos >= 0) {
      send(now, claim);
    }
    alarm.setWithin(now, claim.untilNextNanos(now));
  }

  /** Returns whether the claim still has something to ask. */
  private boolean fail(Now now, Claim claim, LockException failure) {
    claim.failCallers(failure);
    if (claim.holder == null || claim.number == 0) {
      claims.remove(claim.id);
      return false;
    }
    if (claim.isAcquiring() || claim.isInheriting()) {
      giveUp(now, claim, Action.WITHDRAW);
    }
    return true;
  }

  private void send(Now now, Claim claim) {
    long renewalNanos = claim.sent.nanos() + mandate.leaseNanos() / 2;
    if (claim.securing && now.nanos() - renewalNanos < 0) {
      claim.sendNanos = renewalNanos;
      return;
    }
    claim.sendNanos = now.nanos() + mandate.leaseNanos();
    Commander commander = mandate.commander();
    if (commander == null) {
      // An answer to the last request would be taken for one to the present action.
      claim.number += claim.number == 0 ? 0 : 1;
      return;
    }
    claim.sent = now;
    claim.term = commander.token().term();
    LockTerms terms = claim.terms;
    link.send(
        now,
        commander,
        new Request(
            claim.term,
            claim.id,
            ++claim.number,
            claim.securing ? Action.RENEW : claim.action,
            terms.name(),
            terms.owner(),
            leaseMillis(),
            terms.minMillis(),
            terms.maxMillis(),
            null,
            claim.securing ? null : claim.wrote));
  }

  /** Returns why the callers cannot wait any longer; null if they can. */
  private @Nullable LockException failure(Now now, Claim claim) {
    String unsupported = link.whyUnsupported();
    if (unsupported != null) {
      return new LockException(Reason.UNSUPPORTED, unsupported);
    }
    Commander commander = mandate.commander();
    if (claim.action == Action.FORCE
        && commander != null
        && link.effects.lacksForcedRelease(commander.node())) {
      return new LockException(
          Reason.UNSUPPORTED,
          "the commander %s runs a release that cannot free the lock of another holder; upgrade it"
              .formatted(commander.node()));
    }
    if (now.nanos() - claim.patienceNanos < 0 && !mandate.isHopeless()) {
      return null;
    }
    if (claim.isInheriting() && !mandate.isHopeless()) {
      return withoutData(claim, "the time to wait is over");
    }
    // A wait can be shorter than a lease, and so can the pause in which it has ended.
    String pause =
        now.nanos() - claim.patienceNanos >= MIN_PATIENCE_NANOS
            ? link.ownPause(now, MIN_PATIENCE_NANOS)
            : null;
    return claim.action == Action.WAIT && claim.taken != null && !mandate.isHopeless()
        ? new LockException(Reason.TAKEN, claim.taken)
        : new LockException(Reason.UNAVAILABLE, pause != null ? pause : link.whyUnanswered(now));
  }

  private LockException withoutData(Claim claim, String why) {
    return new LockException(
        Reason.UNAVAILABLE,
        "the lock \"%s\" was granted, but %s, and %s"
            .formatted(claim.terms.name(), why, data.whyBehind()));
  }

  /** Ends a claim whose time is over. Returns whether it has. */
  private boolean expire(Now now, Claim claim) {
    if (claim.end == null || claim.end.leftNanos(now) > 0 || !claims.containsKey(claim.id)) {
      return false;
    }
    if (!claim.isHeld() && !claim.overdue) {
      // The table stands still without a commander, and the next one renews its leases.
      claim.overdue = true;
      claim.lapsed = true;
      claim.end = Deadline.after(now, OVERDUE_MILLIS);
      claim.answerCallers(null);
      return false;
    }
    lose(claim, whyOver(now, claim));
    freeIfUnconfirmed(now, claim);
    return true;
  }

  /** A lease has run out. Unless its new times are confirmed, the table may have longer ones. */
  private void freeIfUnconfirmed(Now now, Claim claim) {
    if (claim.action == Action.EXTEND) {
      claims.put(claim.id, claim);
      claim.lapsed = true;
      giveUp(now, claim, claim.terms.minMillis() > 0 ? Action.RELEASE : Action.WITHDRAW);
      advance(now, claim);
    }
  }

  boolean holdsAny(Now now) {
    return claims.values().stream()
        .anyMatch(claim -> claim.isHeld() && claim.end != null && claim.end.leftNanos(now) > 0);
  }

  private String whyOver(Now now, Claim claim) {
    if (claim.end != null && claim.end.isOverByWallClockAlone(now)) {
      return "the wall clock has jumped past its end: the machine was suspended, or the clock was"
          + " set forward";
    }
    return claim.terms.maxMillis() > 0
        ? "it has reached its maximum holding time"
        : "it could not be renewed: " + link.whyUnanswered(now);
  }

  /** The program has seen a lease run out, perhaps just before its renewal. Returns the cause. */
  public String lapse(Now now, Claim claim) {
    forget(claim);
    freeIfUnconfirmed(now, claim);
    return whyOver(now, claim);
  }

  private void forget(Claim claim) {
    if (claim.isHeld()) {
      claims.remove(claim.id);
      claim.answerCallers(null);
    }
  }

  /** The program will not close a lease. One with a maximum stays until then. */
  public void abandon(Now now, Claim claim) {
    if (claim.terms.maxMillis() > 0) {
      forget(claim);
    } else {
      release(now, claim, true, Claim.Caller.NONE);
    }
  }

  private void lose(Claim claim, String why) {
    claims.remove(claim.id);
    if (claim.isInheriting()) {
      claim.failCallers(withoutData(claim, why));
    } else if (claim.isHeld()) {
      claim.lose(why);
    }
    claim.answerCallers(null);
  }

  /** This node leaves. It keeps renewing its leases until the program has closed them. */
  void handleLeaving(Now now) {
    leaving = true;
    for (Claim claim : List.copyOf(claims.values())) {
      if (claim.isAcquiring() || claim.isInheriting()) {
        fail(now, claim, leavingFailure());
        advance(now, claim);
      } else if (claim.isHeld() && claim.terms.maxMillis() == 0) {
        claim.lose(LEAVING);
      }
    }
  }

  private static LockException leavingFailure() {
    return new LockException(
        Reason.UNAVAILABLE,
        "this node is leaving the swarm; a program that needs locks while it stops must set"
            + " handOverOnShutdown(false), and close the swarm last");
  }

  /** Returns whether the program holds no lock, and waits for no answer. */
  boolean isIdle() {
    return claims.values().stream().noneMatch(claim -> claim.isHeld() || !claim.callers.isEmpty());
  }

  /** Returns the names of the locks that this node has taken and not given back. */
  public List<String> unreturned() {
    return claims.values().stream()
        .filter(claim -> claim.isHeld() || (claim.action == Action.RELEASE && !claim.lapsed))
        .map(claim -> claim.terms.name())
        .toList();
  }

  private long leaseMillis() {
    return LEASES * mandate.leaseNanos() / NANOS_PER_MILLI;
  }

  private static Token token(Claim held) {
    return Objects.requireNonNull(held.token);
  }

  private static Deadline end(Claim held) {
    return Objects.requireNonNull(held.end);
  }

  long untilNextNanos(Now now) {
    return alarm.untilNanos(now);
  }
}
