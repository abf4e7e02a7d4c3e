package dev.starling.beam.networks;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Lan;
import dev.starling.beam.support.OverlayProcess;
import dev.starling.beam.support.OverlaySwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Paths that fail without a sign, on real sockets. A node is never down here, and Erlang's ticks
 * take a minute, so only a dial beside the silent connection brings messages through in time.
 */
final class SilentPathScenario {
  private static final OverlayProcess.Times TIMES =
      new OverlayProcess.Times(300, 1_500, 600_000, 60_000);
  private static final Duration SOON = Duration.ofSeconds(40);

  private final Lan lan;
  private final OverlaySwarm swarm = new OverlaySwarm();

  private SilentPathScenario(Lan lan) {
    this.lan = lan;
  }

  /** Takes the kind of the other node: {@code starling} or {@code erlang}. */
  public static void main(String[] args) throws Exception {
    try (Lan lan = new Lan()) {
      SilentPathScenario scenario = new SilentPathScenario(lan);
      try {
        if (args[0].equals("erlang")) {
          scenario.runWithErlang();
        } else {
          scenario.run();
        }
      } finally {
        scenario.swarm.close();
      }
    }
  }

  private void run() throws Exception {
    Lan.Host baseHost = lan.addHost();
    Lan.Host truckHost = lan.addHost();
    OverlayProcess base = swarm.add(OverlayProcess.start(baseHost, TIMES));
    OverlayProcess truck = swarm.add(OverlayProcess.start(truckHost, TIMES));
    swarm.connectAll();

    // The truck's name no longer leads to it, so from now on only the truck can dial.
    truckHost.move(77);
    deliver(base, truck, "moved");

    // The new connection has small packets, so a truck with an ordinary one takes its place.
    swarm.remove(truck);
    for (boolean upwards : new boolean[] {true, false}) {
      Lan.Host host = lan.addHost();
      host.dropPacketsAbove(upwards ? 1_220 : 900);
      baseHost.sendSinglePackets();
      truck = swarm.add(OverlayProcess.start(host, TIMES));
      host.move(upwards ? 78 : 79);
      truck.act("connect " + base.name());
      deliver(truck, base, "small" + upwards);
      deliver(upwards ? truck : base, upwards ? base : truck, "chars:20000");
      swarm.remove(truck);
    }
  }

  private static void deliver(OverlayProcess from, OverlayProcess to, String text) {
    Await.until("they are members", SOON, () -> !from.ask("link " + to.name()).equals("none"));
    from.ask("send " + to.name() + " critical " + text);
    String outcome = from.ask("became " + text);
    if (!outcome.equals("delivered")) {
      throw new AssertionError(text + " was " + outcome + "\n" + from.output());
    }
  }

  private void runWithErlang() throws Exception {
    Lan.Host erlangHost = lan.addHost();
    Lan.Host truckHost = lan.addHost();
    String name = "erl@" + erlangHost.address();
    List<String> epmdCommand = new ArrayList<>(erlangHost.prefix());
    epmdCommand.add("epmd");
    Process epmd = new ProcessBuilder(epmdCommand).inheritIO().start();
    try (Beam erlang = Beam.start(erlangHost, name, "overlay-tests")) {
      OverlayProcess truck = swarm.add(OverlayProcess.start(truckHost, TIMES));
      truck.act("connect " + name);
      Await.until("it is healthy", SOON, () -> truck.number("healthy") == 1);
      Set<String> before = erlangHost.connections();

      truckHost.move(77);

      Await.until(
          "a new connection works",
          SOON,
          () -> !before.containsAll(erlangHost.connections()) && truck.number("healthy") == 1);
      String nodes = erlang.eval("nodes()");
      if (!nodes.contains(truck.name())) {
        throw new AssertionError("Erlang lists " + nodes);
      }
    } finally {
      epmd.destroyForcibly();
    }
  }
}
