package dev.starling.core.lifecycle;

import dev.starling.core.comms.CommsManager;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Plural;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.core.topic.TopicManager;
import dev.starling.core.topology.Unfinished;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The critical messages that a leaving node would take with it. The handover waits for them only
 * while confirmations keep coming, because a receiver without a handler never sends one.
 *
 * <p>A publisher does not choose its subscribers, so one that does not answer is no failure of the
 * handover. Neither is a BEAM node that does not listen. What they miss is reported as a problem.
 */
public final class LastMessages {

  private enum Phase {
    SERVING,
    WAITING,
    GIVEN_UP
  }

  /** What waits, without a copy for each receiver: it is needed after each input. */
  private final class Summary {
    long total;
    String firstReceiver = "";
    boolean mayBeConfirmed;
    boolean isOwed;

    void add(String node, int count) {
      firstReceiver = total == 0 || node.compareTo(firstReceiver) < 0 ? node : firstReceiver;
      total += count;
      mayBeConfirmed = mayBeConfirmed || (comms.hasPathTo(node) && !comms.lacksListener(node));
    }

    void addOwed(String node, int count) {
      add(node, count);
      isOwed = isOwed || !comms.lacksListener(node);
    }
  }

  private final CommsManager comms;
  private final TopicManager topics;
  private Phase phase = Phase.SERVING;
  private long fewest = Long.MAX_VALUE;
  private long patienceNanos;
  private long endNanos;

  public LastMessages(CommsManager comms, TopicManager topics) {
    this.comms = comms;
    this.topics = topics;
  }

  /** Sets how long the next confirmation may take. */
  void setPatience(Duration patience) {
    patienceNanos = patience.toNanos();
  }

  void beginWaiting(Now now) {
    phase = Phase.WAITING;
    fewest = Long.MAX_VALUE;
    update(now);
  }

  void update(Now now) {
    if (phase != Phase.WAITING) {
      return;
    }
    long count = summarize().total;
    if (count < fewest) {
      fewest = count;
      endNanos = now.nanos() + patienceNanos;
    } else if (untilNextNanos(now) <= 0) {
      phase = Phase.GIVEN_UP;
    }
  }

  long untilNextNanos(Now now) {
    return phase == Phase.WAITING ? endNanos - now.nanos() : Long.MAX_VALUE;
  }

  @Nullable Unfinished unfinished() {
    Summary waiting = summarize();
    boolean worthWaiting = phase == Phase.WAITING && waiting.mayBeConfirmed;
    if (!worthWaiting && !waiting.isOwed) {
      return null;
    }
    return new Unfinished(
        "%s of its critical messages, which receivers such as %s have not confirmed. They may be lost"
            .formatted(waiting.total, waiting.firstReceiver),
        worthWaiting);
  }

  /** Reports the losses that the result of the handover does not name. */
  void finish(Now now, Problems problems) {
    if (unfinished() == null) {
      String text =
          "this node stops, and %s for that one may be lost, because it is down or takes no messages";
      unconfirmed()
          .forEach((node, count) ->
              problems.report(
                  now.epochMillis(),
                  ProblemCause.CRITICAL_ABANDONED,
                  node,
                  text.formatted(Plural.of(count, "critical message"))));
    }
  }

  private Map<String, Integer> unconfirmed() {
    Map<String, Integer> counts = new TreeMap<>();
    comms.ledger().forEachUnconfirmed(counts::put);
    topics.forEachUnconfirmed((node, count) -> counts.merge(node, count, Integer::sum));
    return counts;
  }

  private Summary summarize() {
    Summary summary = new Summary();
    comms.ledger().forEachUnconfirmed(summary::addOwed);
    topics.forEachUnconfirmed(summary::add);
    return summary;
  }
}
