package dev.starling.beam.launch;

import static dev.starling.beam.launch.Platform.BOUND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Two voters and a leaf, with TLS and disks. One of them runs on the JVM of another platform. */
@Tag("long")
@EnabledIfSystemProperty(
    named = "starling.platform",
    matches = "arm64|windows",
    disabledReason = "it needs the JVMs of ./test --long platforms")
class PlatformsTest {
  private static final Platform EMULATED =
      new Platform(
          System.getProperty("starling.platform"), System.getProperty("starling.platform.java"));
  private static final String BASE = "base@127.0.0.1";
  private static final String VOTER = "voter@127.0.0.1";
  private static final String TRUCK = "truck@127.0.0.1";
  private static final String LOCK = "/locks/crane?ttlMs=3600000";
  private static final JsonMapper JSON = new JsonMapper();
  private static final List<String> ORDERS =
      IntStream.range(0, 20).mapToObj(i -> "to Köln, gate " + i).toList();

  @TempDir private static Path certificates;
  @TempDir private Path directory;

  /** The emulated node starts first, and therefore serves this port. */
  private final int epmdPort = Ports.free();

  private final List<StarlingProcess> started = new ArrayList<>();
  private final ObjectNode written = JSON.createObjectNode();

  @RegisterExtension
  final TestExecutionExceptionHandler showLogs =
      (context, failure) -> {
        started.forEach(node -> failure.addSuppressed(new AssertionError(node.output())));
        throw failure;
      };

  @BeforeAll
  static void checkThePlatformAndMakeCertificates() {
    assertContains(
        EMULATED.isWindows() ? "os.name = Windows" : "os.arch = aarch64", EMULATED.properties());
    // Only Windows has its own rules for the permissions of these files.
    Platform maker = EMULATED.isWindows() ? EMULATED : Platform.NATIVE;
    Command.Result made = maker.run(List.of("certs", "--dir", certificates, "127.0.0.1"));
    assertEquals(0, made.exitCode(), made.output());
  }

  @AfterEach
  void killAll() {
    started.forEach(StarlingProcess::close);
  }

  @Test
  void anEmulatedLeafLosesNothingInAKill() throws Exception {
    workAcrossAKill(TRUCK, BASE);
  }

  @Test
  void anEmulatedBaseLosesNothingInAKill() throws Exception {
    workAcrossAKill(BASE, TRUCK);
  }

  private void workAcrossAKill(String name, String peerName) throws Exception {
    StarlingProcess node = start(EMULATED, name);
    assertNativeTransportOnLinux(node);
    assertDirectoryIsLocked(name);
    writeUntilCompacted(node);
    write(node, "last", "only in the new log, from Köln");
    StarlingProcess peer = startOthers(peerName);
    awaitWrittenData(peer);
    String token = takeLock(node).get("token").asString();
    assertLockIsTaken(peer);
    storeOrders(node, peerName);
    storeOrders(peer, name);

    // The node starts alone, so all that it has then comes from its own disk.
    killAll();
    node = start(EMULATED, name);
    assertTrue(hasWrittenData(node), "the data has changed in the restart");
    assertEquals(ORDERS.size(), call(node, "GET", "/outbox").size());
    peer = startOthers(peerName);
    assertOrdersArrive(node, peer);
    assertOrdersArrive(peer, node);
    assertLockIsTaken(peer);
    call(peer, "DELETE", "/locks/crane?token=" + token);
    JsonNode next = takeLock(node);
    assertNotEquals(token, next.get("token").asString());
    call(node, "DELETE", "/locks/crane/" + next.get("lease").asString());
    write(peer, "last", "after the restart");
    awaitWrittenData(node);
    assertLeavesAtASignal(node, peer);
  }

  private StarlingProcess startOthers(String peerName) throws IOException {
    start(Platform.NATIVE, VOTER);
    return start(Platform.NATIVE, peerName);
  }

  private StarlingProcess start(Platform platform, String name) throws IOException {
    StarlingProcess node = platform.start(name, epmdPort, arguments(name));
    started.add(node);
    return node;
  }

  private List<Object> arguments(String name) {
    List<Object> all = new ArrayList<>();
    Collections.addAll(all, "node", "--name", name, "--cookie", "cookie-of-the-platforms");
    Collections.addAll(all, "--inbox", "--data-dir", dataOf(name));
    Collections.addAll(all, "--tls-ca", certificates.resolve("ca.pem"));
    Collections.addAll(all, "--tls-cert", certificates.resolve("127.0.0.1.pem"));
    Collections.addAll(all, "--tls-key", certificates.resolve("127.0.0.1-key.pem"));
    Collections.addAll(all, "--strategy", "epmd", "--hosts", BASE + "," + VOTER);
    all.add(name.equals(TRUCK) ? "--leaf" : "--voters=3");
    return all;
  }

