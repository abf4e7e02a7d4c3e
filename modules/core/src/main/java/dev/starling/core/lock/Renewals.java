package dev.starling.core.lock;

import dev.starling.core.api.Commander;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Renew;
import dev.starling.core.message.LockMessage.Renewed;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.core.message.LongList;
import dev.starling.core.message.Stamps;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Renews the locks that this node holds in common rounds. When one is due, all take part, and so
 * they are due together from then on.
 *
 * <p>A round counts as a request of each of its claims, and its answer as an answer to each. It
 * ends no lease: a claim that the commander refuses asks on its own.
 */
final class Renewals {
  /**
   * Only an answer of its own moves the end of a lease towards a distant maximum. It asks for one
   * after so small a part of the time that it has left.
   */
  private static final int PARTS_OF_REST = 8;

  /** A claim in a round, with the number of that request in its {@link Exchange}. */
  private record Part(Claim claim, long number) {}

  private final CommanderLink link;
  private final Collection<Claim> claims;
  private final LongSupplier ids;

  /** The claims that the last answer has refused. */
  private final Set<Long> refused = new HashSet<>();

  /** The last round; null if the commander may not know it. */
  private @Nullable Renew last;

  private Map<Long, Part> parts = new LinkedHashMap<>();
  private long sentNanos;
  private boolean answered;

  /** Follows a live view of all claims of the node. */
  Renewals(CommanderLink link, Collection<Claim> claims, LongSupplier ids) {
    this.link = link;
    this.claims = claims;
    this.ids = ids;
  }

  /** The commander may lack the last round. */
  void forget() {
    last = null;
  }

  /** Renews a claim that is due. Returns false if it must send a request of its own. */
  boolean renew(Now now, Commander commander, Claim due, long leaseMillis) {
    if (!takesPart(now, due) || !link.renewsTogether(commander)) {
      return false;
    }
    // A new round makes the answer to the last one worthless, and takes time for each lock.
    long pauseNanos = link.mandate.leaseNanos() / (answered ? 4 : 1);
    if (last == null || now.nanos() - sentNanos >= pauseNanos) {
      begin(now, commander, LockTable.withoutMargin(leaseMillis));
      return parts.containsKey(due.id);
    }
    return false;
  }

  private boolean takesPart(Now now, Claim claim) {
    return claim.is(Claim.Phase.HELD)
        && !claim.hasRunOut(now)
        && !refused.contains(claim.id)
        && (claim.terms().maxMillis() == 0 || !needsOwnAnswer(now, claim));
  }

  private static boolean needsOwnAnswer(Now now, Claim claim) {
    return claim.exchange.awaitsOwnAnswer()
        || claim.exchange.sinceOwnNanos(now) >= claim.end().leftNanos(now) / PARTS_OF_REST;
  }

  private void begin(Now now, Commander commander, long validMillis) {
    long term = commander.token().term();
    long since = last != null && answered ? last.round() : 0;
    Map<Long, Part> rest = since == 0 ? new HashMap<>() : parts;
    List<Long> added = new ArrayList<>();
    parts = new LinkedHashMap<>();
    for (Claim claim : claims) {
      if (takesPart(now, claim) && parts.size() < Renew.MAX_CLAIMS) {
        parts.put(claim.id, new Part(claim, claim.exchange.nextInRound(now, term)));
        claim.exchange.sendAt(now.nanos() + link.mandate.leaseNanos());
        if (rest.remove(claim.id) == null) {
          added.add(claim.id);
        }
      }
    }
    // It is random, so that an answer to an earlier process of this node does not fit, and not 0.
    long round = ids.getAsLong() | 1;
    last =
        new Renew(
            term,
            round,
            since,
            validMillis,
            LongList.copyOf(added),
            LongList.copyOf(rest.keySet()));
    sentNanos = now.nanos();
    answered = false;
    link.send(now, commander, last);
  }

  /**
   * Divides an answer among the claims of its round. Those that it does not renew become due.
   *
   * @param renewed gets an answer without an entry for each lease that goes on. It must send
   *     nothing, because a new round would outdate the answers of the other claims
   * @return the claims that have waited for this answer
   */
  List<Claim> handleAnswer(Now now, Renewed answer, BiConsumer<Claim, Answer> renewed) {
    if (last == null || answered || answer.round() != last.round()) {
      return List.of();
    }
    answered = true;
    long validMillis = last.validMillis();
    Stamps stamps = answer.stamps();
    if (stamps == null) {
      forget();
    }
    List<Claim> waiting =
        parts.values().stream()
            .filter(part -> part.number() == part.claim().exchange.number())
            .map(Part::claim)
            .toList();
    refused.clear();
    answer.refused().forEach(refused::add);
    refused.forEach(parts::remove);
    for (Claim claim : waiting) {
      claim.exchange.resetUnanswered();
      if (stamps == null || refused.contains(claim.id)) {
        claim.exchange.sendAt(now.nanos());
      } else {
        renewed.accept(
            claim,
            new Answer(
                    claim.id, claim.exchange.number(), Result.DONE, validMillis, LockChanges.NONE)
                .with(stamps, false));
      }
    }
    return waiting;
  }
}
