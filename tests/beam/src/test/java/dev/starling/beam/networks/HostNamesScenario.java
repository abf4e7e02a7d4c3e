package dev.starling.beam.networks;

import dev.starling.beam.support.Lan;
import dev.starling.beam.support.StarlingProcess;
import java.time.Duration;

/**
 * Two nodes with default settings on hosts that know only their own name, which resolves to
 * 127.0.1.1, as Debian sets it up. They must find each other although neither can resolve the name
 * of the other.
 */
final class HostNamesScenario {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final String COOKIE = "host-names";

  private HostNamesScenario() {}

  public static void main(String[] none) throws Exception {
    try (Lan lan = new Lan()) {
      Lan.Host one = lan.addHost();
      Lan.Host two = lan.addHost();
      try (StarlingProcess a =
              StarlingProcess.start(one, one.prefixWithHostName("debian1"), "app", COOKIE);
          StarlingProcess b =
              StarlingProcess.start(two, two.prefixWithHostName("Debian_2"), "app", COOKIE)) {
        a.awaitStatus("app@Debian_2", "healthy", SOON);
        b.awaitStatus("app@debian1", "healthy", SOON);
      }
    }
  }
}
