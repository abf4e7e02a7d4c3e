package dev.starling.swarm;

import dev.starling.core.api.BeamAddress;
import dev.starling.core.api.BeamPid;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.Value;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Calls processes of BEAM nodes, and offers processes to them, as an Elixir or Erlang program does.
 * {@code docs/guides/beam-from-java.md} has the other side of the examples.
 *
 * <pre>{@code
 * swarm.beam()
 *     .call("app@10.0.0.7", "Elixir.Shop.Stock", Value.atom("count"), Duration.ofSeconds(5))
 *     .thenAccept(count -> System.out.println(count.as(int.class)));
 * swarm.beam().join("orders", order -> System.out.println("new order: " + order.as(Object.class)));
 * }</pre>
 *
 * <p>Methods that take a node connect to it first if necessary. Their stages fail with a {@link
 * SwarmException} if that is not possible. Names are atoms on the BEAM node, which never frees
 * them: do not build them from user input. An Elixir module has the prefix {@code Elixir.}.
 *
 * <p>Each handler receives its messages in order, one at a time, on {@link
 * SwarmBuilder#listenerExecutor}, also if it has several subscriptions. A handler that is too slow
 * loses the messages for which there is no memory ({@code docs/reference/limits.md}). After a
 * subscription is closed, its name is free and its waiting messages are discarded.
 *
 * <p>Calls and messages can contain any term. Read a pid as a {@link BeamPid}. A reference, port or
 * function is an opaque value, which can be compared and sent back.
 */
public interface Beam {
  /**
   * Calls a server by its registered name, like {@code GenServer.call}. Also fails if there is no
   * such process, it ends, or it does not answer within {@code timeout}.
   */
  CompletionStage<Value> call(String node, String server, Value request, Duration timeout);

  /** Sends a request without an answer to a server, like {@code GenServer.cast}. */
  CompletionStage<Void> cast(String node, String server, Value request);

  /**
   * Sends a message to the process with a registered name, like {@code send({name, node},
   * message)}. Completes when the message was passed to the connection.
   */
  CompletionStage<Void> send(String node, String process, Value message);

  /**
   * Calls {@code ended} once with the reason when a process ends, like {@code Process.monitor}. The
   * reason is {@code :noproc} if there is no such process, and {@code :noconnection} if its node is
   * not connected or is lost.
   *
   * <p>The call comes after all handlers have finished the messages that this node received from
   * {@code node} before. It stops waiting for a handler that spends 5 to 10 s on one message.
   */
  Subscription monitor(String node, String process, Consumer<? super Value> ended);

  /**
   * Registers a process on this node. BEAM nodes send to it with {@code send({name, node},
   * message)}.
   *
   * @throws IllegalArgumentException if the name is taken
   */
  Subscription register(String name, Consumer<? super Value> handler);

  /**
   * Same as {@link #register(String, Consumer)}; calls {@code missed} in place of lost messages.
   */
  Subscription register(
      String name, Consumer<? super Value> handler, Consumer<? super EventsMissed> missed);

  /**
   * Joins a process group of {@code pg}. The handler receives each message that any node sends to
   * the members. Like a registered handler, it stays when a linked process crashes; that is logged.
   */
  Subscription join(String group, Consumer<? super Value> handler);

  /** Same as {@link #join(String, Consumer)}; calls {@code missed} in place of lost messages. */
  Subscription join(
      String group, Consumer<? super Value> handler, Consumer<? super EventsMissed> missed);

  /**
   * Returns the node of each member of a process group, in no particular order. Like all methods
   * for groups and topics, it first waits until a newly connected node has reported its members:
   * for one round trip, and at most 5 s.
   */
  List<String> members(String group);

  /** Sends a message to each member of a process group. Returns the number of members. */
  int broadcast(String group, Value message);

  /**
   * Returns the topics of {@code Phoenix.PubSub} with a name, such as {@code Elixir.Shop.PubSub}.
   */
  PubSub pubSub(String name);

  /**
   * Calls a server by its pid, or by a {@code :global} or {@code :via} name. Requests and messages
   * to one address keep their order. Also fails if no process has the name.
   *
   * @param timeout for the look-up of a name, and again for the answer
   */
  CompletionStage<Value> call(BeamAddress server, Value request, Duration timeout);

  /** Same as {@link #send(BeamAddress, Value)}, like {@code GenServer.cast}. */
  CompletionStage<Void> cast(BeamAddress server, Value request);

  /** Sends a message to a pid or a name. Fails if a look-up finds nothing in five seconds. */
  CompletionStage<Void> send(BeamAddress process, Value message);

  /** Returns the pid that has a name, like {@code GenServer.whereis}. Waits up to five seconds. */
  CompletionStage<Optional<BeamPid>> whereis(BeamAddress process);

  /** Same as {@link #monitor(String, String, Consumer)}, for a pid. */
  Subscription monitor(BeamPid process, Consumer<? super Value> ended);

  /**
   * Starts a server on this node. BEAM nodes call it with {@code GenServer.call({name, node},
   * request)}.
   *
   * @throws IllegalArgumentException if the name is taken
   */
  BeamServer.Running serve(String name, BeamServer server);

  /**
   * Returns a {@code Phoenix.Presence} as an Elixir node sees it.
   *
   * @param module such as {@code ShopWeb.Presence}
   * @param pubSub its option {@code pubsub_server}, such as {@code Shop.PubSub}
   */
  Presence presence(String node, String module, String pubSub);
}
