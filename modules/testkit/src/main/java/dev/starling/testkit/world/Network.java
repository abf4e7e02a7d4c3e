package dev.starling.testkit.world;

import dev.starling.core.message.Message;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.DialFailure;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The links between the hosts, with the behavior of TCP and of the Erlang distribution protocol.
 */
final class Network {
  private static final long DIAL_TIMEOUT_NANOS = 7_000_000_000L;
  private static final long TICK_TIMEOUT_NANOS = 60_000_000_000L;
  private static final long RESET_SPREAD_NANOS = 5_000_000;
  private static final long FIRST_SYN_PAUSE_NANOS = 1_000_000_000;
  private static final int SYN_BYTES = 60;
  private static final int RESET_BYTES = 40;

  private final World world;
  private final SplittableRandom random;
  private final Map<String, Map<String, Wire>> wires = new HashMap<>();
  private final Set<Wire.Lane> stalled = new LinkedHashSet<>();
  private final Set<String> withoutPower = new HashSet<>();
  final Codec codec = new Codec();
  final Regions regions = new Regions(this);
  final Routers routers = new Routers();
  final Bottlenecks bottlenecks;
  private final Interruptions interruptions;
  private long messages;
  private long bytes;

  Network(World world, SplittableRandom random) {
    this.world = world;
    this.random = random;
    this.interruptions = new Interruptions(world, this);
    this.bottlenecks = new Bottlenecks(this, () -> new Bottleneck(world.eventQueue(), random));
  }

  Wire wire(String from, String to) {
    return wires
        .computeIfAbsent(from, name -> new HashMap<>())
        .computeIfAbsent(to, name -> regions.configure(from, to, newWire(from, to)));
  }

  private Wire newWire(String from, String to) {
    Wire wire =
        new Wire(
            world.eventQueue(),
            world.scheduleOf(to),
            random,
            bottlenecks.path(from, to),
            () -> wire(to, from));
    wire.setEndsWithoutPower(endsWithoutPower(from, to));
    return wire;
  }

  private int endsWithoutPower(String from, String to) {
    return (withoutPower.contains(from) ? 1 : 0) + (withoutPower.contains(to) ? 1 : 0);
  }

  void setPower(String host, boolean on) {
    if (on ? withoutPower.remove(host) : withoutPower.add(host)) {
      forEachWire((from, to) -> {
        if (from.equals(host) || to.equals(host)) {
          wire(from, to).setEndsWithoutPower(endsWithoutPower(from, to));
        }
      });
    }
  }

  /** Passes the sender and the receiver of each link that has been used. */
  void forEachWire(BiConsumer<String, String> action) {
    wires.forEach((from, outgoing) -> outgoing.keySet().forEach(to -> action.accept(from, to)));
  }

  /** Returns the number of messages that all nodes have sent. */
  long messages() {
    return messages;
  }

  /** Returns the total size of these messages, without framing and TCP. */
  long bytes() {
    return bytes;
  }

  boolean isCut(String from, String to) {
    return wire(from, to).isCut();
  }

  /** Cuts one direction. A node that receives no tick for a minute closes its connection. */
  void cut(String from, String to) {
    Wire wire = wire(from, to);
    wire.cut();
    long cut = wire.cuts();
    world
        .eventQueue()
        .after(
            TICK_TIMEOUT_NANOS,
            () -> {
              SimulatedProcess listener = world.process(to);
              VirtualConnection open = connection(to, from);
              if (wire.isCut()
                  && wire.cuts() == cut
                  && listener != null
                  && open != null
                  && open.needsTicks(listener)) {
                connectionFailed(listener, world.nodeOn(from));
              }
            });
  }

  /**
   * Delays everything that {@code from} sends on the current connection. Returns false without a
   * connection.
   */
  boolean stall(String from, String to, Duration duration) {
    VirtualConnection connection = connection(from, to);
    if (connection == null) {
      return false;
    }
    Wire.Lane lane = connection.from(world.requireProcess(from));
    lane.stall();
    stalled.add(lane);
    world.eventQueue().after(duration.toNanos(), () -> resume(lane));
    return true;
  }

  /** Ends the stalls of all connections. */
  void resumeAll() {
    List.copyOf(stalled).forEach(this::resume);
  }

  private void resume(Wire.Lane lane) {
    stalled.remove(lane);
    lane.resume();
  }

  /**
   * Closes the connection at both ends and loses the data in transit. Returns false without a
   * connection.
   */
  boolean reset(String a, String b) {
    VirtualConnection connection = connection(a, b);
    if (connection == null) {
      return false;
    }
    connection.reset();
    drop(connection, connection.dialer, random.nextLong(RESET_SPREAD_NANOS));
    drop(connection, connection.acceptor, random.nextLong(RESET_SPREAD_NANOS));
    return true;
  }

