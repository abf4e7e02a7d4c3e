package dev.starling.swarm.internal.messaging;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Link;
import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.LinkTraffic;
import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.value.ValueMemory;
import dev.starling.swarm.Comms;
import dev.starling.swarm.Dispatch;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.host.ClientInbox;
import dev.starling.swarm.internal.host.WatchedSending;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.InputQueue;
import dev.starling.swarm.internal.loop.Lifetime;
import dev.starling.swarm.internal.loop.LostMessages;
import dev.starling.swarm.internal.loop.PendingCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implements {@link Comms}: passes messages to the core, and reads its latest snapshot. */
public final class CommsView implements Comms, ClientInbox.Source, WatchedSending {

  /** The heap of the messages of one input, which the event loop cannot interrupt. */
  private static final long BATCH_BYTES = 64 << 10;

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
    return send(node, message, priority, null, last -> {});
  }

  @Override
  public Dispatch send(String node, Value message, Priority priority, Duration lifetime) {
    return send(node, message, priority, Objects.requireNonNull(lifetime, "lifetime"), last -> {});
  }

  @Override
  public Dispatch send(
      String node,
      Value message,
      Priority priority,
      @Nullable Duration lifetime,
      Consumer<SendOutcome> watcher) {
    long lifetimeNanos = CommsManager.NO_LIFETIME;
    if (lifetime != null) {
      Lifetime.check(priority);
      lifetimeNanos = Lifetime.toNanos(lifetime);
    }
    CompletableFuture<SendOutcome> outcome = calls.open();
    CompletableFuture<SendOutcome> completion = calls.open();
    if (completion.isDone()) {
      return new Dispatch(outcome, completion); // The node is closing.
    }
    long bytes = ValueMemory.bytes(message);
    loop.backlog().enter(bytes);
    Call call = new Call(node, message, priority, lifetimeNanos, outcome, completion, watcher);
    if (!loop.input(new Batch(call, bytes))) {
      loop.backlog().leave(bytes);
      calls.fail(outcome);
      calls.fail(completion);
    }
    return new Dispatch(outcome, completion);
  }

  /** One call of {@code send}. */
  private record Call(
      String node,
      Value message,
      Priority priority,
      long lifetimeNanos,
      CompletableFuture<SendOutcome> outcome,
      CompletableFuture<SendOutcome> completion,
      Consumer<SendOutcome> watcher) {}

  /** Calls that waited behind each other for the event loop. They are one input of the core. */
  private final class Batch implements BiConsumer<SwarmCore, Now>, InputQueue.Mergeable {
    private final List<Call> all = new ArrayList<>(1);
    private long bytes;

    Batch(Call first, long bytes) {
      this.all.add(first);
      this.bytes = bytes;
    }

    @Override
    public boolean merge(Object other) {
      if (other instanceof Batch next && bytes + next.bytes <= BATCH_BYTES) {
        all.add(next.all.get(0));
        bytes += next.bytes;
        return true;
      }
      return false;
    }

    @Override
    public void accept(SwarmCore core, Now now) {
      loop.backlog().leave(all.size(), bytes);

      for (Call call : all) {
        if (!core.peers().maySendTo(call.node())) {
          SendOutcome refused = SendOutcome.rejected(SendOutcome.Reason.NOT_ALLOWED);
          call.outcome().complete(refused);
          complete(call, refused);
        } else if (!call.outcome().isDone()) {
          pass(core, now, call);
        }
      }
    }
  }

  private void pass(SwarmCore core, Now now, Call call) {
    CompletableFuture<SendOutcome> completion = call.completion();
    try {
      core.labels().handleSending(call.node());
      SendOutcome first =
          core.comms()
              .send(
                  now,
                  call.node(),
                  call.message(),
                  call.priority(),
                  call.lifetimeNanos(),
                  last -> loop.afterInput(() -> complete(call, last)));
      loop.afterInput(() -> call.outcome().complete(first));
    } catch (Throwable t) {
      call.outcome().completeExceptionally(t);
      completion.completeExceptionally(t);
    }
  }

  private void complete(Call call, SendOutcome last) {
    CompletableFuture<SendOutcome> outcome = call.outcome();
    CompletableFuture<SendOutcome> completion = call.completion();
    SendOutcome.Reason reason = last.reason();
    if (reason != null && LostMessages.isLoss(reason, call.lifetimeNanos())) {
      loop.shared()
          .faults()
          .messages()
          .add(
              call.node(),
              call.priority(),
              reason,
              () -> PendingCalls.isRead(completion) || shows(outcome, last));
    }
    call.watcher().accept(last);
    completion.complete(last);
  }

  /** A program that has only read "queued" does not know that the message has expired since. */
  private static boolean shows(CompletableFuture<SendOutcome> outcome, SendOutcome last) {
    return PendingCalls.isRead(outcome)
        && !outcome.isCompletedExceptionally()
        && last.equals(outcome.getNow(SendOutcome.QUEUED));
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

  @Override
  public Subscription confirmForSubscriber() {
    return inbox.confirmForSubscriber();
  }

  @Override
  public ClientInbox openInbox() {
    return inbox.hold(stalled -> loop.input((core, now) -> reportInbox(core, now, stalled)));
  }

  private static void reportInbox(SwarmCore core, Now now, boolean stalled) {
    if (stalled) {
      String text =
          "a critical message has waited in the inbox for "
              + HeldMessages.STALL.toSeconds()
              + " s; either the client is still working off a backlog, or no client reads"
              + " GET /api/v1/inbox and deletes what it has handled. If no program is to read the"
              + " messages, start the node with --inbox=false";
      core.problems().report(now.epochMillis(), ProblemCause.INBOX_STALLED, "inbox", text);
    } else {
      core.problems().solved(ProblemCause.INBOX_STALLED, "inbox");
    }
  }
}
