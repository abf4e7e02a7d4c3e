package dev.starling.testkit.world;

import dev.starling.core.CoreConfig;
import dev.starling.core.SwarmCore;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.lifecycle.Lifecycle;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.MessageTap;
import dev.starling.core.port.Now;
import dev.starling.core.port.Pace;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Transport;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.internal.wire.Compressors;
import dev.starling.swarm.internal.wire.MessageTrace;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated operating system process: a protocol core with its timer, its connections and its
 * pending inputs.
 */
public final class SimulatedProcess implements Transport {
  /** The version of Starling that simulated nodes report. */
  public static final String VERSION = "test";

  private static final long TIMER_LATE_NANOS = 1_000_000;
  private static final long HANDLER_NANOS = 2_000_000;
  private static final long TURN_NANOS = 100_000;

  private record PendingInput(CoreInput input, BiConsumer<SwarmCore, Now> action) {}

  final String host;
  final String node;
  final long creation;
  final SwarmCore core;
  final Map<String, VirtualConnection> connections = new LinkedHashMap<>();
  final Map<String, VirtualDial> dials = new LinkedHashMap<>();

  /** The nodes whose connection has stalled, or whose last dial has timed out. */
  final Set<String> outOfReach = new HashSet<>();

  /** Incoming connection attempts that this process has not accepted yet. */
  final Queue<VirtualDial> pendingDials = new ArrayDeque<>();

  /** Whether it has ended without closing its connections. */
  boolean hasLostPower;

  final Compressors compressors;
  private final World world;
  private final @Nullable NodeSetup setup;
  private final CoreConfig config;
  private final boolean visible;
  private final @Nullable ProcessJournal journal;
  private final HostClock clock;
  private final long originNanos;
  private final SplittableRandom random;
  private List<Observer> observers;
  private final WakeTimer timer;
  private final HostSchedule hostSchedule;
  private final LostTime lostTime = new LostTime();
  private final Queue<PendingInput> inbox = new ArrayDeque<>();
  private final Queue<PendingInput> turn = new ArrayDeque<>();
  private final Set<VirtualWriter> unflushed = new LinkedHashSet<>();
  private final Map<String, VirtualWriter> writers = new HashMap<>();
  private boolean gathering;
  private boolean handling;
  private boolean turning;

  private double clockRate = 1;
  private BiPredicate<String, Message> lost = (target, message) -> false;
  private long standbyNanos;
  private long pausedNanos;
  private long pings;
  private boolean timerMissed;
  private boolean dead;
  private long maxDelayNanos;
  private long lastDueNanos;
  private int late;
  private long handlersBusyUntilNanos;

  SimulatedProcess(
      World world,
      String host,
      @Nullable NodeSetup setup,
      long creation,
      StateJournal.Image kept,
      @Nullable ProcessJournal journal,
      SplittableRandom random) {
    this.world = world;
    this.host = host;
    this.node = world.nodeOn(host);
    this.setup = setup;
    this.compressors =
        new Compressors(setup == null ? 0 : setup.settings().memory().compressionBytes());
    this.visible = !(setup == null ? world.isHidden(host) : setup.settings().identity().hidden());
    this.creation = creation;
    this.clock = world.clockOf(host);
    this.random = random;
    this.hostSchedule = world.scheduleOf(host);
    this.timer = new WakeTimer(world, host, this::wake, () -> core().overlay().staged().size());
    // Some monotonic clocks overflow within the first minutes.
    this.originNanos =
        random.nextBoolean()
            ? random.nextLong()
            : Long.MAX_VALUE - random.nextLong(200_000_000_000L);
    // Makes incarnations unique, even if the wall clock stands still, or if two processes start
    // from copies of one disk.
    long incarnation =
        Math.max(
            now().epochMillis() * 1_000 + creation % 1_000,
            kept.incarnation() + 1 + (kept.incarnation() == 0 ? 0 : random.nextInt(1_000_000)));
    this.config =
        setup == null
            ? configOfWorld()
            : setup.settings().coreConfig(node, creation, VERSION, true, null);
    this.core =
        new SwarmCore(
            config, world.slices(), incarnation, kept, journal, random.split(), this, this::emit);
    this.journal = journal;
    this.observers = world.createObservers(this);
    if (journal != null) {
      journal.begin(this);
    }
  }

  private CoreConfig configOfWorld() {
    return new CoreConfig(
        node,
        creation,
        VERSION,
        world.healthConfig(host),
        world.overlayConfig(host),
        world.commsConfig().withPacing(world.pacing()),
        world.topologyConfig(this),
        world.viewConfig(node),
        world.rights(),
        world.swarmName(),
        world.isLeaf(host),
        null);
  }

  public CoreConfig config() {
    return config;
  }

  /** Returns the tags that its builder has. */
  public Map<String, String> configuredTags() {
    return setup == null ? Map.of() : setup.settings().identity().tags();
  }