  /**
   * Closes the connection at one end. The other end notices when it sends. Returns false without a
   * connection.
   */
  boolean halfClose(String end, String other) {
    VirtualConnection connection = connection(end, other);
    if (connection == null) {
      return false;
    }
    drop(connection, world.requireProcess(end), 0);
    return true;
  }

  /** Resets the socket of a connection at both ends. Returns false without a connection. */
  boolean interrupt(String a, String b) {
    VirtualConnection connection = connection(a, b);
    if (connection == null) {
      return false;
    }
    VirtualSocket socket = connection.socketAt(world.requireProcess(a));
    socket.fail();
    for (SimulatedProcess end : List.of(connection.dialer, connection.acceptor)) {
      world
          .eventQueue()
          .after(
              random.nextLong(RESET_SPREAD_NANOS),
              () -> interruptions.handleReset(connection, socket, end));
    }
    return true;
  }

  private @Nullable VirtualConnection connection(String end, String other) {
    SimulatedProcess process = world.process(end);
    VirtualConnection open = process == null ? null : process.connections.get(world.nodeOn(other));
    return process != null && open != null && open.other(process).host.equals(other) ? open : null;
  }

  void dial(SimulatedProcess dialer, String target) {
    if (dialer.connections.containsKey(target)) {
      world.eventQueue().after(0, () -> reportAlreadyConnected(dialer, target));
      return;
    }
    dialTo(dialer, target).reportsFailure = true;
  }

  /** Dials beside a connection if that has stalled. */
  void redial(SimulatedProcess dialer, String target, long quietNanos) {
    VirtualConnection old = dialer.connections.get(target);
    if (old == null || !old.isStalledAt(dialer, quietNanos)) {
      reportRedialed(dialer, target, false);
      return;
    }
    dialer.outOfReach.add(target);
    if (dialer.equals(old.passiveEnd)) {
      reportRedialed(dialer, target, false);
      return;
    }
    VirtualDial dial = dialTo(dialer, target);
    dial.isRedial = true;
    dial.isNeeded = () -> !old.isOpenAt(dialer) || old.isStalledAt(dialer, quietNanos);
  }

  /** Dials for an interrupted connection, unless a dial is in progress. */
  void dialToResume(SimulatedProcess dialer, VirtualConnection interrupted) {
    if (dialer.equals(interrupted.passiveEnd)) {
      return;
    }
    VirtualDial dial = dialTo(dialer, interrupted.other(dialer).node);
    dial.isNeeded = () -> dial.reportsFailure || interrupted.isInterruptedAt(dialer);
  }

  private void reportRedialed(SimulatedProcess dialer, String target, boolean resumed) {
    world
        .eventQueue()
        .after(
            0,
            () ->
                dialer.input(
                    CoreInput.dialFailed(target, DialFailure.SUPERSEDED),
                    (core, now) ->
                        core.connector().redials().handleRedialed(now, target, resumed)));
  }

  /** Returns the dial in progress, which is started if there is none. */
  private VirtualDial dialTo(SimulatedProcess dialer, String target) {
    VirtualDial dial = dialer.dials.get(target);
    if (dial == null) {
      dial = new VirtualDial(dialer, target, world.nowNanos());
      dialer.dials.put(target, dial);
      start(dial);
    }
    return dial;
  }

  private void start(VirtualDial dial) {
    SimulatedProcess dialer = dial.dialer;
    Wire out = wire(dialer.host, dial.targetHost);
    // With packets, the socket and the handshake each have their timeout.
    long timeoutNanos = DIAL_TIMEOUT_NANOS * (out.isShaped() ? 2 : 1);
    world
        .eventQueue()
        .after(
            timeoutNanos,
            () -> settle(dial, dial.answered ? DialFailure.STALLED : DialFailure.TIMEOUT));
    world
        .eventQueue()
        .after(
            DIAL_TIMEOUT_NANOS / (dial.wasOutOfReach ? 2 : 1),
            () -> {
              if (!dial.answered) {
                settle(dial, DialFailure.TIMEOUT);
              }
            });
    Routers.Verdict verdict = routers.judge(dialer.host, dial.targetHost);
    if (verdict == Routers.Verdict.REACHES_OWN_HOST) {
      world.eventQueue().after(RESET_SPREAD_NANOS, () -> settle(dial, DialFailure.NAME_GONE));
      return;
    }
    if (verdict != Routers.Verdict.PASSES) {
      knock(dial, verdict, FIRST_SYN_PAUSE_NANOS);
      return;
    }
    if (out.rejects()) {
      world.eventQueue().after(RESET_SPREAD_NANOS, () -> settle(dial, DialFailure.REFUSED));
      return;
    }
    boolean cut = out.isCut() || wire(dial.targetHost, dialer.host).isCut();
    if (cut && random.nextBoolean()) {
      world
          .eventQueue()
          .after(random.nextLong(200_000_000), () -> settle(dial, DialFailure.UNREACHABLE));
      return;
    }
    out.dial(dial, () -> dialArrived(dial));
  }

