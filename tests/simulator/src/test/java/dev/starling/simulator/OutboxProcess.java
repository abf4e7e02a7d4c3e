package dev.starling.simulator;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Commander;
import dev.starling.core.api.Link;
import dev.starling.core.api.LinkTraffic;
import dev.starling.core.api.MessageCounts;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.port.Now;
import dev.starling.core.topology.TopologySnapshot;
import dev.starling.swarm.Outbox;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.loop.Backlog;
import dev.starling.swarm.internal.loop.CallMemory;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.PendingCalls;
import dev.starling.swarm.internal.loop.SharedIndex;
import dev.starling.swarm.internal.messaging.StoredMessages;
import dev.starling.swarm.internal.outbox.OutboxView;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.EventQueue;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The outbox of a simulated process, with a handler that takes time and can be interrupted. */
final class OutboxProcess implements Observer, CoreAccess {
  final Outbox outbox;
  private final SimulatedProcess process;
  private final LongSupplier handlerNanos;
  private final Consumer<SwarmEvent.MessageReceived> handler;
  private long busyUntilNanos;

  OutboxProcess(
      SimulatedProcess process,
      LongSupplier handlerNanos,
      Consumer<SwarmEvent.MessageReceived> handler) {
    this.process = process;
    this.handlerNanos = handlerNanos;
    this.handler = handler;
    StoredMessages handlers =
        new StoredMessages(
            () -> process.now().nanos(),
            (message, verdict) ->
                input((core, now) -> core.outbox().handleVerdict(message.number(), verdict)),
            this::handleLater,
            undeleted -> {});
    this.outbox =
        new OutboxView(
            this,
            process.world().disks().startOutbox(process, handlers),
            new PendingCalls(() -> new SwarmException("ended"), Runnable::run),
            name -> true,
            process.core().outbox()::whyBlocked);
  }

  private void handleLater(StoredMessages.Delivery delivery) {
    EventQueue events = process.world().eventQueue();
    long startNanos = Math.max(busyUntilNanos, events.nowNanos()) + 1;
    long endNanos = startNanos + handlerNanos.getAsLong();
    busyUntilNanos = endNanos;
    events.at(
        startNanos,
        () -> {
          if (!process.isDead() && delivery.begin()) {
            handler.accept(delivery.message());
            events.at(endNanos, delivery::handled);
          }
        });
  }

  @Override
  public boolean input(BiConsumer<SwarmCore, Now> input) {
    process.input(CoreInput.of(CoreInput.Kind.WRITE, process.node()), input);
    return !process.isDead();
  }

  @Override
  public Backlog backlog() {
    return Backlog.unlimited();
  }

  @Override
  public CallMemory callMemory() {
    throw new UnsupportedOperationException("an outbox makes no atomic calls");
  }

  @Override
  public boolean isLeaf() {
    return process.config().leaf();
  }

  @Override
  public void afterInput(Runnable action) {
    action.run();
  }

  @Override
  public TopologySnapshot topology() {
    return process.core().topology().snapshot(process.now());
  }

  @Override
  public SharedIndex shared() {
    return new SharedIndex();
  }

  @Override
  public List<Link> links() {
    return process.core().comms().links();
  }

  @Override
  public List<LinkTraffic> traffic() {
    return process.core().links().traffic(process.now());
  }

  @Override
  public Map<Priority, MessageCounts> messageCounts() {
    return process.core().comms().counts();
  }

  @Override
  public void after(Duration delay, Runnable task) {
    throw new UnsupportedOperationException("an outbox sets no timer");
  }

  @Override
  public @Nullable Commander leader() {
    return null;
  }

  @Override
  public @Nullable String quorumRefusal() {
    return null;
  }

  @Override
  public @Nullable String lockRefusal() {
    return null;
  }

  @Override
  public boolean followsStore() {
    return false;
  }
}
