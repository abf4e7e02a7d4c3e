package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.Link;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.LinkTraffic;
import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Right;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueMemory;
import dev.starling.core.comms.CommsManager;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Dispatch;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.loop.Backlog;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.Lifetime;
import dev.starling.swarm.internal.loop.PendingCalls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Implements {@link Comms}: passes messages to the core, and reads its latest snapshot. */
@SuppressWarnings("deprecation") // ValueMemory is deprecated only for applications.
public final class CommsView implements Comms {
  private final CoreAccess loop;
  private final String self;
  private final MessageInbox inbox;
  private final PendingCalls calls;

  /**
   * Creates a view of the core that {@code loop} runs.
   *
   * @param calls tracks messages until their outcome is known
   */
  public CommsView(CoreAccess loop, String self, MessageInbox inbox, PendingCalls calls) {
    this.loop = loop;
    this.self = self;
    this.inbox = inbox;
    this.calls = calls;
  }

  @Override
  public Dispatch send(String node, Value message, Priority priority) {
    return send(node, message, priority, CommsManager.NO_LIFETIME);
  }

  @Override
  public Dispatch send(String node, Value message, Priority priority, Duration lifetime) {
    Lifetime.check(priority);
    return send(node, message, priority, Lifetime.toNanos(lifetime));
  }

  private Dispatch send(String node, Value message, Priority priority, long lifetimeNanos) {
    CompletableFuture<SendOutcome> outcome = calls.open();
    CompletableFuture<SendOutcome> completion = calls.open();
    if (completion.isDone()) {
      return new Dispatch(outcome, completion); // The node is closing.
    }
    Backlog backlog = loop.backlog();
    long bytes = ValueMemory.bytes(message);
    backlog.enter(bytes);
    boolean accepted =
        loop.input(
            (core, now) -> {
              backlog.leave(bytes);
              if (outcome.isDone()) {
                return;
              }
              if (!core.sessions().ownRights().contains(Right.SEND)) {
                SendOutcome refused = SendOutcome.rejected(SendOutcome.Reason.NOT_ALLOWED);
                outcome.complete(refused);
                completion.complete(refused);
                return;
              }
              try {
                SendOutcome first =
                    core.comms()
                        .send(
                            now,
                            node,
                            message,
                            priority,
                            lifetimeNanos,
                            last -> loop.afterInput(() -> completion.complete(last)));
                loop.afterInput(() -> outcome.complete(first));
              } catch (Throwable t) {
                outcome.completeExceptionally(t);
                completion.completeExceptionally(t);
              }
            });
    if (!accepted) {
      backlog.leave(bytes);
      calls.fail(outcome);
      calls.fail(completion);
    }
    return new Dispatch(outcome, completion);
  }

  @Override
  public LinkQuality quality(String node) {
    if (node.equals(self)) {
      return LinkQuality.EXCELLENT;
    }
    return links().stream()
        .filter(link -> link.node().equals(node))
        .map(Link::quality)
        .findFirst()
        .orElse(LinkQuality.DISCONNECTED);
  }

  @Override
  public List<Link> links() {
    return loop.links();
  }

  @Override
  public List<LinkTraffic> traffic() {
    return loop.traffic();
  }

  @Override
  public MessageCounts counts(Priority priority) {
    return loop.messageCounts().getOrDefault(priority, MessageCounts.NONE);
  }

  @Override
  public Subscription onMessage(Consumer<? super MessageReceived> handler) {
    return inbox.subscribe(handler);
  }
}