  /** Repeats the first packet of a dial, as Linux does, until a router rejects it or time is up. */
  private void knock(VirtualDial dial, Routers.Verdict verdict, long pauseNanos) {
    if (dial.settled || dial.dialer.isDead()) {
      return;
    }
    Wire out = wire(dial.dialer.host, dial.targetHost);
    if (verdict == Routers.Verdict.REJECTED) {
      out.carry(
          SYN_BYTES, () -> out.back().carry(RESET_BYTES, () -> settle(dial, DialFailure.REFUSED)));
    } else {
      out.carryAndLose(
          bottlenecks.pathBeforeDownlink(dial.dialer.host, dial.targetHost), SYN_BYTES);
    }
    world.eventQueue().after(pauseNanos, () -> knock(dial, verdict, 2 * pauseNanos));
  }

  private void dialArrived(VirtualDial dial) {
    SimulatedProcess target = world.process(dial.targetHost);
    if (target == null) {
      refuse(dial);
    } else {
      target.pendingDials.add(dial);
      target.input(
          CoreInput.of(CoreInput.Kind.CONNECTED, dial.dialer.node),
          (core, now) -> {
            if (target.pendingDials.remove(dial)) {
              accept(dial, target);
            }
          });
    }
  }

  private void refuse(VirtualDial dial) {
    DialFailure failure = random.nextBoolean() ? DialFailure.REFUSED : DialFailure.NAME_GONE;
    wire(dial.targetHost, dial.dialer.host).send(() -> settle(dial, failure));
  }

  private void accept(VirtualDial dial, SimulatedProcess acceptor) {
    SimulatedProcess dialer = dial.dialer;
    if (dial.settled || dialer.isDead()) {
      return;
    }
    Wire back = wire(acceptor.host, dialer.host);
    if (!dial.isNeeded.getAsBoolean()) {
      back.send(() -> settle(dial, DialFailure.SUPERSEDED));
      return;
    }
    VirtualConnection old = dialer.connections.get(dial.target);
    if (old != null
        && old.isInterruptedAt(dialer)
        && !acceptor.connections.containsKey(dialer.node)) {
      back.send(() -> {
        settle(dial, DialFailure.SUPERSEDED);
        dropNow(old, dialer);
      });
      return;
    }
    VirtualDial own = acceptor.dials.get(dialer.node);
    // Applies even if the other node has accepted our dial: an earlier process of it may have done
    // so, whose answer is late.
    if (own != null) {
      if (own.answered && dialer.node.compareTo(acceptor.node) < 0) {
        back.send(() -> settle(dial, DialFailure.SUPERSEDED));
        return;
      }
      settleQuietly(own);
      if (own.reportsFailure) {
        String detail = "the other node's dial continues";
        acceptor.core.handle(
            acceptor.now(),
            (core, now) ->
                core.connector()
                    .handleDialFailed(now, dialer.node, DialFailure.SUPERSEDED, detail));
      }
    }
    VirtualSocket socket =
        new VirtualSocket(dialer, back.newLane(), wire(dialer.host, acceptor.host).newLane());
    if (old != null
        && old.other(dialer) == acceptor
        && old.untilTooLateNanos(dialer) > 0
        && old.untilTooLateNanos(acceptor) > 0) {
      socket.from(acceptor).send(() -> resumed(dial, old, socket));
      interruptions.sendReset(old, old.socketAt(acceptor), acceptor);
      old.resumeAt(acceptor, socket);
      acceptor.outOfReach.remove(dialer.node);
      return;
    }
    VirtualConnection connection = new VirtualConnection(dialer, acceptor, socket);
    dial.accepted = connection;
    connection.from(acceptor).send(() -> established(dial, connection));
    open(acceptor, connection, 0);
  }

