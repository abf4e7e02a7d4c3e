package dev.starling.compat.stops;

import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs both trials for a way to end. As a program, it prints the counts of all ways. */
final class Stops {
  private Stops() {}

  static List<Harm> run(Ending ending, Path folder) throws IOException, InterruptedException {
    Site site = new Site(Files.createDirectories(folder), freePort());
    // As the first node, the office also serves as the EPMD.
    try (Swarm office = site.start("office")) {
      List<Harm> harms = new ArrayList<>(FleetTrial.run(site, ending));
      harms.addAll(OfficeTrial.run(site, office, ending));
      return harms;
    }
  }

  static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  /** Takes the folder for the records and logs. A line ends with lost/repeated/misreported. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    for (Ending ending : Ending.values()) {
      for (Harm harm : run(ending, Path.of(arguments[0], ending.name()))) {
        System.out.printf(
            "%-12s %-29s\t%d/%d/%d%n",
            ending, harm.work(), harm.lost(), harm.repeated(), harm.misreported());
      }
    }
    System.exit(0);
  }
}