  private Path dataOf(String name) {
    return directory.resolve("data of " + name);
  }

  /** Without the library for its processor, a node would fall back to NIO unnoticed. */
  private static void assertNativeTransportOnLinux(StarlingProcess node) throws IOException {
    if (!EMULATED.isWindows()) {
      Path mappedFiles = Path.of("/proc/" + node.process().pid() + "/maps");
      assertContains("netty_transport_native_epoll_aarch_64", Files.readString(mappedFiles));
    }
  }

  private void assertDirectoryIsLocked(String name) {
    List<Object> arguments = arguments(name);
    Collections.addAll(arguments, "--http", "127.0.0.1:" + Ports.free());
    Command.Result second = EMULATED.run(arguments);
    assertNotEquals(0, second.exitCode());
    assertContains("is in use by process", second.output());
  }

  /** Overwrites two keys until a new snapshot has replaced all files of the journal. */
  private void writeUntilCompacted(StarlingProcess node) throws Exception {
    write(node, "first", "only in the snapshot");
    List<String> before = journalFiles(node);
    assertFalse(before.isEmpty());
    Random random = new Random(1);
    byte[] noise = new byte[45_000];
    for (int i = 0; !Collections.disjoint(before, journalFiles(node)); i++) {
      assertTrue(i < 1_000, "60 MB have led to no compaction: " + journalFiles(node));
      random.nextBytes(noise);
      write(node, "large" + i % 2, Base64.getEncoder().encodeToString(noise));
    }
    List<String> after = journalFiles(node);
    assertTrue(after.stream().anyMatch(file -> file.matches("snapshot-\\d+")), after.toString());
  }

  private List<String> journalFiles(StarlingProcess node) throws IOException {
    try (Stream<Path> files = Files.list(dataOf(node.name()))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(file -> file.matches("(log|snapshot)-.*"))
          .toList();
    }
  }

  private void write(StarlingProcess node, String key, String value) throws Exception {
    client(node).send("PUT", "/api/v1/maps/loads/" + key, JSON.writeValueAsBytes(value));
    written.put(key, value);
  }

  private boolean hasWrittenData(StarlingProcess node) throws Exception {
    return written.equals(call(node, "GET", "/maps/loads"));
  }

  private void awaitWrittenData(StarlingProcess node) {
    Await.until(node.name() + " has the data", BOUND, () -> hasWrittenData(node));
  }

  private static JsonNode takeLock(StarlingProcess node) throws Exception {
    return call(node, "POST", LOCK + "&waitMs=" + BOUND.toMillis());
  }

  private static void assertLockIsTaken(StarlingProcess node) {
    // The status is 503 until there is a leader.
    Await.until(
        "the lock is refused as taken",
        BOUND,
        () -> assertThrows(ApiException.class, () -> call(node, "POST", LOCK)).status() == 409);
  }

  private static void storeOrders(StarlingProcess sender, String to) throws Exception {
    for (String order : ORDERS) {
      Map<String, Object> message = Map.of("to", to, "body", order, "lifetimeMs", 3_600_000);
      client(sender).send("POST", "/api/v1/outbox", JSON.writeValueAsBytes(message));
    }
  }

  private static void assertOrdersArrive(StarlingProcess sender, StarlingProcess receiver) {
    List<String> handled = new ArrayList<>();
    Await.until(
        "the outbox of " + sender.name() + " is empty",
        BOUND,
        () -> {
          for (JsonNode message : call(receiver, "GET", "/inbox?waitMs=1000")) {
            handled.add(message.get("body").asString());
            call(receiver, "DELETE", "/inbox/" + message.get("id").asString());
          }
          return call(sender, "GET", "/outbox").isEmpty();
        });
    assertEquals(ORDERS, handled);
  }

  /** Wine passes SIGINT on as Ctrl-C. */
  private static void assertLeavesAtASignal(StarlingProcess node, StarlingProcess peer)
      throws Exception {
    node.signal(EMULATED.isWindows() ? "-INT" : "-TERM");
    Await.until("the process has ended", BOUND, () -> !node.process().isAlive());
    Await.until(
        "the peer knows that it has left",
        BOUND,
        () -> peer.output().contains(node.name() + " is down: left"));
  }

  private static JsonNode call(StarlingProcess node, String method, String path) throws Exception {
    return client(node).send(method, "/api/v1" + path, new byte[0]);
  }

  private static ApiClient client(StarlingProcess node) {
    return new ApiClient(URI.create(node.url()), null).waiting(BOUND);
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), () -> "no '" + expected + "' in:\n" + text);
  }
}
