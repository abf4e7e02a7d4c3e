package dev.starling.core.lock.client;

import dev.starling.core.api.Commander;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Renew;
import dev.starling.core.message.LockMessage.Renewed;
import dev.starling.core.message.LockMessage.Subject;
import dev.starling.core.port.Now;
import dev.starling.core.quorum.CommanderLink;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Renews the locks that this node holds in common {@link Rounds}, and likewise the places of its
 * waiters. When one is due, all take part, and so they are due together from then on.
 *
 * <p>A round begins and ends no lease: a claim that the commander refuses asks on its own.
 */
final class Renewals {
  /**
   * Only an answer of its own moves the end of a lease towards a distant maximum. It asks for one
   * after so small a part of the time that it has left.
   */
  private static final int PARTS_OF_REST = 8;

  private final CommanderLink link;
  private final Map<Long, Claim> claims;
  private final Rounds locks;
  private final Rounds places;

  /** Follows a live view of all claims of the node. */
  Renewals(CommanderLink link, Map<Long, Claim> claims, LongSupplier ids) {
    this.link = link;
    this.claims = claims;
    this.locks = new Rounds(Subject.LOCKS, link, ids);
    this.places = new Rounds(Subject.PLACES, link, ids);
  }

  /** The commander may lack the last rounds, and the places. */
  void forget() {
    locks.forget();
    places.forget();
    claims.values().forEach(claim -> claim.setSettled(false));
  }

  /** Renews a claim that is due. Returns false if it must send a request of its own. */
  boolean renew(Now now, Commander commander, Claim due, long leaseMillis) {
    Rounds rounds = due.isSettled() ? places : locks;
    Predicate<Claim> takesPart =
        due.isSettled() ? Claim::isSettled : claim -> isRenewable(now, claim);
    long leaseNanos = link.mandate.leaseNanos();
    if (!takesPart.test(due) || !rounds.mayBegin(now, commander, leaseNanos / 4, leaseNanos)) {
      return false;
    }
    Map<Long, Long> numbers = new LinkedHashMap<>();
    for (Claim claim : claims.values()) {
      if (takesPart.test(claim) && numbers.size() < Renew.MAX_CLAIMS) {
        numbers.put(
            claim.id, claim.requests.nextInRound(now, commander.token().term(), claim.action()));
        claim.requests.sendAt(now.nanos() + leaseNanos);
        claim.setSettled(false);
      }
    }
    rounds.begin(now, commander, leaseMillis, numbers);
    return numbers.containsKey(due.id);
  }

  private boolean isRenewable(Now now, Claim claim) {
    return claim.is(Claim.Phase.HELD)
        && !claim.hasRunOut(now)
        && !locks.hasRefused(claim.id)
        && (claim.terms().maxMillis() == 0 || !needsOwnAnswer(now, claim));
  }

  private static boolean needsOwnAnswer(Now now, Claim claim) {
    return claim.requests.awaitsOwnAnswer()
        || claim.requests.sinceOwnNanos(now) >= claim.end().leftNanos(now) / PARTS_OF_REST;
  }

  /**
   * Divides an answer among the claims of its round. Those that it does not renew become due.
   *
   * @param renewed gets an answer without an entry for each lease that goes on. It must send
   *     nothing, because a new round would outdate the answers of the other claims
   * @return the claims that have waited for this answer
   */
  List<Claim> handleAnswer(Now now, Renewed answer, BiConsumer<Claim, Answer> renewed) {
    List<Claim> waiting = new ArrayList<>();
    for (Rounds.Outcome outcome : locks.handleAnswer(answer)) {
      Claim claim = accept(now, outcome, waiting);
      Answer renewal = outcome.renewal();
      if (claim != null && renewal != null) {
        renewed.accept(claim, renewal);
      }
    }
    for (Rounds.Outcome outcome : places.handleAnswer(answer)) {
      Claim claim = accept(now, outcome, waiting);
      if (claim != null && claim.is(Claim.Phase.ASKING) && !outcome.mustAsk()) {
        claim.setSettled(true);
        claim.requests.sendAt(now.nanos() + link.mandate.leaseNanos() / 2);
      }
    }
    return waiting;
  }

  /**
   * Returns the claim and adds it to the list, unless it has ended or the answer no longer counts.
   */
  private @Nullable Claim accept(Now now, Rounds.Outcome outcome, List<Claim> waiting) {
    Claim claim = claims.get(outcome.claim());
    if (claim == null || !claim.requests.accept(now, outcome.number(), link.mandate.leaseNanos())) {
      return null;
    }
    waiting.add(claim);
    if (outcome.mustAsk()) {
      claim.requests.sendAt(now.nanos());
    }
    return claim;
  }
}
