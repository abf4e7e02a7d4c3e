package dev.starling.benchmarks.starling;

import dev.starling.erldist.certificate.PrivateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Makes a certificate for the nodes that exchange messages over TLS, in the given folder. */
public final class StarlingCertificates {
  static final String HOST = "127.0.0.1";

  private StarlingCertificates() {}

  public static void main(String[] arguments) throws IOException {
    PrivateAuthority.open(Path.of(arguments[0])).issue(HOST, List.of(), Duration.ofDays(1));
  }
}
