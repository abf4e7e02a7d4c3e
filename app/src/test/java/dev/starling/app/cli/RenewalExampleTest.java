package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.erldist.support.Ports;
import dev.starling.erldist.tls.PemFiles;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the vehicle of {@code examples/renewal} in a process of its own. */
@Tag("full")
class RenewalExampleTest {
  private static final String TRUCK = "truck1@fleet";
  private static final String COOKIE = "renewal-example-test";

  @TempDir Path folder;
  private int reports;

  @Test
  void installsOnlyACertificateThatFits() throws Exception {
    Path office = folder.resolve("certs");
    Path vehicle = Files.createDirectory(folder.resolve("truck1"));
    certs(office, "127.0.0.1", TRUCK);
    for (String file : List.of("ca.pem", TRUCK + ".pem", TRUCK + "-key.pem")) {
      Files.copy(office.resolve(file), vehicle.resolve(file));
    }
    int port = Ports.free();
    try (Swarm base = startBase(office, port)) {
      SharedMap<String, String> map = base.map("certs", String.class, String.class);
      Process truck = startTruck(vehicle, port);
      try {
        for (int round = 0; round < 2; round++) {
          String present = read(vehicle.resolve(TRUCK + ".pem"));
          offer(map, "nonsense", "kept");
          offer(map, ofAnotherName(office), "not for " + TRUCK);
          offer(map, ofAnotherAuthority(office, round), "not trusted here");
          assertEquals(present, read(vehicle.resolve(TRUCK + ".pem")));

          certs(office, "--keep-key", TRUCK);
          String renewed = read(office.resolve(TRUCK + ".pem"));
          awaitTag(base, "refused: .*not trusted here.*");
          offer(map, renewed, "installed");
          var end = PemFiles.certificates(office.resolve(TRUCK + ".pem")).get(0).getNotAfter();
          awaitTag(base, "installed, expires " + end.toInstant());
          assertEquals(renewed, read(vehicle.resolve(TRUCK + ".pem")));
        }
        certs(office, TRUCK);
        offer(map, read(office.resolve(TRUCK + ".pem")), "is not the key of the certificate");
        awaitTag(base, "refused: truck1@fleet-key.pem is not the key .*");
      } finally {
        truck.destroyForcibly().waitFor();
      }
    }
  }

  /** A certificate that follows a revocation is backdated less than others. */
  @Test
  void installsARenewalThatStartsEarlierIfItEndsLater() throws Exception {
    Path office = folder.resolve("certs");
    Path vehicle = Files.createDirectory(folder.resolve("truck1"));
    certs(office, "127.0.0.1", TRUCK);
    try (Stream<Path> files = Files.list(office)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.copy(file, vehicle.resolve(file.getFileName()));
      }
    }
    certs(vehicle, "--revoke", TRUCK);
    certs(vehicle, "--days=30", TRUCK);
    Files.writeString(vehicle.resolve("ca.pem"), read(office.resolve("ca.pem")));
    Files.writeString(office.resolve(TRUCK + ".pem"), read(vehicle.resolve(TRUCK + ".pem")));
    int port = Ports.free();
    try (Swarm base = startBase(office, port)) {
      SharedMap<String, String> map = base.map("certs", String.class, String.class);
      Process truck = startTruck(vehicle, port);
      try {
        certs(office, "--keep-key", "--days=20", TRUCK);
        offer(map, read(office.resolve(TRUCK + ".pem")), "is older");
        certs(office, "--keep-key", "--days=40", TRUCK);
        offer(map, read(office.resolve(TRUCK + ".pem")), "installed");
      } finally {
        truck.destroyForcibly().waitFor();
      }
    }
  }

  private static String ofAnotherName(Path office) throws IOException {
    Path file = office.resolve("truck2@fleet.pem");
    Files.writeString(file, read(office.resolve(TRUCK + ".pem")));
    certs(office, "--keep-key", "truck2@fleet");
    return read(file);
  }

  private String ofAnotherAuthority(Path office, int round) throws IOException {
    Path other = folder.resolve("other" + round);
    certs(other, TRUCK);
    Files.writeString(
        other.resolve("ca.pem"), read(other.resolve("ca.pem")) + read(office.resolve("ca.pem")));
    Files.writeString(other.resolve(TRUCK + ".pem"), read(office.resolve(TRUCK + ".pem")));
    certs(other, "--keep-key", TRUCK);
    return read(other.resolve(TRUCK + ".pem"));
  }

  private void offer(SharedMap<String, String> map, String text, String expected) throws Exception {
    map.put("truck1", text).toCompletableFuture().join();
    reports++;
    Await.until("the truck answers", () -> output().size() >= reports);
    assertTrue(output().get(reports - 1).contains(expected), output().toString());
  }

  private static void awaitTag(Swarm base, String pattern) throws Exception {
    Await.until(
        "the tag is " + pattern,
        () -> base.monitor().tags(TRUCK).getOrDefault("renewal", "").matches(pattern));
  }

  private List<String> output() {
    String text = read(folder.resolve("output"));
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
  }

  private static Swarm startBase(Path office, int port) {
    return Swarm.builder()
        .name("base@127.0.0.1")
        .cookie(COOKIE)
        .epmd(EpmdMode.NONE)
        .distPort(port)
        .leaveTimeout(Duration.ofSeconds(1))
        .rights(
            Rights.parse(
                "unlisted refuse\nbase@* all\ntruck*@fleet restricted read:maps/certs/{name} tag:renewal"))
        .tls(
            office.resolve("127.0.0.1.pem"),
            office.resolve("127.0.0.1-key.pem"),
            office.resolve("ca.pem"))
        .start();
  }

  private Process startTruck(Path vehicle, int port) throws IOException {
    Path cookie = Files.writeString(folder.resolve(".erlang.cookie"), COOKIE);
    Files.setPosixFilePermissions(cookie, PosixFilePermissions.fromString("r--------"));
    ProcessBuilder truck =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                Path.of("..", "examples", "renewal", "Renewal.java").toString(),
                TRUCK,
                "127.0.0.1:" + port,
                vehicle.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .redirectOutput(folder.resolve("output").toFile());
    truck.environment().put("HOME", folder.toString());
    return truck.start();
  }

  private static void certs(Path directory, String... words) {
    Run run =
        Run.of(
            Stream.concat(Stream.of("certs", "--dir=" + directory), Stream.of(words))
                .toArray(String[]::new));
    assertEquals(0, run.exitCode(), run.err());
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
