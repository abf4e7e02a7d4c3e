package dev.starling.swarm;

import java.util.concurrent.CompletionStage;

/** A subscription that begins with the present entries, see {@link SharedMap#watch}. */
public interface Watch extends Subscription {
  /**
   * Completes when the listener has had the entries that this node had at the start of the watch,
   * each without throwing. They include own writes that were waiting for the disk. Fails with a
   * {@link SwarmException} if the watch or the node is closed before. If a listener that throws
   * holds it up, that exception and a timeout name the key.
   *
   * <p>A leaf that has just started has the entries of the others only after {@link
   * Swarm#awaitData}. Otherwise they follow as changes.
   */
  CompletionStage<Void> loaded();
}
