package dev.starling.erldist.epmd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.epmd.EpmdException.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which process serves the EPMD, where nodes register, and what happens when the EPMD ends.
 */
class EpmdServiceTest {
  private final Host host = newHost();

  private static Host newHost() {
    try {
      return new Host();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @AfterEach
  void close() {
    host.close();
  }

  @Test
  void servesAnEpmdIfThereIsNone() {
    host.member(EpmdPolicy.AUTO).register("a", 5001);
    host.member(EpmdPolicy.AUTO).register("b", 5002);
    assertEquals(List.of("a", "b"), host.names("127.0.0.1"));
  }

  @Test
  void servesOnTheIpv6LoopbackAsWell() {
    Host.assumeIpv6();
    host.member(EpmdPolicy.AUTO).register("a", 5001);
    assertEquals(List.of("a"), host.names("::1"));
  }

  @Test
  void listensOnTheOwnAddressWhenTheRegistrationCompletes() throws Exception {
    InetAddress own = InetAddress.getByName("127.0.0.2");
    Host.Member member = host.member(builder -> builder.addresses(List.of(own)));
    CompletionStage<Integer> connected =
        member
            .service()
            .register("a", 5001, false)
            .thenApply(registered -> {
              // Runs on the event loop: nothing that comes later on it has happened yet.
              try (Socket socket = new Socket(own, host.port())) {
                return socket.getPort();
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            });
    assertEquals(host.port(), Loop.await(connected));
  }

  @Test
  @Tag("slow")
  void registrationIsRetriedIfTheEpmdRespondsLate() throws Exception {
    try (ServerSocket busy =
        new ServerSocket(host.port(), 10, InetAddress.getByName("127.0.0.1"))) {
      Host.Member member = host.member(builder -> builder.timeout(Duration.ofSeconds(2)));
      CompletionStage<Void> registration = member.service().register("a", 5001, false);
      try (RawSocket unanswered = new RawSocket(busy.accept())) {
        RawSocket second = new RawSocket(busy.accept());
        assertTrue(second.read(3).endsWith("78"), "a registration again");
        second.send("76 00 00000007");
        Loop.await(registration);
        assertTrue(unanswered.readAll().startsWith("00"), "the first attempt is closed");
        second.close();
      }
    }
  }

  @Test
  void usesAnExistingEpmd() {
    EpmdServer server = host.serve();
    host.member(EpmdPolicy.AUTO).register("a", 5001);
    assertEquals(List.of("a"), host.names("127.0.0.1"));
    host.stop(server);
  }

  @Test
  void oneOfManyConcurrentStartsServesTheEpmd() throws Exception {
    List<CompletionStage<Void>> registered = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      EpmdService service = host.member(EpmdPolicy.AUTO).service();
      registered.add(service.register("n" + i, 5000 + i, false));
    }
    registered.forEach(Loop::await);
    assertEquals(8, host.names("127.0.0.1").size());
  }

  @Test
  void anotherNodeTakesOverWhenTheServingNodeEnds() throws Exception {
    Host.Member first = host.member(EpmdPolicy.AUTO).register("first", 5000);
    for (String name : List.of("a", "b", "c", "d")) {
      host.member(EpmdPolicy.AUTO).register(name, 5001);
    }
    first.leave();
    Await.until(
        "all are registered again",
        () -> host.names("127.0.0.1").equals(List.of("a", "b", "c", "d")));
  }

  @Test
  void takesOverWhenAnExternalEpmdEnds() throws Exception {
    EpmdServer server = host.serve();
    host.member(EpmdPolicy.AUTO).register("a", 5001);
    host.stop(server);
    Await.until("a serves its own EPMD", () -> host.names("127.0.0.1").equals(List.of("a")));
  }

  @Test
  void externalPolicyWaitsForTheNextEpmd() throws Exception {
    EpmdServer server = host.serve();
    host.member(EpmdPolicy.EXTERNAL).register("a", 5001);
    host.stop(server);
    assertEquals(List.of(), host.names("127.0.0.1"));
    EpmdServer next = host.serve();
    Await.until("a is registered again", () -> host.names("127.0.0.1").equals(List.of("a")));
    host.stop(next);
  }

  @Test
  void externalPolicyFailsWithoutEpmd() {
    EpmdException e = registrationFailure(host.member(EpmdPolicy.EXTERNAL), Kind.REFUSED);
    assertTrue(e.getMessage().contains("127.0.0.1:" + host.port()), e.getMessage());
  }

  @Test
  void takenNameIsRefused() {
    host.member(EpmdPolicy.AUTO).register("a", 5001);
    EpmdException e = registrationFailure(host.member(EpmdPolicy.AUTO), Kind.NAME_REFUSED);
    assertTrue(e.getMessage().contains("\"a\""), e.getMessage());
  }

  @Test
  void releasedNameCanBeRegisteredImmediately() {
    Host.Member serving = host.member(EpmdPolicy.AUTO).register("serving", 5000);
    host.member(EpmdPolicy.AUTO).register("a", 5001).leave();
    host.member(EpmdPolicy.AUTO).register("a", 5002);
    assertEquals(List.of("a", "serving"), host.names("127.0.0.1"));
    assertEquals(
        5002,
        Loop.await(serving.service().resolve("a@127.0.0.1")).getPort(),
        "the new registration is used");
  }

  @Test
  void canRegisterOnlyOnce() {
    Host.Member member = host.member(EpmdPolicy.AUTO).register("a", 5001);
    Loop.failureOf(IllegalStateException.class, member.service().register("b", 5002, false));
  }

  @Test
  void registrationFailsIfAnotherServerUsesThePort() throws Exception {
    try (ServerSocket silent =
        new ServerSocket(host.port(), 10, InetAddress.getByName("127.0.0.1"))) {
      assertTrue(silent.isBound());
      Host.Member member = host.member(builder -> builder.timeout(Duration.ofMillis(100)));
      registrationFailure(member, Kind.TIMEOUT);
    }
  }

  @Test
  @Tag("slow")
  void firstRegistrationIsRetriedAfterATimeout() throws Exception {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    try (ServerSocket slow = new ServerSocket(host.port(), 10, loopback)) {
      Host.Member member = host.member(builder -> builder.timeout(Duration.ofSeconds(2)));
      slow.setSoTimeout(20_000);
      CompletableFuture<Void> registered =
          member.service().register("a", 5000, false).toCompletableFuture();
      Socket first = slow.accept();
      Socket second = slow.accept();
      // ALIVE2_X_RESP: success, creation 7.
      second.getOutputStream().write(new byte[] {118, 0, 0, 0, 0, 7});
      Loop.await(registered);
      first.close();
      second.close();
    }
  }

  @Test
  void ipv6LoopbackIsOptional() throws Exception {
    Host.assumeIpv6();
    try (ServerSocket other = new ServerSocket(host.port(), 10, InetAddress.getByName("::1"))) {
      assertTrue(other.isBound());
      host.member(EpmdPolicy.AUTO).register("a", 5000);
      assertEquals(List.of("a"), host.names("127.0.0.1"));
    }
  }

  @Test
  void withoutEpmdFixedPortsAreUsed() {
    Host.Member member =
        host.member(builder ->
            builder
                .mode(EpmdPolicy.NONE)
                .fixedPorts(FixedPorts.of(Map.of("a@127.0.0.1", 7001, "b@127.0.0.1", 7000))));
    member.register("a", 7001);
    assertEquals(List.of(), host.names("127.0.0.1"), "nothing is served");
    assertEquals(7001, Loop.await(member.service().resolve("a@127.0.0.1")).getPort());
    assertEquals(7000, Loop.await(member.service().resolve("b@127.0.0.1")).getPort());
  }

  @Test
  void withoutEpmdAndPortTheNodeIsNotFound() {
    EpmdService service = host.member(EpmdPolicy.NONE).service();
    ConnectException e = Loop.failureOf(ConnectException.class, service.resolve("a@127.0.0.1"));
    assertEquals(ConnectFailure.NOT_IN_EPMD, e.failure());
    assertEquals("a@127.0.0.1: " + e.reason(), e.getMessage());
  }

  @Test
  void fixedPortsNeedAKnownHostAndAValidName() {
    FixedPorts ports = FixedPorts.common(7000);
    EpmdService service =
        host.member(builder ->
                builder
                    .mode(EpmdPolicy.NONE)
                    .fixedPorts(ports)
                    .lookup(name -> {
                      throw new UnknownHostException(name);
                    }))
            .service();
    for (String node : List.of("a@nowhere", "no-host")) {
      ConnectException e = Loop.failureOf(ConnectException.class, service.resolve(node));
      assertEquals(ConnectFailure.UNREACHABLE, e.failure());
    }
  }

  @Test
  void servesTheAddressesOfTheNode() throws Exception {
    host.memberAt("127.0.0.2").register("a", 5001);
    Await.until(
        "the EPMD answers at this address", () -> host.names("127.0.0.2").equals(List.of("a")));
    assertEquals(List.of("a"), host.names("127.0.0.1"));
  }

  @Test
  void forwardsLookupsToAnEpmdThatListensOnLoopbackOnly() throws Exception {
    Host.Member table = host.member(EpmdPolicy.AUTO).register("a", 5001);
    Host.Member elsewhere = host.memberAt("127.0.0.2").register("b", 5002);
    Await.until(
        "the EPMD answers at this address",
        () -> host.names("127.0.0.2").equals(List.of("a", "b")));
    assertEquals(5001, Loop.await(elsewhere.service().resolve("a@127.0.0.2")).getPort());
    ConnectException unknown =
        Loop.failureOf(ConnectException.class, elsewhere.service().resolve("c@127.0.0.2"));
    assertEquals(ConnectFailure.NOT_IN_EPMD, unknown.failure());
    try (RawSocket socket = RawSocket.connect(host.at("127.0.0.2"))) {
      socket.send("0010 78 1388 4d 00 0006 0005 0003 666f6f 0000");
      assertEquals("760100000063", socket.readAll(), "nodes register on loopback");
    }

    table.leave();
    Await.until("b took over", () -> host.names("127.0.0.2").equals(List.of("b")));
    assertEquals(List.of("b"), host.names("127.0.0.1"));
  }

  @Test
  @Tag("slow")
  void releasedAddressIsTakenOver() throws Exception {
    host.member(EpmdPolicy.AUTO).register("a", 5001);
    Host.Member b = host.memberAt("127.0.0.2").register("b", 5002);
    Await.until("b answers there", () -> !host.names("127.0.0.2").isEmpty());
    host.memberAt("127.0.0.2").register("c", 5003);
    b.leave();
    Await.until("c answers there", () -> host.names("127.0.0.2").equals(List.of("a", "c")));
  }

  @Test
  void portComesFromTheEnvironment() {
    assertEquals(4369, EpmdService.Builder.portFrom(Map.of()));
    assertEquals(4369, EpmdService.Builder.portFrom(Map.of("ERL_EPMD_PORT", "")));
    assertEquals(14369, EpmdService.Builder.portFrom(Map.of("ERL_EPMD_PORT", "14369")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "0", "65536", "-1", "4369 "})
  void errorForAnInvalidPortNamesTheVariable(String value) {
    Map<String, String> environment = Map.of("ERL_EPMD_PORT", value);
    IllegalArgumentException e =
        assertThrows(
            IllegalArgumentException.class, () -> EpmdService.Builder.portFrom(environment));
    assertEquals(
        "ERL_EPMD_PORT is \"" + value + "\"; a port from 1 to 65535 is accepted", e.getMessage());
  }

  @Test
  void invalidOptionsAreRefused() {
    try (Loop loop = new Loop()) {
      EpmdService.Builder builder = EpmdService.builder(loop.eventLoop());
      assertThrows(IllegalArgumentException.class, () -> builder.port(65536));
      assertThrows(IllegalArgumentException.class, () -> builder.timeout(Duration.ZERO));
    }
    assertThrows(IllegalArgumentException.class, () -> FixedPorts.common(0));
  }

  @Test
  void wildcardMeansAllAddressesOfTheHost() throws Exception {
    Collection<InetAddress> addresses = EpmdService.Builder.addressesOfHost();
    assertTrue(addresses.contains(Addresses.LOOPBACK_IPV4), addresses.toString());
    assertTrue(addresses.stream().noneMatch(InetAddress::isAnyLocalAddress));
  }

  private static EpmdException registrationFailure(Host.Member member, Kind kind) {
    EpmdException e =
        Loop.failureOf(EpmdException.class, member.service().register("a", 5001, false));
    assertEquals(kind, e.kind(), e.getMessage());
    return e;
  }
}
