package dev.starling.benchmarks.fleet;

import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The files of {@code starling certs} for a fleet. The broker and its clients use them, too. */
final class Certificates {
  private static final Path FOLDER = Path.of(System.getProperty("fleet.certs"));

  private final List<SslContext> vehicles = new ArrayList<>();

  /** Makes the certificates that earlier runs have not made. */
  Certificates(Options options) throws IOException, InterruptedException {
    if (!options.tls()) {
      return;
    }
    List<String> missing =
        Stream.concat(
                IntStream.range(0, options.bases()).mapToObj(Base::name),
                IntStream.range(0, options.vehicles()).mapToObj(Vehicle::node))
            .filter(name -> !Files.exists(certificate(name)))
            .toList();
    if (!missing.isEmpty()) {
      issue(missing);
    }
    for (int i = 0; i < options.vehicles(); i++) {
      vehicles.add(load(Vehicle.node(i)));
    }
  }

  private static void issue(List<String> names) throws IOException, InterruptedException {
    Process certs =
        new ProcessBuilder(
                System.getProperty("fleet.starling"),
                "certs",
                "--dir=" + FOLDER,
                "--days=1825",
                "--names-from=" + Files.write(Path.of("names"), names))
            .redirectOutput(Path.of("certs.log").toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    if (certs.waitFor() != 0) {
      throw new IOException("starling certs has failed");
    }
  }

  /**
   * A stand-in has to be much faster than the server that it measures, so it uses BoringSSL and
   * does not check the server's certificate. It offers one key exchange, so all servers use that.
   */
  private static SslContext load(String node) throws SSLException {
    return SslContextBuilder.forClient()
        .sslProvider(SslProvider.OPENSSL)
        .protocols("TLSv1.3")
        .option(OpenSslContextOption.GROUPS, new String[] {"x25519"})
        .option(OpenSslContextOption.USE_TASKS, false)
        .endpointIdentificationAlgorithm(null)
        .keyStoreType("JKS") // The default type takes 0.1 s to encrypt each key.
        .trustManager(InsecureTrustManagerFactory.INSTANCE)
        .keyManager(certificate(node).toFile(), key(node).toFile())
        .build();
  }

  /** Returns null without TLS. */
  @Nullable SslContext ofVehicle(int index) {
    return vehicles.isEmpty() ? null : vehicles.get(index);
  }

  static Path certificate(String node) {
    return FOLDER.resolve(node + ".pem");
  }

  static Path key(String node) {
    return FOLDER.resolve(node + "-key.pem");
  }

  static Path authority() {
    return FOLDER.resolve("ca.pem");
  }
}