  private void resumed(VirtualDial dial, VirtualConnection connection, VirtualSocket socket) {
    SimulatedProcess dialer = dial.dialer;
    if (dialer.isDead()) {
      interruptions.sendReset(connection, socket, dialer);
    }
    dialer.input(
        CoreInput.of(CoreInput.Kind.CONNECTED, dial.target),
        (core, now) -> {
          if (dial.settled || socket.hasFailed() || !connection.isOpenAt(dialer)) {
            interruptions.sendReset(connection, socket, dialer);
          } else {
            connection.resumeAt(dialer, socket);
            dialer.outOfReach.remove(dial.target);
            dial.resumed = true;
          }
          settle(dial, DialFailure.SUPERSEDED);
        });
  }

  private void established(VirtualDial dial, VirtualConnection connection) {
    SimulatedProcess dialer = dial.dialer;
    if (dialer.isDead()) {
      sendClose(dialer, connection);
    }
    dialer.input(
        CoreInput.of(CoreInput.Kind.CONNECTED, dial.target),
        (core, now) -> {
          if (dial.settled || connection.isReset()) {
            settleQuietly(dial);
            sendClose(dialer, connection);
            return;
          }
          settleQuietly(dial);
          open(dialer, connection, world.nowNanos() - dial.startedNanos);
          if (connection.socketAt(dialer).hasFailed()) {
            interruptions.handleReset(connection, connection.socketAt(dialer), dialer);
          }
        });
  }

  private void settleQuietly(VirtualDial dial) {
    if (!dial.settled) {
      dial.settled = true;
      dial.dialer.dials.remove(dial.target);
      dial.lanes.forEach(Wire.Lane::abort);
      interruptions.handleDialEnded(dial);
      if (dial.isRedial) {
        reportRedialed(dial.dialer, dial.target, dial.resumed);
      }
    }
  }

  /** Opens one end of a connection, and replaces the previous connection to the same node. */
  private void open(SimulatedProcess end, VirtualConnection connection, long handshakeNanos) {
    String other = connection.other(end).node;
    VirtualConnection old = end.closeEnd(other);
    if (old != null) {
      sendClose(end, old);
      end.core.handle(end.now(), (core, now) -> core.sessions().handleDisconnected(now, other));
    }
    end.outOfReach.remove(other);
    if (end.isConfigured() || connection.other(end).isConfigured()) {
      wire(end.host, connection.other(end).host).simulateInDetail(end.node);
    }
    connection.setOpenAt(end, true);
    end.connections.put(other, connection);
    connection.handleReceived(end);
    end.connected(connection.other(end));
    ConnectedPeer peer = connection.other(end).asPeer(handshakeNanos);
    end.core.handle(end.now(), (core, now) -> core.sessions().handleConnected(now, peer));
  }

  private void settle(VirtualDial dial, DialFailure failure) {
    if (dial.settled) {
      return;
    }
    dial.dialer.input(
        CoreInput.dialFailed(dial.target, failure),
        (core, now) -> {
          if (dial.settled) {
            return;
          }
          settleQuietly(dial);
          if (failure == DialFailure.TIMEOUT || failure == DialFailure.STALLED) {
            dial.dialer.outOfReach.add(dial.target);
          } else if (failure.confirmsDeath()) {
            dial.dialer.outOfReach.remove(dial.target);
          }
          if (dial.reportsFailure) {
            core.connector().handleDialFailed(now, dial.target, failure, failure.name());
          }
          interruptions.handleDialFailed(dial, failure);
        });
  }

  private void reportAlreadyConnected(SimulatedProcess dialer, String target) {
    DialFailure failure = DialFailure.SUPERSEDED;
    dialer.input(
        CoreInput.dialFailed(target, failure),
        (core, now) ->
            core.connector().handleDialFailed(now, target, failure, "connected already"));
  }

  /** Closes the connection at one end, at the request of its core. */
  void close(SimulatedProcess end, String other) {
    end.flush();
    VirtualConnection connection = end.closeEnd(other);
    if (connection != null) {
      sendClose(end, connection);
    }
  }

  /** Closes the connection at one end and informs its core. */
  private void connectionFailed(SimulatedProcess end, String other) {
    VirtualConnection connection = end.connections.get(other);
    if (connection != null) {
      end.input(
          CoreInput.of(CoreInput.Kind.DISCONNECTED, other),
          (core, now) -> {
            if (connection.isOpenAt(end)) {
              close(end, other);
              core.sessions().handleDisconnected(now, other);
            }
          });
    }
  }

  private void sendClose(SimulatedProcess end, VirtualConnection connection) {
    connection.socketAt(end).send(end, 0, () -> drop(connection, connection.other(end), 0));
  }

  /** Informs one end later that its connection is closed. */
  private void drop(VirtualConnection connection, SimulatedProcess end, long afterNanos) {
    world.eventQueue().after(afterNanos, () -> dropNow(connection, end));
  }

