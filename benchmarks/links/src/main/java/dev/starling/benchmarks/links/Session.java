package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;

/** The processes of one contender on a link of their own. They give one sample of each row. */
final class Session implements AutoCloseable {
  /** Few sessions at a time start a process or load data, so that they disturb no others. */
  static final Semaphore HEAVY_WORK = new Semaphore(3, true);

  final String name;
  final Contender contender;
  final Profile link;
  final int sample;
  final Network network;
  private final Lateness answers = new Lateness();
  private final Thread prober = new Thread(this::probe, "prober");
  private List<Remote> nodes = List.of();
  private boolean opened;
  private Results.Delays delays = new Results.Delays(0, 0);

  Session(String name, Contender contender, Profile link, int sample) {
    this.sample = sample;
    this.name = name;
    this.contender = contender;
    this.link = link;
    network = new Network(link, sample);
  }

  void start() throws IOException, InterruptedException {
    if (contender == Contender.NATS) {
      // By default, the server closes a connection that does not take its data within 10 s.
      Path settings = Files.writeString(Path.of(name + ".conf"), "write_deadline: \"10m\"\n");
      network.start(Host.BASE, log("server"), List.of("nats-server", "-c", settings.toString()));
    }
    nodes = List.of(start(Host.BASE), start(Host.TRUCK));
    prober.start();
  }

  Remote start(Host host) throws IOException, InterruptedException {
    HEAVY_WORK.acquire();
    try {
      Remote node = new Remote(network.start(host, log(Main.word(host)), contender.command(host)));
      node.ask("probe");
      if (contender == Contender.STARLING) {
        node.ask("start " + Host.BASE.node()); // Loads the classes.
        node.ask("close");
      }
      return node;
    } finally {
      HEAVY_WORK.release();
    }
  }

  File log(String process) {
    return new File(name + "-" + process + ".log");
  }

  Remote base() {
    return nodes.get(0);
  }

  Remote truck() {
    return nodes.get(1);
  }

  /** Connects the base and the truck. All but Erlang and NATS start anew, without any data. */
  void open() throws IOException, InterruptedException {
    if (contender == Contender.STARLING || contender == Contender.MOSQUITTO) {
      base().ask("start " + Host.TRUCK.node());
      truck().ask("open " + Host.BASE.node());
    } else if (!opened) {
      int before = base().said("open").times();
      base().tell("open " + Host.TRUCK.node());
      truck().ask("open " + Host.BASE.node());
      base().await("open", before + 1);
    }
    opened = true;
    Thread.sleep(3_000); // The greetings end.
    if (link.kind() == Profile.Kind.DOWNLOAD) {
      startDownload();
    } else if (link.kind() != Profile.Kind.STEADY) {
      network.rewind();
    }
    forgetDelays();
  }

  /** How late the machine was until now does not count for the row. */
  void forgetDelays() {
    network.lateness.clear();
    answers.clear();
  }

  private void startDownload() throws IOException, InterruptedException {
    int before = base().said("download").times();
    base().tell("download open");
    truck().ask("download open");
    base().await("download", before + 1);
    base().ask("download flood");
    Thread.sleep(5_000); // It fills the buffer.
  }

  /** Ends the traffic and the connection, except for Erlang and NATS. */
  void endRow() throws IOException, InterruptedException {
    delays = new Results.Delays(network.lateness.millis(0.99), answers.millis(0.9));
    if (contender != Contender.ERLANG && contender != Contender.NATS) {
      network.setShaped(false);
      for (Remote node : nodes) {
        node.ask("download close");
        node.ask("close");
      }
      network.rewind();
      network.setShaped(true);
      opened = false;
    }
  }

  void stopSwarm() throws IOException, InterruptedException {
    truck().ask("close");
    base().ask("close");
  }

  private void probe() {
    try {
      while (true) {
        for (Remote node : nodes) {
          long start = System.nanoTime();
          node.ask("probe");
          answers.add(System.nanoTime() - start);
          Thread.sleep(250);
        }
      }
    } catch (IOException | InterruptedException e) {
      // The session is over, or its row reports that the node has ended.
    }
  }

  /** Returns how late the machine was in the last row. */
  Results.Delays delays() {
    return delays;
  }

  @Override
  public void close() {
    prober.interrupt();
    network.close();
  }
}
