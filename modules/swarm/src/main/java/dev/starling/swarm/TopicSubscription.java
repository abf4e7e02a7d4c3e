package dev.starling.swarm;

import java.util.concurrent.CompletionStage;

/** A subscription to a {@link Topic}. Closing it discards the messages that wait for it. */
public interface TopicSubscription extends Subscription {
  /**
   * Completes when the members know this subscription. It receives what they publish from then on.
   * Members that have not confirmed it after 5 s are logged, and not waited for. Fails with a
   * {@link SwarmException} if the swarm is closed first. Fails with a {@link TopicException}, which
   * ends the subscription, if this node lacks the right to send.
   */
  CompletionStage<Void> announced();
}
