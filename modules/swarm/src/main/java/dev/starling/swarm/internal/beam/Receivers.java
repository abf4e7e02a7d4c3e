package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Right;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.Value;
import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.erldist.internal.Throttle;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.ProcessHandler;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TermMemory;
import dev.starling.erldist.term.Terms;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.events.Subscriptions;
import dev.starling.swarm.internal.security.Permissions;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the messages of other processes to the handlers of the program. A handler is like an
 * Erlang process: all its subscriptions share one {@link Inbox}. Thread-safe.
 */
public final class Receivers {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.messages");

  /** Estimated size of a waiting message without its content. */
  private static final int ENTRY_BYTES = 128;

  /** A handler that spends so long on one message may be waiting for a monitor. */
  private static final long STALL_SECONDS = 5;

  final Subscriptions subscriptions = new Subscriptions();

  private final Executor executor;
  private final ScheduledExecutorService timer;
  private final Permissions permissions;
  private final MemoryBudget common;
  private final LongAdder dropped = new LongAdder();
  private final Throttle warnings = new Throttle(1, Duration.ofSeconds(10), System::nanoTime);
  private final Throttle signals = new Throttle(10, Duration.ofSeconds(10), System::nanoTime);
  private final LogLimiter failures = new LogLimiter(LOG, System::nanoTime);
  private final IdentityHashMap<Object, Shared> inboxes = new IdentityHashMap<>();

  /** An inbox, and the number of open receivers that use it. */
  private record Shared(Inbox inbox, int users) {}

  /**
   * @param executor runs the handlers
   * @param permissions which nodes may send messages
   * @param maxWaitingBytes maximum memory of the messages that wait for one handler
   */
  public Receivers(
      Executor executor,
      ScheduledExecutorService timer,
      Permissions permissions,
      long maxWaitingBytes) {
    this.executor = executor;
    this.timer = timer;
    this.permissions = permissions;
    this.common = new MemoryBudget(maxWaitingBytes);
  }

  /** Returns how many messages were lost because handlers were too slow. */
  public long dropped() {
    return dropped.sum();
  }

  Permissions permissions() {
    return permissions;
  }

  /** Returns how often a handler threw. */
  public long failed() {
    return failures.failureCount();
  }

  /**
   * Returns the behavior of a process that passes its messages to a handler.
   *
   * @param name the registered name, group or topic, for the log
   * @param missed is called in place of lost messages
   */
  synchronized Receiver open(
      String name, Consumer<? super Value> handler, Consumer<? super EventsMissed> missed) {
    Shared old = inboxes.get(handler);
    Inbox inbox = old == null ? new Inbox(executor, common) : old.inbox;
    inboxes.put(handler, new Shared(inbox, old == null ? 1 : old.users + 1));
    return new Receiver(name, inbox, handler, missed);
  }

  private synchronized void release(Object handler) {
    inboxes.computeIfPresent(
        handler, (key, old) -> old.users == 1 ? null : new Shared(old.inbox, old.users - 1));
  }

  /** Completes when all handlers have finished the messages that a node has sent so far. */
  synchronized CompletionStage<Void> afterMessagesOf(String node) {
    List<CompletableFuture<?>> turns = new ArrayList<>();
    for (Shared shared : inboxes.values()) {
      CompletableFuture<Void> turn = new CompletableFuture<>();
      if (shared.inbox.addAfter(node, () -> turn.complete(null))) {
        turns.add(turn);
        completeIfStalled(shared.inbox, turn);
      }
    }
    return CompletableFuture.allOf(turns.toArray(new CompletableFuture<?>[0]));
  }

  private void completeIfStalled(Inbox inbox, CompletableFuture<Void> turn) {
    long before = inbox.progress();
    Runnable check =
        () -> {
          if (inbox.progress() == before) {
            turn.complete(null);
          } else if (!turn.isDone()) {
            completeIfStalled(inbox, turn);
          }
        };
    var unused = timer.schedule(check, STALL_SECONDS, TimeUnit.SECONDS);
  }

