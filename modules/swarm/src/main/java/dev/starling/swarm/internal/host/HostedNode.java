package dev.starling.swarm.internal.host;

import dev.starling.core.api.Commander;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SwarmEvent;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the HTTP server, the Spring starter and the adapters ask of a node beyond its API.
 * Implemented by a real node. Thread-safe.
 */
public interface HostedNode {
  /** The module of the functions that HTTP interfaces call by themselves, to show other nodes. */
  String SERVER_MODULE = "starling_server";

  /** Its function that returns the load of a process. */
  String PROCESS_INFO = "process_info";

  /** Returns a real node itself, and a {@link PlainHost} for any other swarm. */
  static HostedNode of(Swarm swarm) {
    return swarm instanceof HostedNode node ? node : new PlainHost(swarm);
  }

  /** Returns the node that grants locks and orders calls. It may not be the commander yet. */
  static Optional<Commander> leaderOf(Swarm swarm) {
    return swarm.topology() instanceof JobBoard board
        ? board.leader()
        : swarm.topology().commander();
  }

  /** Returns whether the node has threads of its own, and runs in real time. */
  boolean isReal();

  /** Returns the jobs of the program. */
  JobBoard jobs();

  /** Returns the store, with what backups and restores need of it. */
  RestoredStore store();

  /** Returns the outbox, with what lists need of it. */
  OutboxListing outboxListing();

  /** Returns the source of an inbox for clients. */
  ClientInbox.Source inboxes();

  /** Returns why this node refuses locks until another quorum is chosen; otherwise null. */
  @Nullable String quorumRefusal();

  /** See {@link JobBoard#isQuorumChosen}. */
  boolean isQuorumChosen();

  /** Returns the problems that a leaf has reported to this node; none for any other node. */
  List<Problem> problemsOf(String node);

  /** Returns how many problems of a leaf did not fit into {@link #problemsOf}. */
  int moreProblemsOf(String node);

  /** Shows why a file is unusable as a problem, or ends that problem if {@code failure} is null. */
  void showFailure(WatchedFile file, @Nullable String failure);

  /** Returns how far the timestamps of new writes are ahead of the wall clock; 0 if unknown. */
  long stampLeadMillis();

  /** Returns the commit of this node, or of a member that has greeted it; otherwise null. */
  @Nullable String commitOf(String node);

  /** Same as {@link #commitOf}, without a search among the members. */
  @Nullable String commitOfMember(NodeHealth member);

  /** Returns whether the rights of this node let it call functions of others. */
  boolean mayCall();

  /** Returns whether this node has been ready, and now lacks at most a majority or a commander. */
  boolean keepsServing();

  /** Adds a listener for good. It also gets the events of members that the start has met. */
  void subscribeFromStart(Consumer<SwarmEvent> listener);

  /**
   * Lets stored messages wait while the program registers its handlers, or ends that. They wait for
   * at most 30 s after the last call.
   */
  void setStarting(boolean starting);

  /**
   * The start has reached the program's own work, which may wait for stored messages.
   *
   * @param handlerAdded runs for each handler that is registered while they still wait
   */
  void beginRunners(Runnable handlerAdded);

  /** The program begins to stop, so it gets no further stored messages. */
  void beginStop();

  /**
   * The node is closed right after its {@link #drain}, which may thus ask a lock holder to finish
   * that blocks a handler.
   */
  void expectLeaving();

  /**
   * Takes no further messages for subscriptions of topics, and waits for the messages in their
   * queues.
   */
  void finish(List<Subscription> subscriptions);

  /**
   * Withdraws the tags, and waits for the accepted work as {@code close} does. A host calls it
   * before it ends a part that takes messages.
   *
   * @param keptTopics selects the topics whose subscribers stay even if they are behind
   */
  void drain(Predicate<String> keptTopics);

  /**
   * Withdraws the tags, ends the present tasks and handlers of the program, and waits for them as
   * {@code close} does. The node goes on serving calls, and the jobs of the {@link JobBoard} stay.
   *
   * @param keptTopics selects by name the topics whose subscribers stay
   */
  void endCallbacks(Predicate<String> keptTopics);

  /** Returns the name of the map that is the register of leaves; null if this node keeps none. */
  @Nullable String registerMap();

  /** Returns whether a line {@code refuse} in the rights of this node matches a name. */
  boolean suspends(String node);

  /** Returns whether this node is a restricted leaf. */
  boolean isRestricted();

  /** Returns whether the rights of this node restrict any leaf. */
  boolean restrictsAny();
}
