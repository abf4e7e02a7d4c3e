package dev.starling.swarm.internal.topic;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Codec;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Right;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.Bodies;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.port.Now;
import dev.starling.core.topic.Publication;
import dev.starling.core.topic.TopicManager;
import dev.starling.core.value.SharedKey;
import dev.starling.core.value.ValueMemory;
import dev.starling.swarm.Receipt;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.Topic;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicException;
import dev.starling.swarm.TopicException.Reason;
import dev.starling.swarm.TopicSubscription;
import dev.starling.swarm.internal.events.Unfinished;
import dev.starling.swarm.internal.host.StandingListener;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.InputQueue;
import dev.starling.swarm.internal.loop.Lifetime;
import dev.starling.swarm.internal.loop.LostMessages;
import dev.starling.swarm.internal.loop.PendingCalls;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Implements {@link Topic} for one group of users. */
public final class Topics {
  private final CoreAccess loop;
  private final TopicHub hub;
  private final Executor executor;
  private final PendingCalls calls;
  private final Consumer<CompletableFuture<?>> waiter;
  private final Set<SubscriberQueue<?>> queues = ConcurrentHashMap.newKeySet();

  /**
   * Creates the topics of the core that {@code loop} runs.
   *
   * @param executor runs the subscribers; never on the calling thread
   * @param waiter waits until a future is done, if the calling thread can: {@link #await}
   */
  public Topics(
      CoreAccess loop,
      TopicHub hub,
      Executor executor,
      PendingCalls calls,
      Consumer<CompletableFuture<?>> waiter) {
    this.loop = loop;
    this.hub = hub;
    this.executor = executor;
    this.calls = calls;
    this.waiter = waiter;
  }