  /** Logs an exit signal that a process of the program has got, unless it is the normal one. */
  void logSignal(String name, Pid from, Term reason, String effect) {
    if (!reason.equals(Atom.of("normal")) && signals.take()) {
      LOG.log(
          Level.WARNING,
          "{0} got the exit signal {1} from a process on {2}, and {3}",
          name,
          Terms.toErlang(reason, 200),
          from.node().name(),
          effect);
    }
  }

  /** Logs the end of a process of the program, if another one has killed it. */
  static void logIfKilled(String name, Term reason) {
    if (reason.equals(Atom.of("killed"))) {
      LOG.log(Level.WARNING, "another process has killed {0}; it gets no more messages", name);
    }
  }

  /** Runs code of the program, and logs its exception. */
  void guard(Runnable call) {
    try {
      call.run();
    } catch (Throwable t) {
      failures.logFailure("a handler threw an exception", t);
    }
  }

  LogLimiter failures() {
    return failures;
  }

  /** One subscription of a handler. Once it is closed, its waiting messages are discarded. */
  final class Receiver implements ProcessHandler, Subscription {
    private final String name;
    private final Inbox inbox;
    private final Consumer<? super Value> handler;
    private final Consumer<? super EventsMissed> missed;
    private volatile boolean closed;

    /** The losses since the last accepted message, unless they have been reported. */
    private @Nullable Gap gap;

    private Receiver(
        String name,
        Inbox inbox,
        Consumer<? super Value> handler,
        Consumer<? super EventsMissed> missed) {
      this.name = name;
      this.inbox = inbox;
      this.handler = handler;
      this.missed = missed;
    }

    @Override
    public void messageFrom(String from, LocalProcess self, Term message) {
      if (permissions.refusal(from, Right.SEND) == null) {
        accept(from, message);
      }
    }

    @Override
    public void message(LocalProcess self, Term message) {
      accept(self.pid().node().name(), message);
    }

    /** Traps exits, because no supervisor would start the handler again. */
    @Override
    public void exitSignal(LocalProcess self, Pid from, Term reason) {
      logSignal("the handler of " + name, from, reason, "goes on");
    }

    @Override
    public void terminated(LocalProcess self, Term reason) {
      logIfKilled("the handler of " + name, reason);
    }

    private void accept(String from, Term message) {
      var unused = offer(from, message, () -> handler.accept(ValueCodec.fromMessage(message)));
    }

    /** Runs a task after the waiting messages, even if there is no room. */
    void afterwards(Runnable task) {
      inbox.add(() -> run(task));
    }

    /** Queues the call that handles a message. Returns false if the message is lost. */
    synchronized boolean offer(String from, Term message, Runnable call) {
      if (inbox.offer(from, ENTRY_BYTES + TermMemory.bytes(message), () -> run(call))) {
        gap = null;
        return true;
      }
      dropped.increment();
      openGap().count++;
      if (warnings.take()) {
        LOG.log(Level.WARNING, "the handler of {0} is too slow and loses messages", name);
      }
      return false;
    }

    /** Reports that an unknown number of messages may have been lost on their way. */
    synchronized void handleLoss() {
      var unused = openGap();
    }

    private Gap openGap() {
      if (gap != null) {
        return gap;
      }
      Gap next = new Gap();
      gap = next;
      afterwards(() -> missed.accept(end(next)));
      return next;
    }

    private synchronized EventsMissed end(Gap reported) {
      if (gap == reported) {
        gap = null;
      }
      return new EventsMissed(reported.atMillis, reported.count);
    }

    private void run(Runnable call) {
      if (!closed) {
        guard(call);
      }
    }

    @Override
    public void close() {
      synchronized (Receivers.this) {
        if (!closed) {
          closed = true;
          release(handler);
        }
      }
    }
  }

  /** Adjacent lost messages. */
  private static final class Gap {
    final long atMillis = System.currentTimeMillis();
    long count;
  }
}
