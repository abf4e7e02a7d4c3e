package dev.starling.core.lock.client;

import dev.starling.core.api.Commander;
import dev.starling.core.lock.table.LockTable;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockMessage.Answer;
import dev.starling.core.message.LockMessage.Renew;
import dev.starling.core.message.LockMessage.Renewed;
import dev.starling.core.message.LockMessage.Result;
import dev.starling.core.message.LockMessage.Subject;
import dev.starling.core.message.LongList;
import dev.starling.core.message.Stamps;
import dev.starling.core.port.Now;
import dev.starling.core.quorum.CommanderLink;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rounds in which this node renews its claims of one subject. Each names only its difference to
 * the last one. A round counts as a request of each of its claims, and its answer as one to each.
 */
final class Rounds {
  /**
   * What a round has brought for one claim.
   *
   * @param number that of the claim's request
   * @param renewal an answer without an entry; null if the claim was not renewed
   * @param mustAsk whether it has to send a request of its own now
   */
  record Outcome(long claim, long number, @Nullable Answer renewal, boolean mustAsk) {}

  /** A round, and for each of its claims the number that this request has for it. */
  private record Sent(Renew request, Map<Long, Long> numbers) {}

  private final Subject subject;
  private final CommanderLink link;
  private final LongSupplier ids;

  /** The claims that the last answer has refused. */
  private final Set<Long> refused = new HashSet<>();

  /** The rounds without an answer, oldest first. */
  private final List<Sent> pending = new ArrayList<>();

  /** The last round; null if the commander may not know it. */
  private @Nullable Sent last;

  private long sentNanos;

  Rounds(Subject subject, CommanderLink link, LongSupplier ids) {
    this.subject = subject;
    this.link = link;
    this.ids = ids;
  }

  /** The commander may lack the last round. */
  void forget() {
    last = null;
  }

  boolean hasRefused(long claim) {
    return refused.contains(claim);
  }

  /**
   * Returns whether a round may begin.
   *
   * @param pauseNanos the least time after a round that is answered
   * @param patienceNanos the same after one that is not
   */
  boolean mayBegin(Now now, Commander commander, long pauseNanos, long patienceNanos) {
    return link.reaches(commander)
        && (last == null
            || now.nanos() - sentNanos >= (pending.isEmpty() ? pauseNanos : patienceNanos));
  }

  /**
   * Sends a round.
   *
   * @param next for each claim that takes part, the number that this request has for it
   */
  void begin(Now now, Commander commander, long leaseMillis, Map<Long, Long> next) {
    Sent before = pending.isEmpty() ? last : null;
    long since = before == null ? 0 : before.request().round();
    Set<Long> known = before == null ? Set.of() : before.numbers().keySet();
    // It is random, so that an answer to an earlier process of this node does not fit, and not 0.
    long round = ids.getAsLong() | 1;
    Renew request =
        new Renew(
            commander.token().term(),
            subject,
            round,
            since,
            LockTable.withoutMargin(leaseMillis),
            minus(next.keySet(), known),
            minus(known, next.keySet()));
    if (pending.size() > ClaimRequests.MAX_REPEATED) {
      pending.remove(0);
    }
    last = new Sent(request, next);
    pending.add(last);
    sentNanos = now.nanos();
    link.send(now, commander, request);
  }

  private static LongList minus(Set<Long> claims, Set<Long> others) {
    return LongList.copyOf(claims.stream().filter(claim -> !others.contains(claim)).toList());
  }

  /** Divides an answer among the claims. Returns nothing if a later round has been answered. */
  List<Outcome> handleAnswer(Renewed answer) {
    for (int i = 0; i < pending.size(); i++) {
      Sent round = pending.get(i);
      if (round.request().round() == answer.round()) {
        pending.subList(0, i + 1).clear();
        return divide(answer, round.request().validMillis(), round.numbers());
      }
    }
    return List.of();
  }

  private List<Outcome> divide(Renewed answer, long validMillis, Map<Long, Long> numbers) {
    Stamps stamps = answer.stamps();
    if (stamps == null && pending.isEmpty()) {
      forget();
    }
    refused.clear();
    answer.refused().forEach(refused::add);
    Set<Long> changed = new HashSet<>();
    answer.changed().forEach(changed::add);
    List<Outcome> outcomes = new ArrayList<>();
    numbers.forEach((claim, number) -> {
      Answer renewal =
          stamps == null || refused.contains(claim)
              ? null
              : new Answer(
                  claim, number, Result.DONE, validMillis, LockChanges.NONE, null, stamps, false);
      outcomes.add(new Outcome(claim, number, renewal, renewal == null || changed.contains(claim)));
    });
    refused.forEach(numbers::remove);
    return outcomes;
  }
}
