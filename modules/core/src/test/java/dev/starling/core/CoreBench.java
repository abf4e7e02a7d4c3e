package dev.starling.core;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.DialFailure;
import dev.starling.core.port.EventSink;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Transport;
import dev.starling.core.topology.TopologyConfig;
import dev.starling.core.view.ViewConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.BiConsumer;

/** One {@link SwarmCore} in virtual time. The test plays the other nodes and the network. */
final class CoreBench implements Transport, EventSink {
  static final String SELF = "self@127.0.0.1";
  static final long INCARNATION = 1_000_000;

  record Sent(String to, Message message) {}

  record BeamPing(String to, long sequence) {}

  final List<String> redials = new ArrayList<>();
  final List<String> dials = new ArrayList<>();
  final List<String> disconnects = new ArrayList<>();
  final List<Sent> sent = new ArrayList<>();
  final List<BeamPing> beamPings = new ArrayList<>();
  final List<Value> plain = new ArrayList<>();
  final List<SwarmEvent> linkEvents = new ArrayList<>();
  final List<SwarmEvent> events = new ArrayList<>();
  final SwarmCore core;

  /**
   * The immediate result of each dial; null if the test calls {@link #dialFailed} or connects
   * itself.
   */
  DialFailure dialsFail;

  /** More is a busy loop, unless a large fleet is visited in slices. */
  int maxWakesAtOneMoment = 100;

  private static final long ORIGIN_NANOS = Long.MAX_VALUE - Duration.ofMinutes(1).toNanos() - 7;
  private long elapsedNanos;

  CoreBench() {
    this(HealthConfig.DEFAULT);
  }

  CoreBench(HealthConfig health) {
    this(health, INCARNATION, StateJournal.Image.EMPTY, null);
  }

  CoreBench(Rights rights) {
    this(HealthConfig.DEFAULT, rights, INCARNATION, StateJournal.Image.EMPTY, null, 1);
  }

  /** For tests with several processes, which must not draw the same random ids. */
  CoreBench(long seed) {
    this(HealthConfig.DEFAULT, Rights.ALL, INCARNATION, StateJournal.Image.EMPTY, null, seed);
  }

  CoreBench(HealthConfig health, long incarnation, StateJournal.Image kept, StateJournal journal) {
    this(health, Rights.ALL, incarnation, kept, journal, 1);
  }

  private CoreBench(
      HealthConfig health,
      Rights rights,
      long incarnation,
      StateJournal.Image kept,
      StateJournal journal,
      long seed) {
    this(
        new CoreConfig(
            SELF,
            1,
            "test",
            health,
            OverlayConfig.DEFAULT,
            CommsConfig.DEFAULT,
            TopologyConfig.DEFAULT,
            ViewConfig.OFF,
            rights,
            "",
            false,
            null),
        incarnation,
        kept,
        journal,
        seed);
  }

  static CoreBench leaf(
      Rights rights, String swarm, StateJournal.Image kept, StateJournal journal) {
    CoreConfig config =
        new CoreConfig(
            SELF,
            1,
            "test",
            HealthConfig.DEFAULT,
            OverlayConfig.DEFAULT,
            CommsConfig.DEFAULT,
            TopologyConfig.DEFAULT,
            ViewConfig.OFF,
            rights,
            swarm,
            true,
            null);
    return new CoreBench(config, INCARNATION + kept.incarnation(), kept, journal, 1);
  }

  private CoreBench(
      CoreConfig config,
      long incarnation,
      StateJournal.Image kept,
      StateJournal journal,
      long seed) {
    core = new SwarmCore(config, incarnation, kept, journal, new Random(seed), this, this);
    core.topology().handleDiscoveryStarted(now());
  }

  /** The virtual time. It starts a minute before the nanoseconds overflow. */
  Now now() {
    return new Now(ORIGIN_NANOS + elapsedNanos, 1_000 + elapsedNanos / 1_000_000);
  }

  /** Passes an input to the core, without advancing the time. */
  void input(BiConsumer<SwarmCore, Now> input) {
    core.handle(now(), input);
  }

  /** Advances the time, and calls the core whenever it is due. */
  void advance(Duration duration) {
    long endNanos = elapsedNanos + duration.toNanos();
    int wakesAtOneMoment = 0;
    while (true) {
      long waitNanos = Math.max(0, core.untilNextNanos(now()));
      if (waitNanos > endNanos - elapsedNanos) {
        break;
      }
      wakesAtOneMoment = waitNanos > 0 ? 0 : wakesAtOneMoment + 1;
      if (wakesAtOneMoment > maxWakesAtOneMoment) {
        throw new AssertionError("the core repeatedly requests a wake-up at the same time");
      }
      elapsedNanos += waitNanos;
      int dialsBefore = dials.size();
      input(SwarmCore::advance);
      List<String> dialed = List.copyOf(dials.subList(dialsBefore, dials.size()));
      if (dialsFail != null) {
        dialed.forEach(node -> dialFailedNow(node, dialsFail));
      }
    }
    elapsedNanos = endNanos;
  }

