package dev.starling.testkit;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.outbox.Handlers;
import dev.starling.core.port.Now;
import dev.starling.erldist.connection.NodeName;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.host.TagHold;
import dev.starling.swarm.internal.label.Labels;
import dev.starling.swarm.internal.leader.CommanderTasks;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.lock.ShardGroups;
import dev.starling.swarm.internal.loop.CallMemory;
import dev.starling.swarm.internal.loop.PendingCalls;
import dev.starling.swarm.internal.loop.SharedIndex;
import dev.starling.swarm.internal.messaging.InboxClient;
import dev.starling.swarm.internal.messaging.InboxProblems;
import dev.starling.swarm.internal.messaging.MessageInbox;
import dev.starling.swarm.internal.outbox.OutboxView;
import dev.starling.swarm.internal.state.Deciding;
import dev.starling.swarm.internal.topic.TopicHub;
import dev.starling.swarm.internal.topic.Topics;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** The listeners of each simulated process. */
final class EventHubs {

  private final Map<Long, Listeners> all = new HashMap<>();

  /** The tags with which each node starts. */
  final Map<String, Map<String, String>> startTags = new HashMap<>();

  /** The listeners of one process, and the events that are not delivered yet. */
  private static final class Listeners implements Observer {
    final EventHub events = new EventHub(Runnable::run, Long.MAX_VALUE);

    final MessageInbox inbox;

    final Queue<Runnable> due = new ArrayDeque<>();
    final VirtualWaits waits;
    final VirtualCalls calls;
    final SharedIndex shared = new SharedIndex();

    /** A fixed heap, so that a history is the same in each JVM. */
    final CallMemory callMemory = new CallMemory(1 << 30);

    final PendingCalls writes;
    final SplittableRandom ids;
    final CommanderTasks tasks;
    private final Set<TaskThread> taskThreads = new LinkedHashSet<>();
    final Locks locks;
    final ShardGroups shards;
    final Labels labels;
    final Topics topics;
    final OutboxView outbox;
    private final SimulatedProcess process;
    private final Runnable forget;

    /** Whether the start of a real node would still be waiting for the shared data. */
    private boolean starts;

    Listeners(SimulatedProcess process, EventHubs hubs, Runnable forget) {
      this.process = process;
      ProcessAccess access = new ProcessAccess(process, hubs, shared);
      MessageInbox.Host host =
          new MessageInbox.Host(
              process.node(),
              access::after,
              new InboxProblems(access::input),
              process.redeliversOnFailure(),
              InboxClient.inMemory());
      this.inbox =
          new MessageInbox(
              Runnable::run,
              Long.MAX_VALUE,
              new MessageOutcomes(),
              process.config().comms().criticalDeadline(),
              () -> process.now().nanos(),
              host);
      this.waits = new VirtualWaits(process);
      this.calls = new VirtualCalls(process, hubs, waits);
      this.writes =
          new PendingCalls(() -> new SwarmException(process.node() + " has ended"), waits);
      this.ids = new SplittableRandom(process.creation());
      this.tasks =
          new CommanderTasks(
              () -> process.core().topology().snapshot(process.now()),
              () -> now().nanos(),
              access::input,
              // Not at once, because the caller holds a lock that the task may need.
              task -> due.add(() -> TaskThread.begin(task, process, taskThreads)),
              Runnable::run,
              this::updateTasks);
      this.forget = forget;
      this.starts = !process.config().leaf();
      inbox.setEarly(starts);
      this.labels =
          new Labels(
              access,
              process.core().labels(),
              hubs.startTagsOf(process),
              starts ? new TagHold(() -> 0) : null,
              process.now());
      this.topics =
          new Topics(
              access,
              new TopicHub(process.core().topics(), labels, Integer.MAX_VALUE),
              due::add,
              writes,
              this::advanceUntilDone);
      this.locks =
          new Locks(process.config().node(), access, this::now, writes, this::advanceUntilDone);
      this.shards = new ShardGroups(locks, tasks, line -> {});
      Handlers handlers =
          inbox.takeStored(() -> process.now().elapsedNanos(), due::add, this::concluded);
      this.outbox =
          new OutboxView(
              access,
              process.world().disks().startOutbox(process, handlers),
              writes,
              name -> NodeName.isValid(name) || NodeName.isValid(name + "@host"),
              process.core().outbox()::whyBlocked);
    }

    private void concluded(SwarmEvent.MessageReceived message, StoredMessage.Verdict verdict) {
      if (verdict == StoredMessage.Verdict.HANDLED) {
        due.add(() -> events.emit(message));
      }
      process.input(
          CoreInput.of(CoreInput.Kind.HANDLED, process.node()),
          (core, now) -> core.outbox().handleVerdict(message.number(), verdict));
    }

    private Now now() {
      TaskThread.countClockReading();
      return process.now();
    }

