package dev.starling.swarm.internal.beam;

import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.Subscription;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends events to processes of other nodes that have subscribed, in order. Forgets a process when
 * it ends or its node disconnects. Used on the event loop.
 *
 * <p>A subscriber whose node reads slowly blocks only a thread of its own, until its queue is full
 * and it misses events.
 */
public final class Subscribers implements ProcessHandler {
  static final int MAX = 1_000;

  private final LocalProcess sender;
  private final Map<Key, Subscriber> byKey = new HashMap<>();
  private final Map<Reference, Key> byMonitor = new HashMap<>();

  private record Key(Object topic, Pid pid) {}

  private record Subscriber(Reference monitor, Subscription subscription) {}

  /** Creates an empty set of subscribers, and the process that sends events to them. */
  public Subscribers(ErlNode node) {
    this.sender = node.spawn(this).permanent();
  }

  /**
   * Subscribes a process. Has no effect if it has already subscribed to this topic.
   *
   * @param source subscribes a listener to events
   * @param format returns the message for an event, or null to ignore it
   * @return what {@code source} has returned for this process and topic
   * @throws IllegalStateException if there are too many subscribers
   */
  public <E> Subscription add(
      Object topic,
      Pid pid,
      Function<Consumer<E>, Subscription> source,
      Function<E, @Nullable Term> format) {
    Key key = new Key(topic, pid);
    Subscriber known = byKey.get(key);
    if (known != null) {
      return known.subscription;
    }
    if (byKey.size() >= MAX) {
      throw new IllegalStateException("this node has " + MAX + " subscribers, the maximum");
    }
    Subscription subscription =
        source.apply(event -> {
          Term message = format.apply(event);
          if (message != null) {
            sender.send(pid, message);
          }
        });
    Reference monitor = sender.monitor(pid);
    byKey.put(key, new Subscriber(monitor, subscription));
    byMonitor.put(monitor, key);
    return subscription;
  }

  /** Ends a subscription, if there is one. */
  public void remove(Object topic, Pid pid) {
    Subscriber subscriber = byKey.remove(new Key(topic, pid));
    if (subscriber != null) {
      byMonitor.remove(subscriber.monitor);
      sender.demonitor(subscriber.monitor);
      subscriber.subscription.close();
    }
  }

  boolean has(Object topic, Pid pid) {
    return byKey.containsKey(new Key(topic, pid));
  }

  int count() {
    return byKey.size();
  }

  @Override
  public void message(LocalProcess self, Term message) {}

  @Override
  public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
    Key key = byMonitor.get(monitor);
    if (key != null) {
      remove(key.topic, key.pid);
    }
  }
}
