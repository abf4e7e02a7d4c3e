package dev.starling.swarm.internal.host;

import dev.starling.core.api.Commander;
import dev.starling.swarm.CommanderTask;
import dev.starling.swarm.Subscription;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implemented by the topology of a node. Thread-safe. */
public interface JobBoard {
  /** Announces whether this node may still add jobs. While it may, no deputy begins in its term. */
  void setStarting(boolean starting);

  /**
   * Says whether the program has stopped running its jobs. While it has, this node is last in the
   * order of candidates, also behind nodes that join later.
   */
  void setPaused(boolean paused);

  /** Ends all tasks of the commander, of singletons and of shards, and starts no more. */
  void endTasks();

  /** Returns why this node refuses locks until another quorum is chosen; otherwise null. */
  @Nullable String quorumRefusal();

  /** Returns the node that grants locks and orders calls. It may not be the commander yet. */
  Optional<Commander> leader();

  /** Returns false if the swarm has no voters, and the program has not chosen that. */
  boolean isQuorumChosen();

  /** Announces a job, and runs its task while this node commands. */
  Subscription whileCommander(String job, CommanderTask task);

  /** Adds a listener for the present view and each change. It runs on the event loop. */
  void watchJobs(Consumer<JobView> listener);

  /** Reports why a job runs nowhere; null ends the problem. */
  void reportLacked(String job, @Nullable String text);

  /** Reports that a job has not returned after its term; null ends the problem. */
  void reportStuck(String job, @Nullable String text);
}