  /** Suspends the process for that time; then its timer fires. */
  void stall(Duration duration) {
    elapsedNanos += duration.toNanos();
    input(SwarmCore::advance);
  }

  /** Lets the core do everything that is due now. */
  void settle() {
    advance(Duration.ZERO);
  }

  void connect(String node, long creation) {
    connect(new ConnectedPeer(node, creation, true, true, 0));
  }

  void connect(ConnectedPeer peer) {
    input((core, now) -> core.sessions().handleConnected(now, peer));
    settle();
  }

  /** A hidden node connects to this one. */
  void connectHidden(String node, long creation) {
    connect(new ConnectedPeer(node, creation, false, false, 0));
  }

  /** Connects a Starling node that sends a hello immediately. */
  void join(String node, long creation) {
    connect(node, creation);
    hello(node, creation * 1_000, OptionalLong.empty());
  }

  void hello(String node, long incarnation, OptionalLong seen) {
    receive(node, new SessionMessage.Hello(incarnation, seen, "test", List.of(), "", null, null));
  }

  void receive(String from, Message message) {
    input((core, now) -> core.sessions().handleMessage(now, from, message));
    settle();
  }

  /** The node answers the last ping sent to it. */
  void pong(String node) {
    receive(node, new SessionMessage.Pong(lastPing(node)));
  }

  /** Advances the time while the nodes answer their pings every second. */
  void advanceWithAnswers(Duration duration, String... nodes) {
    for (long second = 0; second < duration.toSeconds(); second++) {
      advance(Duration.ofSeconds(1));
      for (String node : nodes) {
        pong(node);
      }
    }
  }

  void disconnected(String node) {
    input((core, now) -> core.sessions().handleDisconnected(now, node));
    settle();
  }

  void dialFailed(String node, DialFailure failure) {
    dialFailedNow(node, failure);
    settle();
  }

  private void dialFailedNow(String node, DialFailure failure) {
    input(
        (any, now) -> any.connector().handleDialFailed(now, node, failure, "detail of " + failure));
  }

  Optional<NodeHealth> health(String node) {
    return core.monitor().members().snapshot(now()).stream()
        .filter(health -> health.node().equals(node))
        .findAny();
  }

  NodeHealth member(String node) {
    return health(node).orElseThrow(() -> new AssertionError(node + " is not in the list"));
  }

  long lastPing(String node) {
    return sent.stream()
        .filter(s -> s.to().equals(node) && s.message() instanceof SessionMessage.Ping)
        .mapToLong(s -> ((SessionMessage.Ping) s.message()).sequence())
        .reduce((first, second) -> second)
        .orElseThrow(() -> new AssertionError(node + " was not pinged"));
  }

  List<Message> sentTo(String node) {
    return sent.stream().filter(s -> s.to().equals(node)).map(Sent::message).toList();
  }

  void forgetCalls() {
    dials.clear();
    disconnects.clear();
    sent.clear();
    beamPings.clear();
    events.clear();
  }

  @Override
  public void dial(String node) {
    dials.add(node);
  }

  @Override
  public void redial(String node, long quietNanos) {
    redials.add(node);
  }

  @Override
  public void disconnect(String node) {
    disconnects.add(node);
  }

  @Override
  public LinkWriter writer(String node, LinkWriter.Format format) {
    return new LinkWriter() {
      @Override
      public boolean write(Message message, int maxBytes) {
        if (format == Format.BEAM && message instanceof CommsMessage.Ordinary ofUser) {
          plain.add(ofUser.body());
        } else {
          sent.add(new Sent(node, message));
        }
        return true;
      }

      @Override
      public long writtenBytes() {
        return 0;
      }
    };
  }

  @Override
  public long silentNanos(String node) {
    return Long.MAX_VALUE;
  }

  @Override
  public void pingBeam(String node, long sequence) {
    beamPings.add(new BeamPing(node, sequence));
  }

  @Override
  public void emit(SwarmEvent event) {
    boolean topology =
        event instanceof SwarmEvent.CommanderChanged || event instanceof SwarmEvent.RoleChanged;
    if (event instanceof SwarmEvent.LinkChanged) {
      linkEvents.add(event);
    } else if (!topology) {
      events.add(event);
    }
  }
}