  /** Waits in real time for an announcement. An interrupt ends the waiting, but not the call. */
  public static void await(CompletableFuture<?> announced) {
    try {
      announced.get(2 * TopicManager.ANNOUNCE_NANOS, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // The caller finds a failure in the future. A stalled node announces it later.
    }
  }

  /** See {@link dev.starling.swarm.Swarm#topic(String, Codec)}. */
  public <T> Topic<T> topic(String name, Codec<T> codec) {
    return topic(name, null, codec);
  }

  /** Returns a topic that publishes in the name of a BEAM node, or of this one for null. */
  public <T> Topic<T> topic(String name, @Nullable String speaker, Codec<T> codec) {
    SharedKey.checkName(name);
    return new Named<>(name, speaker, Objects.requireNonNull(codec), CommsManager.NO_LIFETIME);
  }

  /** See {@link dev.starling.swarm.Swarm#topics}. */
  public SortedMap<String, SortedSet<String>> list() {
    SortedMap<String, SortedSet<String>> topics = new TreeMap<>();
    for (LabelRecord record : hub.labels.snapshot().all()) {
      for (String topic : record.of(LabelKind.TOPIC).keySet()) {
        topics.computeIfAbsent(topic, none -> new TreeSet<>()).add(record.node());
      }
    }
    return topics;
  }

  private CompletionStage<Receipt> publish(
      String topic,
      @Nullable String speaker,
      Value value,
      Priority priority,
      long timeoutNanos,
      long lifetimeNanos) {
    long wireBytes;
    try {
      wireBytes = Bodies.checkedSize(value, TopicManager.LIMITS);
    } catch (OverlayException e) {
      boolean tooLarge = e.reason() == OverlayException.Reason.TOO_LARGE;
      throw new TopicException(
          tooLarge ? Reason.TOO_LARGE : Reason.BAD_VALUE, "topic " + topic + ": " + e.getMessage());
    }
    CompletableFuture<Receipt> receipt = calls.open();
    if (receipt.isDone()) {
      return receipt; // The node is closing.
    }
    long bytes = ValueMemory.bytes(value);
    // A value that waited here would be older than its lifetime says.
    long round =
        lifetimeNanos == CommsManager.NO_LIFETIME
            ? hub.pace(priority).enter(bytes, loop.backlog().mayWait())
            : Pace.NO_ROUND;
    loop.backlog().enter(bytes);
    Call call = new Call(value, bytes, wireBytes, receipt);
    Batch batch = new Batch(topic, speaker, priority, timeoutNanos, lifetimeNanos, round, call);
    if (!loop.input(batch)) {
      loop.backlog().leave(bytes);
      batch.left();
      calls.fail(receipt);
    }
    return receipt;
  }

  /** One call of {@code publish}. */
  private record Call(
      Value value, long bytes, long wireBytes, CompletableFuture<Receipt> receipt) {}

  /**
   * Calls that waited behind each other for the event loop. They travel together, and so have the
   * same outcomes. Nothing waits for a batch to fill.
   */
  private final class Batch implements BiConsumer<SwarmCore, Now>, InputQueue.Mergeable {
    private final String topic;
    private final @Nullable String speaker;
    private final Priority priority;
    private final long timeoutNanos;
    private final long lifetimeNanos;
    private final long round;
    private final List<Call> all = new ArrayList<>(1);
    private long bytes;
    private long maxBytes = -1;
    private List<String> absent = List.of();

    Batch(
        String topic,
        @Nullable String speaker,
        Priority priority,
        long timeoutNanos,
        long lifetimeNanos,
        long round,
        Call first) {
      this.topic = topic;
      this.speaker = speaker;
      this.priority = priority;
      this.timeoutNanos = timeoutNanos;
      this.lifetimeNanos = lifetimeNanos;
      this.round = round;
      this.all.add(first);
      this.bytes = first.bytes();
    }

    @Override
    public boolean merge(Object other) {
      if (other instanceof Batch next
          && next.topic.equals(topic)
          && Objects.equals(next.speaker, speaker)
          && next.priority == priority
          && next.timeoutNanos == timeoutNanos
          && next.lifetimeNanos == lifetimeNanos
          && next.round == round
          && bytes + next.bytes <= maxBytes()) {
        all.add(next.all.get(0));
        bytes += next.bytes;
        return true;
      }
      return false;
    }

    private long maxBytes() {
      if (maxBytes < 0) {
        maxBytes = hub.manager.batchBytes(topic, priority);
      }
      return maxBytes;
    }

    @Override
    public void accept(SwarmCore core, Now now) {
      loop.backlog().leave(all.size(), bytes);
      List<Value> values = new ArrayList<>(all.size());
      long wireBytes = 0;
      for (Call call : all) {
        values.add(call.value());
        wireBytes += call.wireBytes();
      }
      Grants grants = core.peers().ownGrants();
      if (grants == null
          ? core.peers().ownRights().contains(Right.SEND)
          : grants.mayPublish(topic)) {
        hub.published.add(values.size());
        Publication publication =
            new Publication(
                topic,
                values,
                priority,
                timeoutNanos,
                lifetimeNanos,
                this::left,
                this::done,
                this::failed);
        publication.setSpeaker(speaker);
        publication.setSizes(wireBytes, bytes);
        absent = publication.absent();
        core.labels().handlePublishing(topic);
        core.topics().publish(now, publication);
      } else {
        left();
        loop.afterInput(() -> all.forEach(call -> refuse(topic, "publish", call.receipt())));
      }
    }

    private void left() {
      hub.pace(priority).leave(round, all.size(), bytes);
    }

    private void failed(Throwable cause) {
      SwarmException failure =
          new SwarmException(
              "topic "
                  + topic
                  + ": an internal error ended the publishing; some subscribers may have the message",
              cause);
      loop.afterInput(() -> all.forEach(call -> call.receipt().completeExceptionally(failure)));
    }

    /** A subscriber that has left misses nothing, and one that is too slow is told itself. */
    private void noteLoss(String node, SendOutcome.@Nullable Reason reason) {
      if (reason == null
          || reason == SendOutcome.Reason.NOT_TAKEN
          || reason == SendOutcome.Reason.UNKNOWN_NODE
          || !LostMessages.isLoss(reason, lifetimeNanos)) {
        return;
      }
      // Publishers often await only the last receipt, and all of a batch are the same.
      CompletableFuture<Receipt> receipt = all.get(all.size() - 1).receipt();
      loop.shared()
          .faults()
          .messages()
          .add(
              node + " on the topic " + topic,
              priority,
              reason,
              () -> PendingCalls.isRead(receipt));
    }

    private void done(SortedMap<String, SendOutcome> outcomes) {
      for (Map.Entry<String, SendOutcome> each : outcomes.entrySet()) {
        SendOutcome outcome = each.getValue();
        if (outcome.reason() != null || outcome.kind() == SendOutcome.Kind.QUEUED) {
          hub.undelivered.add(all.size());
          noteLoss(each.getKey(), outcome.reason());
        }
      }
      Receipt receipt = new Receipt(outcomes, new TreeSet<>(absent));
      loop.afterInput(() -> all.forEach(call -> call.receipt().complete(receipt)));
    }
  }

  private void refuse(String topic, String action, CompletableFuture<?> call) {
    String why =
        hub.labels.ownGrants() != null
            ? Grants.lacking(action + ":" + topic)
            : "this node may not " + action + ", because it lacks the right \"send\"";
    TopicException refusal = new TopicException(Reason.NOT_ALLOWED, "topic " + topic + ": " + why);
    hub.refusals.logFailure("a topic has refused a request", refusal);
    call.completeExceptionally(refusal);
  }

  /** Takes no further messages for the present subscribers, except for the kept topics. */
  public void detachSubscribers(Predicate<String> kept) {
    queues.stream().filter(queue -> !kept.test(queue.topic)).forEach(hub::detach);
  }

  /** Takes no further messages for a subscription, and returns those that it has. */
  public Unfinished detach(Subscription subscription) {
    if (subscription instanceof Opened opened) {
      hub.detach(opened.queue());
      return opened.queue().unfinished();
    }
    return () -> false;
  }

  /**
   * Returns what detaches the subscribers that have not begun all their present messages by then.
   */
  public Runnable detachIfBehind(Predicate<String> kept) {
    Map<SubscriberQueue<?>, Unfinished> present = new HashMap<>();
    queues.forEach(queue -> present.put(queue, queue.backlog()));
    return () ->
        present.forEach((queue, work) -> {
          if (!kept.test(queue.topic) && work.remains()) {
            hub.detach(queue);
          }
        });
  }

  /** Returns the messages that subscribers have in their queues. */
  public Unfinished unfinished() {
    return Unfinished.anyOf(queues.stream().map(SubscriberQueue::unfinished).toList());
  }

  /** Returns the messages that subscribers are handling. */
  public Unfinished running() {
    return Unfinished.anyOf(queues.stream().map(SubscriberQueue::running).toList());
  }

  private Opened open(SubscriberQueue<?> queue, boolean awaitsGrant) {
    Grants grants = hub.labels.ownGrants();
    if (grants != null && !awaitsGrant && !grants.maySubscribe(queue.topic)) {
      Opened refused = new Opened(calls.open(), queue, queue::close);
      refuse(queue.topic, "subscribe", refused.announced());
      return refused;
    }
    hub.add(queue);
    queues.add(queue);
    Opened opened =
        new Opened(
            calls.open(),
            queue,
            () -> {
              queues.remove(queue);
              hub.remove(queue);
            });
    if (!loop.input((core, now) -> announce(core, now, queue.topic, opened))) {
      calls.fail(opened.announced());
    }
    return opened;
  }

  private void announce(SwarmCore core, Now now, String topic, Opened opened) {
    CompletableFuture<Void> announced = opened.announced();
    if (core.peers().ownGrants() == null && !core.peers().ownRights().contains(Right.SEND)) {
      loop.afterInput(() -> {
        opened.close();
        refuse(topic, "subscribe", announced);
      });
      return;
    }
    // The input of the labels themselves may come later, if another thread has changed one.
    hub.labels.announceNow(core, now);
    core.topics()
        .awaitKnown(
            now,
            topic,
            missing -> {
              warn(topic, missing);
              loop.afterInput(() -> announced.complete(null));
            });
  }

  private static void warn(String topic, Set<String> unconfirmed) {
    if (!unconfirmed.isEmpty()) {
      TopicHub.LOG.log(
          Level.WARNING,
          "{0} did not confirm the subscription to the topic {1}; until they learn of it, their"
              + " messages do not reach this node",
          unconfirmed,
          topic);
    }
  }

  private record Opened(CompletableFuture<Void> announced, SubscriberQueue<?> queue, Runnable end)
      implements TopicSubscription {
    @Override
    public void close() {
      end.run();
    }
  }

  private final class Named<T> implements Topic<T> {
    private final String name;
    private final @Nullable String speaker;
    private final Codec<T> codec;
    private final long lifetimeNanos;

    Named(String name, @Nullable String speaker, Codec<T> codec, long lifetimeNanos) {
      this.name = name;
      this.speaker = speaker;
      this.codec = codec;
      this.lifetimeNanos = lifetimeNanos;
    }

    @Override
    public Topic<T> withLifetime(Duration lifetime) {
      return new Named<>(name, speaker, codec, Lifetime.toNanos(lifetime));
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public CompletionStage<Receipt> publish(T value, Priority priority) {
      return send(value, priority, Publication.NO_TIMEOUT);
    }

    @Override
    public CompletionStage<Receipt> publish(T value, Priority priority, Duration timeout) {
      if (timeout.isNegative()) {
        throw new IllegalArgumentException("timeout: " + timeout + " is negative");
      }
      boolean endless = timeout.toDays() > 365;
      return send(value, priority, endless ? Publication.NO_TIMEOUT : timeout.toNanos());
    }

    private CompletionStage<Receipt> send(T value, Priority priority, long timeoutNanos) {
      Objects.requireNonNull(value, "a topic has no null values");
      Objects.requireNonNull(priority, "the priority is null");
      if (lifetimeNanos != CommsManager.NO_LIFETIME) {
        Lifetime.check(priority);
      }
      return Topics.this.publish(
          name, speaker, codec.encodeOver(null, value), priority, timeoutNanos, lifetimeNanos);
    }

    @Override
    public Subscription subscribe(
        Consumer<? super T> handler, Consumer<? super TopicEvent.Missed<T>> missed) {
      Objects.requireNonNull(handler, "the handler is null");
      Objects.requireNonNull(missed, "the handler for missed messages is null");
      Consumer<TopicEvent<T>> listener =
          event -> {
            if (event instanceof TopicEvent.Message<T> message) {
              handler.accept(message.value());
            } else if (event instanceof TopicEvent.Missed<T> gap) {
              missed.accept(gap);
            }
          };
      Opened subscription =
          open(new SubscriberQueue<>(name, codec, listener, executor, hub), false);
      waiter.accept(subscription.announced());
      try {
        subscription.announced().getNow(null);
        return subscription;
      } catch (CompletionException e) {
        subscription.close();
        throw e.getCause() instanceof RuntimeException cause ? cause : e;
      }
    }

    @Override
    public TopicSubscription listen(Consumer<? super TopicEvent<T>> listener) {
      return listen(listener, Runnable::run);
    }

    @Override
    public TopicSubscription listen(Consumer<? super TopicEvent<T>> listener, Executor own) {
      Objects.requireNonNull(listener, "the listener is null");
      Objects.requireNonNull(own, "the executor is null");
      // Not on the event loop, since the executor of a user may block or run the task itself.
      Executor handOver = task -> executor.execute(() -> submit(own, task));
      return open(
          new SubscriberQueue<>(name, codec, listener, handOver, hub),
          listener instanceof StandingListener<?>);
    }

    private void submit(Executor own, Runnable task) {
      try {
        own.execute(task);
      } catch (RuntimeException e) {
        hub.failures.logFailure(
            "an executor rejected a subscriber of " + name + "; it runs here", e);
        task.run();
      }
    }

    @Override
    public SortedSet<String> subscribers() {
      return new TreeSet<>(hub.labels.snapshot().holders(LabelKind.TOPIC, name).keySet());
    }
  }
}