  static void dropNow(VirtualConnection connection, SimulatedProcess end) {
    String other = connection.other(end).node;
    end.input(
        CoreInput.of(CoreInput.Kind.DISCONNECTED, other),
        (core, now) -> {
          if (connection.isOpenAt(end)) {
            end.closeEnd(other);
            core.sessions().handleDisconnected(now, other);
          }
        });
  }

  /** Encodes and counts a message that is about to be sent. */
  Codec.Frame encode(Message message) {
    Codec.Frame frame = codec.transfer(message);
    messages++;
    bytes += frame.bytes().length;
    return frame;
  }

  /** Sends one Erlang message of that size, which completes these messages of Starling. */
  void send(
      SimulatedProcess from, VirtualConnection connection, List<Codec.Frame> frames, int size) {
    SimulatedProcess other = connection.other(from);
    connection.send(from, size, () -> arrive(connection, from, other, frames));
  }

  /**
   * Sends a call or its result to the process that is connected under a name, where {@code arrival}
   * handles it. Returns false without a connection.
   */
  boolean sendCall(SimulatedProcess from, String to, Consumer<SimulatedProcess> arrival) {
    VirtualConnection connection = from.connections.get(to);
    if (connection == null) {
      return false;
    }
    SimulatedProcess other = connection.other(from);
    connection.send(
        from,
        0,
        () ->
            other.input(
                CoreInput.of(CoreInput.Kind.CALL, from.node),
                (core, now) -> {
                  if (connection.isOpenAt(other)) {
                    arrival.accept(other);
                  }
                }));
    return true;
  }

  private void arrive(
      VirtualConnection connection,
      SimulatedProcess from,
      SimulatedProcess to,
      List<Codec.Frame> frames) {
    if (frames.isEmpty()) {
      connection.handleReceived(to);
    }
    to.inOneTurn(() -> frames.forEach(frame -> arrive(connection, from, to, frame)));
  }

  private void arrive(
      VirtualConnection connection, SimulatedProcess from, SimulatedProcess to, Codec.Frame frame) {
    if (to.hasLostPower && connection.isOpenAt(from)) {
      refuseFrame(connection, from, to);
    }
    if (connection.isReset() || to.isDead()) {
      return;
    }
    Message message = frame.message();
    to.input(
        CoreInput.message(from.node, message, frame.hash()),
        (core, now) -> {
          if (connection.isOpenAt(to)) {
            connection.handleReceived(to);
            to.received(from.node, message);
            core.sessions().handleMessage(now, from.node, message);
          } else {
            refuseFrame(connection, from, to);
          }
        });
  }

  /** Answers data on a closed connection with a reset. */
  private void refuseFrame(
      VirtualConnection connection, SimulatedProcess from, SimulatedProcess to) {
    wire(to.host, from.host).send(() -> dropNow(connection, from));
  }

  /** Sends a ping that the other end answers without its core, like {@code net_kernel}. */
  void pingBeam(SimulatedProcess from, String to, long sequence) {
    VirtualConnection connection = from.connections.get(to);
    if (connection == null) {
      return;
    }
    SimulatedProcess other = connection.other(from);
    connection.send(
        from,
        0,
        () ->
            other.input(
                CoreInput.of(CoreInput.Kind.BEAM_PING, from.node),
                (core, now) -> {
                  if (connection.isOpenAt(other)) {
                    connection.send(other, 0, () -> answer(connection, from, to, sequence));
                  } else {
                    refuseFrame(connection, from, other);
                  }
                }));
  }

  private void answer(
      VirtualConnection connection, SimulatedProcess from, String to, long sequence) {
    from.input(
        CoreInput.beamAnswer(to, sequence),
        (core, now) -> {
          if (connection.isOpenAt(from) && !connection.isReset()) {
            connection.handleReceived(from);
            from.answered(to);
            core.sessions().handleBeamAnswer(now, to, sequence);
          }
        });
  }

  /**
   * Closes the connections of a killed process and refuses pending connection attempts, as the
   * kernel does.
   */
  void closeConnectionsOf(SimulatedProcess dead) {
    dead.hasLostPower = withoutPower.contains(dead.host);
    for (VirtualConnection connection : List.copyOf(dead.connections.values())) {
      connection.setOpenAt(dead, false);
      if (dead.hasLostPower) {
        connection.from(dead).dropUnderWay();
      } else {
        sendClose(dead, connection);
      }
    }
    dead.connections.clear();
    for (VirtualDial dial : dead.dials.values()) {
      if (dial.accepted != null) {
        sendClose(dead, dial.accepted);
      }
    }
    dead.pendingDials.forEach(this::refuse);
    dead.pendingDials.clear();
  }
}
