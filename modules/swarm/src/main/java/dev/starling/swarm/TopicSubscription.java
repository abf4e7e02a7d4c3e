package dev.starling.swarm;

import java.util.concurrent.CompletionStage;

/** A subscription to a {@link Topic}. Closing it discards the messages that wait for it. */
public interface TopicSubscription extends Subscription {
  /**
   * Completes when all members that are alive know this subscription. It receives what they publish
   * from then on. Fails with a {@link SwarmException} if the swarm is closed first.
   */
  CompletionStage<Void> announced();
}
