package dev.starling.benchmarks.fleet;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** The command {@code benchmarks/fleet/run}. */
final class Main {
  private static final String USAGE =
      """
      usage: benchmarks/fleet/run operations|restart|meet|load [--bases N] [--vehicles N] [--keys N]
                 [--samples N] [--seconds N] [--cpu-percent N] [--no-tls] [--jdk] [--register]\
      """;

  private Main() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    List<String> words = Stream.of(arguments).skip(1).toList();
    try {
      switch (arguments.length == 0 ? "" : arguments[0]) {
        case "operations" -> Operations.run(Options.of(3, 10_000, words));
        case "restart" -> Restarts.run(Options.of(1, 4_000, words));
        case "meet" -> Meetings.run(Options.of(2, 4_000, words));
        case "load" -> Load.run(Options.of(1, 4_000, words));
        case "--help" -> System.out.println(USAGE);
        default -> throw new IllegalArgumentException("name a scenario");
      }
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "\n" + USAGE);
      System.exit(2);
    }
  }
}