    /** The core ends each request about a lock or topic by its deadline. */
    private boolean advanceUntilDone(CompletableFuture<?> future) {
      if (Thread.currentThread() instanceof TaskThread task) {
        task.sleepUntil(future::isDone);
      }
      World world = process.world();
      while (!future.isDone()
          && !process.isPaused()
          && !process.isHandling()
          && !world.eventQueue().isRunning()) {
        world.advance(Duration.ofMillis(1));
      }
      return future.isDone();
    }

    private void updateTasks() {
      due.add(tasks::update);
    }

    @Override
    public void eventEmitted(SwarmEvent event) {
      shared.apply(event);
      if (event instanceof SwarmEvent.CommanderChanged) {
        updateTasks();
      }
      due.add(() -> events.emit(event));
    }

    @Override
    public boolean keeps(SwarmEvent.MessageReceived message) {
      if (message.priority() != Priority.CRITICAL) {
        return false;
      }
      messageHandled(message);
      return true;
    }

    @Override
    public void messageHandled(SwarmEvent.MessageReceived message) {
      due.add(() -> inbox.add(message));
    }

    /** Reports to the core what the handlers have made of critical messages. */
    private final class MessageOutcomes implements MessageInbox.Outcomes {
      @Override
      public void handled(List<Long> numbers) {
        report(numbers, CommsManager::handleHandled);
      }

      @Override
      public void failed(List<Long> numbers) {
        report(numbers, CommsManager::handleFailed);
      }

      @Override
      public void expired(List<Long> numbers) {
        report(numbers, CommsManager::handleUnhandled);
      }

      private void report(List<Long> numbers, BiConsumer<CommsManager, List<Long>> outcome) {
        process.input(
            CoreInput.of(CoreInput.Kind.HANDLED, process.node()),
            (core, now) -> outcome.accept(core.comms(), numbers));
      }
    }

    /**
     * Runs the listeners only after an input, since they may cause inputs themselves and the core
     * handles one at a time.
     */
    @Override
    public void afterInput() {
      waits.handleInput();
      shared.afterInput(process.core(), process.now());
      calls.checkConnections();
      if (starts && process.core().lifecycle().knowsSwarm()) {
        starts = false;
        inbox.setEarly(false);
        labels.endHold();
      }
      if (process.core().lifecycle().isLeaving()) {
        inbox.beginStop();
      }
      if (tasks.isTimed()) {
        updateTasks(); // Nothing else marks the end of a pause, or that a task is stuck.
      }
      while (!due.isEmpty()) {
        Deciding.outside(due.remove()); // Time may pass within the function of an update.
      }
    }

    @Override
    public void died() {
      forget.run();
      List.copyOf(taskThreads).forEach(TaskThread::end);
      calls.end();
      writes.end();
      locks.end();
      events.watches.closeAll();
      shared.close();
    }
  }

  private Map<String, String> startTagsOf(SimulatedProcess process) {
    Map<String, String> tags = startTags.getOrDefault(process.node(), Map.of());
    for (Map.Entry<String, String> tag : process.configuredTags().entrySet()) {
      if (!tags.containsKey(tag.getKey())) {
        tags = LabelKind.TAG.adding(tags, tag.getKey(), tag.getValue());
      }
    }
    return tags;
  }

  EventHub of(SimulatedProcess process) {
    return listeners(process).events;
  }

  MessageInbox inboxOf(SimulatedProcess process) {
    return listeners(process).inbox;
  }

  OutboxView outboxOf(SimulatedProcess process) {
    return listeners(process).outbox;
  }

  SharedIndex sharedOf(SimulatedProcess process) {
    return listeners(process).shared;
  }

  CallMemory callMemoryOf(SimulatedProcess process) {
    return listeners(process).callMemory;
  }

  PendingCalls writesOf(SimulatedProcess process) {
    return listeners(process).writes;
  }

  /** Returns a number that depends only on the seed and the calls. */
  long randomId(SimulatedProcess process) {
    Listeners listeners = all.get(process.creation());
    return listeners == null ? 0 : listeners.ids.nextLong();
  }

  CommanderTasks tasksOf(SimulatedProcess process) {
    return listeners(process).tasks;
  }

  Topics topicsOf(SimulatedProcess process) {
    return listeners(process).topics;
  }

  Labels labelsOf(SimulatedProcess process) {
    return listeners(process).labels;
  }

  Locks locksOf(SimulatedProcess process) {
    return listeners(process).locks;
  }

  ShardGroups shardsOf(SimulatedProcess process) {
    return listeners(process).shards;
  }

  VirtualCalls callsOf(SimulatedProcess process) {
    return listeners(process).calls;
  }

  void afterInput(SimulatedProcess process, Runnable action) {
    Listeners listeners = all.get(process.creation());
    if (listeners != null) {
      listeners.due.add(action);
    }
  }

  private Listeners listeners(SimulatedProcess process) {
    return Objects.requireNonNull(all.get(process.creation()));
  }

  Observer observe(SimulatedProcess process) {
    Listeners listeners = new Listeners(process, this, () -> all.remove(process.creation()));
    listeners.shared.load(process.core().overlay());
    all.put(process.creation(), listeners);
    return listeners;
  }
}
