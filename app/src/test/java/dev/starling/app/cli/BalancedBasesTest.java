package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.support.Await;
import dev.starling.testkit.support.HttpProgram;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leaf that knows only an address of its bases. It has no way to dial them by name. */
@Tag("slow")
class BalancedBasesTest {
  private static final String TRUCK = "truck@127.0.0.4";
  private static final List<String> BASES = List.of("base@127.0.0.2", "base@127.0.0.3");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /** The old process of a reload closes its sockets, and only the right server name passes. */
  private static final String STRICTER =
      """
          tcp-request inspect-delay 30s
          tcp-request content reject unless { req.ssl_sni localhost }
      global
          hard-stop-after 200ms
      """;

  private record Flow(String from, String to, Priority priority) {}

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final Map<String, Swarm> running = new ConcurrentHashMap<>();
  private final Map<Flow, Integer> sent = new ConcurrentHashMap<>();
  private final Map<Flow, List<Integer>> handled = new ConcurrentHashMap<>();
  private final int basePort = Ports.free();
  private final int publicPort = Ports.free();
  @TempDir private Path folder;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }

  private static SwarmBuilder node(String name) {
    return Swarm.builder()
        .name(name)
        .cookie("x")
        .epmd(EpmdMode.NONE)
        .discoveryGrace(Duration.ofMillis(500));
  }

  private Swarm start(String name) throws InterruptedException {
    SwarmBuilder builder =
        node(name)
            .dataDirectory(folder.resolve(name))
            .tls(
                folder.resolve(name + ".pem"),
                folder.resolve(name + "-key.pem"),
                folder.resolve("ca.pem"));
    if (name.equals(TRUCK)) {
      builder.leaf(true).bases("localhost:" + publicPort);
    } else {
      builder.distPort(basePort).discovery("epmd", Map.of("hosts", String.join(",", BASES)));
    }
    Swarm swarm = open(builder.start());
    swarm
        .comms()
        .onMessage(message -> {
          List<Integer> numbers = handledOf(new Flow(message.from(), name, message.priority()));
          Integer number = message.body().as(Integer.class);
          if (!message.redelivered() || !numbers.contains(number)) {
            numbers.add(number);
          }
        });
    swarm.awaitReady(MINUTE);
    running.put(name, swarm);
    return swarm;
  }

  private List<Integer> handledOf(Flow flow) {
    return handled.computeIfAbsent(flow, first -> new CopyOnWriteArrayList<>());
  }

  private Value next(String from, String to, Priority priority) {
    return Value.from(sent.merge(new Flow(from, to, priority), 1, Integer::sum));
  }

  /** Stores an order on each running base, and a report for each base on the truck. */
  private void storeOrders() {
    running.forEach((from, swarm) -> {
      for (String to : from.equals(TRUCK) ? BASES : List.of(TRUCK)) {
        swarm
            .outbox()
            .send(to, next(from, to, Priority.CRITICAL), Duration.ofHours(1))
            .toCompletableFuture()
            .join();
      }
    });
  }

  private static void during(Callable<?> change, Runnable traffic) throws Exception {
    FutureTask<?> task = new FutureTask<>(change);
    new Thread(task).start();
    Await.until(
        "the change is over",
        () -> {
          traffic.run();
          return task.isDone();
        });
    task.get();
    traffic.run();
  }

  private void assertAllArrive() throws Exception {
    for (Map.Entry<Flow, Integer> each : sent.entrySet()) {
      Flow flow = each.getKey();
      if (running.containsKey(flow.from()) && running.containsKey(flow.to())) {
        Await.until(flow + " arrives", () -> handledOf(flow).contains(each.getValue()));
        assertEquals(
            IntStream.rangeClosed(1, each.getValue()).boxed().toList(),
            handledOf(flow),
            flow::toString);
      }
    }
  }

  private static List<String> connected(Swarm swarm) {
    return swarm.monitor().all().stream()
        .filter(NodeHealth::connected)
        .map(NodeHealth::node)
        .toList();
  }

  private HttpProgram startHaproxy(String more) throws Exception {
    String sections =
        Files.readString(Path.of("../deploy/proxy/haproxy-bases.cfg"))
            .replace("bind :443", "bind 127.0.0.1:" + publicPort)
            .replace("10.0.0.1:9100", "127.0.0.2:" + basePort)
            .replace("10.0.0.2:9100", "127.0.0.3:" + basePort);
    return open(HttpProgram.haproxy(folder, publicPort, sections + more));
  }

  @Tag("full")
  @Test
  void noOrderIsLostThroughAReloadOfHaproxyAndARollout() throws Exception {
    HttpProgram proxy = startHaproxy(STRICTER);
    String dir = "--dir=" + folder;
    assertEquals(
        0, Run.of("certs", BASES.get(0), BASES.get(1), "--also-host=localhost", dir).exitCode());
    assertEquals(0, Run.of("certs", TRUCK, dir).exitCode());
    for (String base : BASES) {
      start(base);
    }
    Swarm truck = start(TRUCK);
    storeOrders();
    assertAllArrive();
    String own = connected(truck).get(0);

    during(
        () -> open(proxy.reloadHaproxy(folder, publicPort)),
        () -> {
          storeOrders();
          var unused = truck.comms().send(own, next(TRUCK, own, Priority.HIGH), Priority.HIGH);
        });
    assertAllArrive();
    assertEquals(List.of(own), connected(truck));

    for (int replaced = 0; replaced < BASES.size(); replaced++) {
      String base = connected(truck).get(0);
      Swarm old = Objects.requireNonNull(running.remove(base));
      during(old::leave, this::storeOrders);
      assertAllArrive();
      during(() -> start(base), this::storeOrders);
      assertAllArrive();
    }
    assertEquals(List.of(own), connected(truck));
  }

  /** A base that may not write refuses its leaves, as one with a full disk does. */
  @Tag("full")
  @Test
  void aRestrictedLeafLooksBehindHaproxyUntilABaseTakesItsWrites() throws Exception {
    String lines = "truck@* restricted to:base@* write:maps/at/*\nbase@* ";
    Rights rights = Rights.parse(lines + "all");
    Swarm refusing =
        open(node(BASES.get(0)).distPort(basePort).rights(Rights.parse(lines + "send")).start());
    List<Value> received = new CopyOnWriteArrayList<>();
    refusing.comms().onMessage(message -> received.add(message.body()));
    List<SwarmEvent> events = new CopyOnWriteArrayList<>();
    refusing.subscribe(events::add);
    startHaproxy("");
    Swarm truck =
        open(node(TRUCK).leaf(true).rights(rights).bases("127.0.0.1:" + publicPort).start());
    Await.until("it has a base", () -> connected(refusing).contains(TRUCK));
    truck.map("at", String.class, String.class).put("k", "gate").toCompletableFuture().join();

    long dials = truck.counters().getOrDefault("dials", 0L);
    List<Value> reports = new CopyOnWriteArrayList<>();
    Runnable report =
        () -> {
          reports.add(Value.of(reports.size()));
          var unused =
              truck.comms().send(BASES.get(0), Value.of(reports.size() - 1), Priority.HIGH);
        };
    Await.until(
        "it has met the same base again",
        () -> {
          report.run();
          return truck.counters().getOrDefault("dials", 0L) > dials;
        });
    assertEquals(OptionalLong.of(1), truck.unsentWrites());
    Swarm sound = open(node(BASES.get(1)).distPort(basePort).rights(rights).start());
    Await.until(
        "the write is confirmed",
        () -> {
          report.run();
          return truck.unsentWrites().orElseThrow() == 0;
        });

    assertEquals(Map.of("k", "gate"), sound.map("at", String.class, String.class).asMap());
    Await.until("all reports have arrived", () -> reports.equals(received));
    assertEquals(
        List.of(), events.stream().filter(SwarmEvent.ConnectionRefused.class::isInstance).toList());
  }

  @Test
  void aCallOfTheOtherBaseFailsWithoutDeclaringItDown() throws Exception {
    Swarm near = open(node(BASES.get(0)).distPort(basePort).start());
    String far = open(node(BASES.get(1)).distPort(basePort).start()).self().name();
    near.connect(far).toCompletableFuture().join();
    Swarm truck = open(node(TRUCK).leaf(true).bases("127.0.0.2:" + basePort).start());
    Await.until("it sees both", () -> truck.monitor().all().size() == 2);
    List<SwarmEvent> events = new CopyOnWriteArrayList<>();
    truck.subscribe(events::add);

    Exception failure =
        assertThrows(
            CompletionException.class,
            truck.call(far, "erlang", "nodes", List.of(), MINUTE).toCompletableFuture()::join);
    truck.call(BASES.get(0), "erlang", "nodes", List.of(), MINUTE).toCompletableFuture().join();

    assertTrue(failure.toString().contains("an address of its own"), failure::toString);
    assertEquals(NodeStatus.HEALTHY, truck.monitor().health(far).orElseThrow().status());
    assertTrue(events.stream().noneMatch(SwarmEvent.NodeDown.class::isInstance), events::toString);
  }

  @Test
  void anAddressIsAProblemUntilABaseAnswersAndCriticalMessagesWaitForThat() throws Exception {
    String address = "127.0.0.2:" + basePort;
    Swarm truck = open(node(TRUCK).leaf(true).bases(address).start());
    var early = truck.comms().send(BASES.get(0), Value.of("hello"), Priority.CRITICAL);
    Await.until(
        "it is listed",
        () -> truck.problems().stream().anyMatch(it -> it.subject().equals(address)));

    open(node(BASES.get(0)).distPort(basePort).start()).comms().onMessage(message -> {});

    assertEquals(SendOutcome.DELIVERED, early.completion().toCompletableFuture().join());
    Await.until("it is solved", () -> truck.problems().isEmpty());
  }

  @Tag("full")
  @Test
  void theDoctorNamesTheAddressThatFails() {
    open(node(BASES.get(0)).distPort(basePort).start());

    ByteArrayOutputStream log = new ByteArrayOutputStream();
    StreamHandler console = new StreamHandler(log, new SimpleFormatter());
    Logger.getLogger("").addHandler(console);

    Run doctor = doctor("--bases=127.0.0.2:" + basePort + ", 127.0.0.3:" + basePort);
    console.flush();
    String out = doctor.out();
    String rest = doctor.err() + log.toString(StandardCharsets.UTF_8);

    assertTrue(out.contains("WRONG  bases       127.0.0.3:" + basePort), out);
    assertTrue(out.contains("ok     found       " + BASES.get(0)), out);
    assertFalse(rest.contains("127.0.0.3:"), rest);
  }

  @Test
  @Tag("full")
  void theDoctorSaysWhichCertificateItNeeds() {
    assertEquals(0, Run.of("certs", TRUCK, "--dir=" + folder).exitCode());

    String out =
        doctor(
                "--bases=127.0.0.2:" + basePort,
                "--tls-cert=" + folder.resolve(TRUCK + ".pem"),
                "--tls-key=" + folder.resolve(TRUCK + "-key.pem"),
                "--tls-ca=" + folder.resolve("ca.pem"))
            .out();

    assertTrue(out.contains("starling certs workshop"), out);
    assertTrue(out.contains("--name doctor@workshop"), out);
  }

  @ParameterizedTest
  @ValueSource(strings = {"base@127.0.0.2", "base@127.0.0.3"})
  @Tag("full")
  void theDoctorExaminesTheBaseThatAnswersAtTheAddress(String asked) throws Exception {
    String base = BASES.get(0);
    assertEquals(0, Run.of("certs", base, "--also-host=127.0.0.5", "--dir=" + folder).exitCode());
    assertEquals(0, Run.of("certs", "workshop", "--dir=" + folder).exitCode());
    Path rights =
        Files.writeString(folder.resolve("rights"), "base@127.0.0.* all\ntruck*@fleet send-own\n");
    open(
        node(base)
            .listen("127.0.0.5")
            .distPort(basePort)
            .rightsFile(rights)
            .tls(
                folder.resolve(base + ".pem"),
                folder.resolve(base + "-key.pem"),
                folder.resolve("ca.pem"))
            .start());

    Run run =
        Run.of(
            "doctor",
            asked,
            "--name=doctor@workshop",
            "--cookie=x",
            "--leaf",
            "--epmd=none",
            "--strategy=none",
            "--bases=127.0.0.5:" + basePort,
            "--tls-cert=" + folder.resolve("workshop.pem"),
            "--tls-key=" + folder.resolve("workshop-key.pem"),
            "--tls-ca=" + folder.resolve("ca.pem"));

    String out = run.out() + run.err();
    assertEquals(0, run.exitCode(), out);
    assertTrue(out.contains(base + " answers at 127.0.0.5:" + basePort), out);
    assertEquals(!asked.equals(base), out.contains("in place of " + asked), out);
    assertTrue(out.contains("differs by less than a minute"), out);
    assertTrue(out.contains("passes in both directions"), out);
  }

  @Test
  void theDoctorBlamesTheAddressAndNotTheNameIfNoBaseAnswers() {
    Run run = doctor(BASES.get(0), "--bases=127.0.0.5:" + basePort);

    assertEquals(1, run.exitCode());
    assertTrue(run.out().startsWith("WRONG  bases       127.0.0.5:" + basePort), run.out());
    assertEquals(1, run.out().lines().count(), run.out());
  }

  @Test
  @Tag("full")
  void aBalancerThatClosesMayHaveNoBase() throws Exception {
    ServerSocket balancer = open(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    balancer.setSoTimeout((int) MINUTE.toMillis());
    Swarm truck =
        open(node(TRUCK).leaf(true).bases("127.0.0.1:" + balancer.getLocalPort()).start());

    balancer.accept().close();

    Await.until("it says so", () -> truck.problems().toString().contains("no running base"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "depot",
        "depot:0",
        "depot:65536",
        ":443",
        "base@depot:443",
        "tls://depot:443",
        "::1:443",
        "[depot]:443",
        "10.0.0.256:443",
        "a..b:443",
        "a:1,b:2"
      })
  void aMalformedAddressIsRefused(String address) {
    String why =
        assertThrows(IllegalArgumentException.class, () -> node(TRUCK).bases(address)).toString();
    assertTrue(why.contains("bases: \"" + address + "\" is not usable; accepted: HOST:PORT"), why);
  }

  @Test
  void onlyALeafHasBasesAndNotTooMany() {
    String why =
        assertThrows(IllegalArgumentException.class, node(TRUCK).bases("[::1]:443")::start)
            .toString();
    assertTrue(why.contains("only a leaf"), why);
    String[] many =
        IntStream.rangeClosed(1, 33).mapToObj(port -> "a:" + port).toArray(String[]::new);
    assertThrows(IllegalArgumentException.class, () -> node(TRUCK).bases(many));
  }

  private static Run doctor(String... options) {
    Stream<String> common =
        Stream.of(
            "doctor", "--name=" + TRUCK, "--cookie=x", "--leaf", "--epmd=none", "--strategy=none");
    return Run.of(Stream.concat(common, Stream.of(options)).toArray(String[]::new));
  }
}