  public boolean redeliversOnFailure() {
    return setup == null || setup.settings().messaging().redeliverOnFailure();
  }

  Duration leaveTimeout() {
    return setup == null
        ? Lifecycle.DEFAULT_LEAVE_TIMEOUT
        : setup.settings().deployment().leaveTimeout();
  }

  /** Returns whether its settings come from a builder. */
  public boolean isConfigured() {
    return setup != null;
  }

  boolean hearsGossip() {
    return setup == null || setup.gossips() || !setup.hasStrategy();
  }

  /** Removes the observers of a class. */
  public void dismiss(Class<? extends Observer> type) {
    observers = observers.stream().filter(observer -> !type.isInstance(observer)).toList();
  }

  public String node() {
    return node;
  }

  /** Returns the name under which the world knows this process. Only twins have another one. */
  public String host() {
    return host;
  }

  /** Returns the number of this process. No other process has the same one. */
  public long creation() {
    return creation;
  }

  /** Returns the core, only for reading. Use {@link #input} to change it. */
  public SwarmCore core() {
    return core;
  }

  public World world() {
    return world;
  }

  public Set<String> connectedTo() {
    return connections.keySet();
  }

  /** Returns whether other nodes list this one in {@code nodes()}. */
  public boolean isVisible() {
    return visible;
  }

  /**
   * Sends a call or its result to the process that is connected under a name, where {@code arrival}
   * handles it. Returns false without a connection.
   */
  public boolean sendCall(String target, Consumer<SimulatedProcess> arrival) {
    return world.network().sendCall(this, target, arrival);
  }

  /** Returns whether this process has a journal. */
  public boolean hasJournal() {
    return journal != null;
  }

  /** Returns whether everything that the process has written is on disk. */
  public boolean isEverythingStored() {
    return journal == null || (journal.isIdle() && !core.storage().isFailing());
  }

  ConnectedPeer asPeer(long handshakeNanos) {
    return new ConnectedPeer(node, creation, visible, true, handshakeNanos);
  }

  public boolean isDead() {
    return dead;
  }

  /** Returns whether the caller runs within an input of this process. */
  public boolean isHandling() {
    return handling;
  }

  public boolean isPaused() {
    return lostTime.isPaused();
  }

  /** Returns the maximum delay between the arrival of an input and its handling, in nanoseconds. */
  public long maxDelayNanos() {
    return maxDelayNanos;
  }

  /** Returns whether inputs that a slowdown has delayed are still queued. */
  public boolean hasDelayedInputs() {
    return late > 0;
  }

  public Now now() {
    long nowNanos = world.nowNanos();
    long elapsedNanos = originNanos - pausedNanos + nowNanos + (long) (nowNanos * (clockRate - 1));
    return new Now(elapsedNanos - standbyNanos, clock.millis(), elapsedNanos);
  }

  /** Lets time pass in which this process and its monotonic clock stand still. */
  public void standBy(Runnable meanwhile) {
    long beforeNanos = now().nanos();
    world.stop(host());
    meanwhile.run();
    standbyNanos += now().nanos() - beforeNanos;
    world.resume(host());
  }

  /** Lets time pass in which its virtual machine is paused, so that all its clocks stand still. */
  public void pauseMachine(Runnable meanwhile) {
    Now before = now();
    world.stop(host());
    meanwhile.run();
    Now after = now();
    pausedNanos += after.elapsedNanos() - before.elapsedNanos();
    clock.step(before.epochMillis() - after.epochMillis());
    world.resume(host());
  }

  /** Sets which messages of this process, by receiver, are lost from now on. */
  public void lose(BiPredicate<String, Message> messages) {
    lost = messages;
  }

  /** Sets the speed of the monotonic clock, in seconds per second. Only before the first input. */
  public void setClockRate(double rate) {
    clockRate = rate;
  }

  public double clockRate() {
    return clockRate;
  }

  /** Returns the number of pings sent to Starling nodes. */
  public long pings() {
    return pings;
  }

  /**
   * Returns the time in which this process ran normally, without the time in which it was suspended
   * or slow. The health monitor does not count silence during its own delays.
   */
  public long awakeNanos() {
    return world.nowNanos() - lostTime.totalNanos(world.nowNanos());
  }

  /** Returns the virtual time minus all suspensions, except for up to one ping interval of each. */
  public long awakeOrShortlyPausedNanos() {
    return world.nowNanos() - lostTime.pausedBeyondAnIntervalNanos();
  }

