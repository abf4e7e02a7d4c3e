package dev.starling.swarm;

import dev.starling.core.api.SendOutcome;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The result of {@link Topic#publish}.
 *
 * <p>It does not list nodes that have ended. A message that is delivered may not have been handled
 * yet.
 *
 * @param outcomes the outcome for each node that subscribed; empty if none did. {@link
 *     SendOutcome#QUEUED} if it was not final at the timeout, or the node is silent. Only a
 *     critical message is ever {@link SendOutcome#DELIVERED}, which means that it has entered the
 *     queue of every subscriber on that node. Others are at best {@link SendOutcome#SENT}
 * @param absent the subscribing nodes that were down because they had fallen silent. They have no
 *     outcome, since the receipt does not wait for them. A critical message still reaches them if
 *     the same process returns within {@link SwarmBuilder#criticalDeadline}; others do not
 */
public record Receipt(SortedMap<String, SendOutcome> outcomes, SortedSet<String> absent) {
  /** Copies both. */
  public Receipt {
    outcomes = Collections.unmodifiableSortedMap(new TreeMap<>(outcomes));
    absent =
        absent.isEmpty()
            ? Collections.emptySortedSet()
            : Collections.unmodifiableSortedSet(new TreeSet<>(absent));
  }

  /** Returns the nodes that have confirmed a critical message. */
  public SortedSet<String> delivered() {
    SortedSet<String> nodes = new TreeSet<>(outcomes.keySet());
    nodes.removeIf(node -> !SendOutcome.DELIVERED.equals(outcomes.get(node)));
    return nodes;
  }

  /**
   * Returns the nodes that may lack the message, each with the reason. That is {@code EXPIRED} if
   * the outcome was not final at the timeout.
   */
  public SortedMap<String, SendOutcome.Reason> failed() {
    SortedMap<String, SendOutcome.Reason> failed = new TreeMap<>();
    outcomes.forEach((node, outcome) -> {
      SendOutcome.Reason reason =
          outcome.equals(SendOutcome.QUEUED) ? SendOutcome.Reason.EXPIRED : outcome.reason();
      if (reason != null) {
        failed.put(node, reason);
      }
    });
    return failed;
  }
}
