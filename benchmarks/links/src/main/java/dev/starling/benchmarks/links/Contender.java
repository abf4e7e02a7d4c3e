package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What is compared. */
enum Contender {
  STARLING("Starling"),
  TCP("bare TCP"),
  ERLANG("Erlang"),
  NATS("NATS"),
  MOSQUITTO("Mosquitto");

  final String title;

  Contender(String title) {
    this.title = title;
  }

  /** Returns the command that runs a {@link Node} on a host. */
  List<String> command(Host host) {
    if (this == ERLANG) {
      String options =
          "erl -noshell +sbwt none -start_epmd false -erl_epmd_port 9100 -setcookie links-benchmark";
      return List.of((options + " -name " + host.node() + " -s links_beam main").split(" ", -1));
    }
    return java("256m", Node.class, name(), host.name());
  }

  static List<String> java(String heap, Class<?> main, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // Many JVMs share the machine, and none has much to compute.
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx" + heap));
    command.add(
        "-XX:-UsePerfData"); // Its file is named after a process id, which is not unique here.
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    return command;
  }
}