  /**
   * Passes an input to the core: at once, after a delay if the process is slow, or when a suspended
   * process resumes.
   */
  public void input(CoreInput input, BiConsumer<SwarmCore, Now> action) {
    if (dead) {
      return;
    }
    PendingInput next = new PendingInput(input, action);
    if (maxDelayNanos == 0 && late == 0) {
      deliver(next);
      return;
    }
    late++;
    lastDueNanos = Math.max(lastDueNanos, world.nowNanos() + randomDelayNanos());
    world
        .eventQueue()
        .at(
            lastDueNanos,
            () -> {
              late--;
              deliver(next);
            });
  }

  private void deliver(PendingInput next) {
    if (dead) {
      return;
    }
    if (isPaused()) {
      inbox.add(next);
    } else {
      handle(next);
    }
  }

  private long randomDelayNanos() {
    return maxDelayNanos == 0 ? 0 : random.nextLong(maxDelayNanos);
  }

  /** Sets the maximum delay of each input; 0 ends the delays. */
  void slowDown(long nanos) {
    lostTime.setSlow(world.nowNanos(), nanos > 0);
    maxDelayNanos = nanos;
  }

  void pause() {
    if (!dead && !isPaused()) {
      lostTime.pause(world.nowNanos());
    }
  }

  void resume() {
    if (dead || !isPaused()) {
      return;
    }
    lostTime.resume(world.nowNanos(), config.health().pingInterval().toNanos());
    if (timerMissed && random.nextBoolean()) {
      handle(new PendingInput(CoreInput.TIMER, SwarmCore::advance));
    }
    timerMissed = false;
    while (!inbox.isEmpty() && !dead && !isPaused()) {
      handle(inbox.remove());
    }
    setTimer();
  }

  void discoverStatic(String other) {
    input(
        CoreInput.of(CoreInput.Kind.SIGHTED, other),
        (core, now) ->
            core.connector().handleDiscovered(now, "epmd", 1_024, other, DiscoveryContext.FOREVER));
  }

  void leave() {
    handle(new PendingInput(CoreInput.LEAVE, (core, now) -> core.sessions().handleLeave(now)));
  }

  void die() {
    dead = true;
    timer.cancel();
    inbox.clear();
    observers.forEach(Observer::died);
  }

  void connected(SimulatedProcess other) {

    for (Observer observer : observers) {
      observer.connected(other.node, other.visible);
    }
  }

  /** Closes this end of the connection to a node, and returns it; null if there is none. */
  @Nullable VirtualConnection closeEnd(String other) {
    endWriter(other);
    VirtualConnection connection = connections.remove(other);
    if (connection != null) {
      connection.setOpenAt(this, false);
      observers.forEach(observer -> observer.disconnected(other));
    }
    return connection;
  }

  void answered(String by) {

    for (Observer observer : observers) {
      observer.answered(by);
    }
  }

  void received(String from, Message message) {

    for (Observer observer : observers) {
      observer.messageReceived(from, message);
    }
  }

  void bytesReceived(String from) {
    for (Observer observer : observers) {
      observer.bytesReceived(from);
    }
  }

  void inspect() {
    for (Observer observer : observers) {
      observer.checkEachSecond();
    }
  }

  /** Handles an input. Inputs that listeners cause meanwhile are handled after it. */
  private void handle(PendingInput first) {
    turn.add(first);
    if (handling) {
      return;
    }
    handling = true;
    while (!turn.isEmpty() && !dead) {
      handleOne(turn.remove());
    }
    handling = false;
    if (!gathering) {
      flush();
    }
    setTimerSoon();
  }

  private void handleOne(PendingInput waiting) {
    CoreInput input = waiting.input();
    if (input.kind() != CoreInput.Kind.TIMER) {
      timer.countInput();
    }
    world.trace().add(world.nowNanos(), creation, input.kind().name().hashCode(), input.detail());
    for (Observer observer : observers) {
      observer.beforeInput(input);
    }
    core.handle(now(), waiting.action());
    for (Observer observer : observers) {
      observer.afterInput();
    }
  }

  /**
   * Sets the timer once for all inputs of a turn, as production does, since computing the next
   * wake-up is expensive for a large core.
   */
  private void setTimerSoon() {
    if (!turning) {
      turning = true;
      // Batched inputs share one time, so no further input of this turn arrives later.
      long restOfTurnNanos = Math.max(0, TURN_NANOS - hostSchedule.periodNanos());
      world
          .eventQueue()
          .after(
              restOfTurnNanos,
              () -> {
                turning = false;
                if (!dead) {
                  setTimer();
                }
              });
    }
  }

  private void setTimer() {
    long untilNanos = core.untilNextNanos(now());
    // A protocol may count down from the maximum, and the sum below would overflow.
    if (untilNanos > Long.MAX_VALUE / 2) {
      timer.cancel();
    } else {
      long lateNanos = random.nextLong(TIMER_LATE_NANOS) + randomDelayNanos();
      timer.set(
          hostSchedule.firstFrom(
              world.nowNanos() + Math.max((long) (untilNanos / clockRate) + lateNanos, 0)));
    }
  }

