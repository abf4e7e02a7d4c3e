package dev.starling.testkit.world;

import dev.starling.core.port.DialFailure;

/** Makes the first dial for a connection whose socket has failed. The core asks for later ones. */
final class Interruptions {
  private static final long PROMPT_DIAL_NANOS = 2_400_000_000L;

  private final World world;
  private final Network network;

  Interruptions(World world, Network network) {
    this.world = world;
    this.network = network;
  }

  /** One end has given up a socket. The other end learns that when the reset reaches it. */
  void sendReset(VirtualConnection connection, VirtualSocket socket, SimulatedProcess from) {
    socket.fail();
    SimulatedProcess to = connection.other(from);
    network.wire(from.host, to.host).send(() -> handleReset(connection, socket, to));
  }

  void handleReset(VirtualConnection connection, VirtualSocket socket, SimulatedProcess end) {
    Use use = new Use(connection, socket, end);
    after(0, use, () -> interrupt(use));
  }

  /** A dial has failed. A refusal ends the connection that waits for it. */
  void handleDialFailed(VirtualDial dial, DialFailure failure) {
    VirtualConnection connection = dial.dialer.connections.get(dial.target);
    if (connection != null && connection.isInterruptedAt(dial.dialer) && failure.confirmsDeath()) {
      Network.dropNow(connection, dial.dialer);
    }
  }

  /** A dial has ended. If its connection still has no socket, the core decides on the next. */
  void handleDialEnded(VirtualDial dial) {
    SimulatedProcess end = dial.dialer;
    VirtualConnection connection = end.connections.get(dial.target);
    if (connection != null && connection.isInterruptedAt(end)) {
      after(
          0,
          new Use(connection, connection.socketAt(end), end),
          () -> end.core.connector().redials().handleNotResumed(end.now(), dial.target));
    }
  }

  private record Use(VirtualConnection connection, VirtualSocket socket, SimulatedProcess end) {
    boolean lasts() {
      return connection.isOpenAt(end) && connection.socketAt(end) == socket;
    }

    String peer() {
      return connection.other(end).node;
    }
  }

  private void interrupt(Use use) {
    if (!use.connection.isInterruptedAt(use.end)) {
      if (!use.end.dials.containsKey(use.peer()) && !use.end.outOfReach.contains(use.peer())) {
        after(PROMPT_DIAL_NANOS, use, () -> endUnlessAnswered(use));
      }
      use.connection.interruptAt(use.end);
      after(
          Math.max(0, use.connection.untilTooLateNanos(use.end)),
          use,
          () -> Network.dropNow(use.connection, use.end));
      use.end.core.connector().redials().handleInterrupted(use.end.now(), use.peer());
      network.dialToResume(use.end, use.connection);
    }
  }

  /** A reset without a stall before it gets only the time of one dial. */
  private void endUnlessAnswered(Use use) {
    VirtualDial dial = use.end.dials.get(use.peer());
    if (dial == null || !dial.answered) {
      Network.dropNow(use.connection, use.end);
    }
  }

  /** Runs an action in the process, if the connection still has that socket by then. */
  private void after(long nanos, Use use, Runnable action) {
    CoreInput input = CoreInput.dialFailed(use.peer(), DialFailure.SUPERSEDED);
    Runnable ifLasting =
        () -> {
          if (use.lasts()) {
            action.run();
          }
        };
    world.eventQueue().after(nanos, () -> use.end.input(input, (core, now) -> ifLasting.run()));
  }
}
