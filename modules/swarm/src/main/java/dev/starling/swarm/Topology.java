package dev.starling.swarm;

import dev.starling.core.api.Commander;
import dev.starling.core.api.QuorumState;
import dev.starling.core.api.Role;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.TopologyNode;
import dev.starling.core.api.Voters;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The elected commander and the role of each node. Reads return the latest local snapshot and never
 * block.
 *
 * <pre>{@code
 * swarm.topology().commander().ifPresent(commander ->
 *     swarm.comms().send(commander.node(), Value.of("ready"), Priority.CRITICAL));
 * }</pre>
 *
 * <p>Work for one node only:
 *
 * <pre>{@code
 * swarm.topology().whileCommander(term -> {
 *   while (term.isCurrent()) {
 *     System.out.println("only the commander prints this, token " + term.token());
 *     term.sleep(Duration.ofSeconds(1));
 *   }
 * });
 * }</pre>
 *
 * <p>Start at least three nodes with {@code quorum(Quorum.majorityOf(3))}. Without a quorum, each
 * side of a network partition has a commander.
 */
public interface Topology {
  /**
   * Returns the role of this node: {@code COMMANDER}, {@code WINGMATE}, {@code OBSERVER} or {@code
   * RELAY}.
   */
  Role role();

  /**
   * Returns the current commander as seen by this node, or empty if there is none. Its {@linkplain
   * Commander#token fencing token} is higher than that of any earlier commander, so that a resource
   * can reject requests of a commander that was replaced. With a quorum of 1, each partition has
   * its own commander. After a crash, locks and atomic calls work again some seconds before there
   * is a commander.
   */
  Optional<Commander> commander();

  /** Returns all nodes that are not down, including this one, ordered by name. */
  List<TopologyNode> nodes();

  /** Returns the number of nodes that are not down, including this one. */
  int nodeCount();

  /** Returns how many voters a commander needs and how many are available. */
  QuorumState quorum();

  /** Returns who votes, and why nobody commands. */
  Voters voters();

  /**
   * Changes the number of voters of a swarm with {@link dev.starling.core.api.Quorum#majorityOf}.
   * The commander then fills or removes seats. The number lasts until it is set again, or until all
   * nodes have been restarted with another setting.
   *
   * @return completes when this node knows the new number; fails with an {@link
   *     IllegalArgumentException} unless it is 1 to 64, and with an {@link IllegalStateException}
   *     if the swarm has no voters or no commander
   */
  CompletionStage<Void> setVoters(int voters);

  /**
   * Recovers from the loss of a majority: makes this node the only voter, so that it commands and
   * gives seats to the others. <b>Call it on one node, and only if the missing voters have
   * ended.</b> If they are merely cut off, both sides have a commander until they meet again.
   *
   * <p>A reset loses what only the missing voters have: confirmed writes can vanish, removed keys
   * can return, and their locks can be granted again.
   *
   * @return completes when this node has reset the voters; fails with an {@link
   *     IllegalStateException} if it knows a commander, or can reach a majority
   */
  CompletionStage<Void> resetVoters();

  /**
   * Assigns a role to a node until that node restarts. {@code AUTO} removes the assignment. {@code
   * COMMANDER} makes the node the preferred commander, in place of any other; it takes over once
   * the other nodes have received the assignment. {@code WINGMATE} puts the node last, and makes it
   * give up the command.
   *
   * @return completes when this node has applied the assignment. With {@code COMMANDER}, it
   *     completes when that node commands; at once while no quorum can be reached; and after two
   *     leases or 10 s at the latest, also if another node still commands. Fails with an {@link
   *     IllegalArgumentException} if {@code node} is not a known Starling node, and with an {@link
   *     IllegalStateException} that gives the reason if the assignment could not have its effect
   */
  CompletionStage<Void> promote(String node, Role role);

  /** Same as {@link #promote} for this node. */
  CompletionStage<Void> requestRole(Role role);

  /**
   * Runs {@code task} on the commander only: starts it when this node becomes commander, and ends
   * it when the node is no longer commander. {@code docs/guides/leadership.md} explains what is
   * guaranteed with and without a quorum.
   *
   * <ul>
   *   <li>The task runs on a thread of its own, which is interrupted when the term ends. The
   *       resources given to {@link CommanderTerm#closeAtEnd} are closed at the same time.
   *   <li>In this process, the task does not start again before it has returned. If it has not
   *       returned 10 s after the end of its term, it is stuck, and the log shows where.
   *   <li>If the task throws an exception while this node commands, the exception is logged, and
   *       the task starts again after 1 s. The pause doubles with each failure, up to 60 s.
   *   <li>If the task is stuck or has failed five times, this node reports a problem, and passes
   *       the command on if another node can take it.
   *   <li>If the task returns, it starts again with the next term.
   *   <li>If the commander does not have the task, it runs nowhere, and this node reports a
   *       problem. Use {@link Swarm#singleton} in a swarm of different programs.
   * </ul>
   *
   * @return ends the task when closed, without waiting for it. {@link Swarm#close} ends it, too,
   *     and waits for up to half of {@link SwarmBuilder#leaveTimeout} before it lets another node
   *     take over
   * @throws IllegalStateException if this node has not chosen a {@linkplain SwarmBuilder#quorum
   *     quorum}, and knows that the swarm has neither voters nor a lease store
   */
  Subscription whileCommander(CommanderTask task);

  /**
   * Calls {@code listener} with the present commander, and then with each new one. The value is
   * empty while there is none. A slow listener misses intermediate values, never the latest one.
   */
  Subscription watchCommander(Consumer<? super Optional<Commander>> listener);

  /**
   * Calls {@code listener} whenever the commander or a role changes. A listener that is too slow
   * loses events and receives one {@link SwarmEvent.EventsMissed} in their place.
   */
  Subscription subscribe(Consumer<? super SwarmEvent> listener);
}