  private void wake() {
    if (isPaused()) {
      timerMissed = true;
    } else {
      handle(new PendingInput(CoreInput.TIMER, SwarmCore::advance));
    }
  }

  private void emit(SwarmEvent event) {
    world.trace().log(world.nowNanos(), node, event);
    for (Observer observer : observers) {
      observer.eventEmitted(event);
    }
    if (event instanceof SwarmEvent.MessageReceived message) {
      handleLater(message);
    }
  }

  /** Simulates message handlers, which run one after the other and take some time. */
  private void handleLater(SwarmEvent.MessageReceived message) {
    handlersBusyUntilNanos = Math.max(handlersBusyUntilNanos, world.nowNanos());
    handlersBusyUntilNanos += random.nextLong(HANDLER_NANOS);
    world
        .eventQueue()
        .at(
            handlersBusyUntilNanos,
            () ->
                input(
                    CoreInput.of(CoreInput.Kind.HANDLED, node),
                    (live, now) -> {
                      if (observers.stream().anyMatch(observer -> observer.keeps(message))) {
                        return;
                      }
                      for (Observer observer : observers) {
                        observer.messageHandled(message);
                      }
                      live.comms().handleHandled(List.of(message.number()));
                    }));
  }

  @Override
  public void dial(String target) {
    world.network().dial(this, target);
  }

  @Override
  public void redial(String target, long quietNanos) {
    world.network().redial(this, target, quietNanos);
  }

  @Override
  public void disconnect(String target) {
    world.network().close(this, target);
    // The real transport reports this end, too. The core waits for that after a change of rights.
    BooleanSupplier isNews =
        () -> core.peers().isConnected(target) && !connections.containsKey(target);
    world
        .eventQueue()
        .after(
            0,
            () -> {
              if (isNews.getAsBoolean()) {
                input(
                    CoreInput.of(CoreInput.Kind.DISCONNECTED, target),
                    (live, now) -> {
                      if (isNews.getAsBoolean()) {
                        live.sessions().handleDisconnected(now, target);
                      }
                    });
              }
            });
  }

  @Override
  public MessageTap tap(String peer) {
    // Virtual time would outrun a logger that writes in the background.
    return new MessageTrace(node, peer, System::getLogger);
  }

  @Override
  public LinkWriter writer(String target, LinkWriter.Format format) {
    endWriter(target);
    VirtualWriter writer = new VirtualWriter(this, target, format);
    writers.put(target, writer);
    return writer;
  }

  /** Returns how much its members have sent it of incomplete messages with shared data. */
  public long unfinishedStateBytes() {
    long bytes = 0;
    for (VirtualConnection connection : connections.values()) {
      VirtualWriter writer = connection.other(this).writers.get(node);
      bytes += writer == null ? 0 : writer.unfinishedStateBytes();
    }
    return bytes;
  }

  private void endWriter(String target) {
    VirtualWriter writer = writers.remove(target);
    if (writer != null) {
      writer.end();
    }
  }

  /** Shows a message to the observers, and returns what is sent in its place; null if nothing. */
  @Nullable Message sending(String target, Message intended) {
    if (lost.test(target, intended)) {
      return null;
    }
    Message message = world.tampering().sent(this, target, intended);
    pings += message instanceof SessionMessage.Ping ? 1 : 0;
    for (Observer observer : observers) {
      observer.messageSent(target, message);
    }
    return message;
  }

  void flushLater(VirtualWriter writer) {
    unflushed.add(writer);
  }

  /** Sends the bundles that were written in this turn. */
  void flush() {
    unflushed.forEach(VirtualWriter::flush);
    unflushed.clear();
  }

  /** Runs an action whose inputs are handled together, so that their answers share bundles. */
  void inOneTurn(Runnable inputs) {
    gathering = true;
    inputs.run();
    gathering = false;
    flush();
  }

  @Override
  public void leaveDialsTo(String to) {
    VirtualConnection connection = connections.get(to);
    if (connection != null) {
      connection.passiveEnd = this;
    }
  }

  @Override
  public void setPace(String to, @Nullable Pace pace) {
    VirtualConnection connection = connections.get(to);
    if (connection != null) {
      connection.allowSilence(this, pace == null ? 0 : pace.downAfterNanos());
    }
  }

  @Override
  public boolean wasAtItsAddress(String other) {
    return world.network().routers.judge(host, other) == Routers.Verdict.PASSES;
  }

  @Override
  public long silentNanos(String from) {
    VirtualConnection connection = connections.get(from);
    return connection == null ? Long.MAX_VALUE : connection.silentNanos(this);
  }

  @Override
  public void pingBeam(String target, long sequence) {
    if (sequence > 0) {
      for (Observer observer : observers) {
        observer.pinged(target);
      }
    }
    world.network().pingBeam(this, target, sequence);
  }
}
