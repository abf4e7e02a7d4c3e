package dev.starling.swarm.internal.beam;

import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.Value;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessGroups;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.PubSub;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.beam.Receivers.Receiver;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link PubSub} as the adapter {@code Phoenix.PubSub.PG2} does: one process of each
 * node is a member of a process group, and passes messages on to the subscribers of its node.
 */
final class PhoenixPubSub implements PubSub, ProcessHandler {
  /** The scope of the groups, and the module that passes messages on. */
  private static final String MODULE = "Elixir.Phoenix.PubSub";

  private static final Atom FORWARD = Atom.of("forward_to_local");

  /** A node with a pool spreads its messages over as many groups. */
  private static final int MAX_POOL_SIZE = 32;

  private final ErlNode node;
  private final ProcessGroups groups;
  private final String group;
  private final Receivers receivers;
  private final Runnable connectToAll;
  private final Map<String, List<Receiver>> topics = new ConcurrentHashMap<>();

  /**
   * Null until the first subscription. It then stays a member, as on Elixir nodes, so that later
   * subscriptions need no message to other nodes.
   */
  private @Nullable LocalProcess process;

  /**
   * @param name the name of the module in Elixir, with the prefix {@code Elixir.}
   * @param connectToAll connects to all nodes that might broadcast
   */
  PhoenixPubSub(
      ErlNode node, String name, Receivers receivers, EventHub events, Runnable connectToAll) {
    this.node = node;
    this.groups = node.groups(MODULE);
    this.group = name + ".Adapter";
    this.receivers = receivers;
    this.connectToAll = connectToAll;
    BroadcastGaps.watch(
        node,
        events,
        receivers.permissions(),
        () -> topics.values().forEach(all -> all.forEach(Receiver::handleLoss)));
  }

  @Override
  public Subscription subscribe(String topic, Consumer<? super Value> handler) {
    return subscribe(topic, handler, missed -> {});
  }

  @Override
  public Subscription subscribe(
      String topic, Consumer<? super Value> handler, Consumer<? super EventsMissed> missed) {
    start();
    Receiver receiver = receivers.open(topic, handler, missed);
    topics.compute(
        topic,
        (key, old) -> {
          List<Receiver> subscribers = old == null ? new CopyOnWriteArrayList<>() : old;
          subscribers.add(receiver);
          return subscribers;
        });
    groups.awaitMembers();
    return receivers.subscriptions.add(() -> unsubscribe(topic, receiver));
  }

  private synchronized void start() {
    if (process == null || !process.isAlive()) {
      connectToAll.run();
      process = node.spawn(this);
      listen(group, process);
      for (int i = 2; i <= MAX_POOL_SIZE; i++) {
        listen(group + "_" + i, process);
      }
    }
  }

  /** Broadcasts go to the members of a group, direct ones to the process with its name. */
  private void listen(String group, LocalProcess process) {
    process.register(group);
    groups.join(Atom.of(group), process);
  }

  private void unsubscribe(String topic, Receiver receiver) {
    receiver.close();
    topics.computeIfPresent(
        topic,
        (key, subscribers) -> {
          subscribers.remove(receiver);
          return subscribers.isEmpty() ? null : subscribers;
        });
  }

  @Override
  public void messageFrom(String from, LocalProcess self, Term message) {
    if (message instanceof TupleTerm tuple
        && tuple.arity() == 4
        && tuple.get(0).equals(FORWARD)
        && tuple.get(1) instanceof BinaryTerm topic
        && topic.text() != null) {
      topics
          .getOrDefault(topic.utf8(), List.of())
          .forEach(to -> to.messageFrom(from, self, tuple.get(2)));
    }
  }

  @Override
  public void exitSignal(LocalProcess self, Pid from, Term reason) {
    receivers.logSignal(group, from, reason, "goes on");
  }

  @Override
  public void terminated(LocalProcess self, Term reason) {
    Receivers.logIfKilled(group, reason);
  }

  /** Not used, since {@link #messageFrom} handles all messages. */
  @Override
  public void message(LocalProcess self, Term message) {}

  @Override
  public void broadcast(String topic, Value message) {
    send(topic, ValueCodec.toMessage(message));
  }

  @Override
  public void broadcast(String topic, String event, Value.Dictionary payload) {
    send(topic, ChannelEvents.of(topic, event, ValueCodec.toMessage(payload)));
  }

  private void send(String topic, Term message) {
    Term event = ChannelEvents.asEvent(message);
    Atom dispatcher = event != null ? ChannelEvents.DISPATCHER : Atom.of(MODULE);
    Term sent = event != null ? event : message;
    groups.awaitMembers();
    groups.send(Atom.of(group), TupleTerm.of(FORWARD, BinaryTerm.utf8(topic), sent, dispatcher));
  }
}
