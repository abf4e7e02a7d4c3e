package dev.starling.erldist.epmd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how node names are resolved to socket addresses. */
class EpmdResolverTest {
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
  void asksTheEpmdOfTheHostInTheName() {
    EpmdService service = host.member(EpmdPolicy.AUTO).register("a", 5001).service();
    assertEquals(
        new InetSocketAddress("127.0.0.1", 5001), Loop.await(service.resolve("a@127.0.0.1")));
    assertEquals(5001, Loop.await(service.resolve("a@localhost")).getPort());
  }

  @Test
  void hostCanBeAnIpv6Address() {
    Host.assumeIpv6();
    EpmdService service = host.member(EpmdPolicy.AUTO).register("a", 5001).service();
    assertEquals(new InetSocketAddress("::1", 5001), Loop.await(service.resolve("a@::1")));
  }

  @Test
  void guessesPortsFromTheListOfAHostWithManyNodes() throws IOException {
    EpmdService service = host.member(EpmdPolicy.AUTO).register("n0", 5000).service();
    // It forwards lookups, so they need a request as if the table were in another process.
    host.memberAt("127.0.0.2").register("n1", 5001);
    for (int i = 2; i <= 16; i++) {
      host.member(EpmdPolicy.AUTO).register("n" + i, 5000 + i);
    }
    assertNull(service.guess("n16@127.0.0.2"));

    // Lookups that wait for another one are answered from the list.
    for (int round = 0; round < 100 && service.guess("n16@127.0.0.2") == null; round++) {
      Stream.of("n1", "n2", "n3")
          .map(name -> service.resolve(name + "@127.0.0.2"))
          .toList()
          .forEach(Loop::await);
    }

    assertEquals(new InetSocketAddress("127.0.0.2", 5016), service.guess("n16@127.0.0.2"));
    assertNull(service.guess("n17@127.0.0.2"));
    assertNull(service.guess("n16@127.0.0.1"));
  }

  @Test
  void bothDialsAfterADeathNeedNoListOfNames() {
    EpmdService service = host.member(EpmdPolicy.AUTO).register("b-1", 5001).service();
    service.handleConnected("b@127.0.0.1");

    ConnectException first = failure(ConnectFailure.NOT_IN_EPMD, service.resolve("b@127.0.0.1"));
    ConnectException second = failure(ConnectFailure.NOT_IN_EPMD, service.resolve("b@127.0.0.1"));
    ConnectException next = failure(ConnectFailure.NOT_IN_EPMD, service.resolve("b@127.0.0.1"));
    assertEquals(List.of(), first.nodesFound());
    assertEquals(List.of(), second.nodesFound());
    assertEquals(List.of("b-1@127.0.0.1"), next.nodesFound());
  }

  @Test
  void unregisteredNodeIsReported() {
    EpmdService service = host.member(EpmdPolicy.AUTO).register("a", 5001).service();
    ConnectException e = failure(ConnectFailure.NOT_IN_EPMD, service.resolve("b@127.0.0.1"));
    assertEquals("b@127.0.0.1: " + e.reason(), e.getMessage());
  }

  @Test
  void missingEpmdIsReported() {
    EpmdService service = host.member(EpmdPolicy.AUTO).service();
    ConnectException e = failure(ConnectFailure.EPMD_UNREACHABLE, service.resolve("a@127.0.0.1"));
    assertEquals(-1, e.getMessage().indexOf("ERL_EPMD_PORT"), "each rollout causes this failure");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "@host", "a@", "a@b@c", "a@ho st"})
  void invalidNodeNameIsReported(String name) {
    EpmdService service = host.member(EpmdPolicy.AUTO).service();
    failure(ConnectFailure.UNREACHABLE, service.resolve(name));
  }

  @Test
  void silentEpmdTimesOut() throws Exception {
    try (ServerSocket silent =
        new ServerSocket(host.port(), 10, InetAddress.getByName("127.0.0.1"))) {
      assertTrue(silent.isBound());
      EpmdService service =
          host.member(builder -> builder.timeout(Duration.ofMillis(100))).service();
      failure(ConnectFailure.TIMEOUT, service.resolve("a@127.0.0.1"));
    }
  }

  @Test
  void otherServerOnTheEpmdPortIsReported() throws Exception {
    try (ServerSocket other =
        new ServerSocket(host.port(), 10, InetAddress.getByName("127.0.0.1"))) {
      EpmdService service = host.member(EpmdPolicy.AUTO).service();
      CompletionStage<InetSocketAddress> stage = service.resolve("a@127.0.0.1");
      try (RawSocket socket = new RawSocket(other.accept())) {
        socket.send("485454502f");
        failure(ConnectFailure.PROTOCOL_ERROR, stage);
      }
    }
  }

  @Test
  void lastKnownPortIsUsedWhileTheEpmdIsDown() {
    EpmdServer server = host.serve(new AnyName(5001));
    EpmdService service = host.member(EpmdPolicy.AUTO).service();
    Loop.await(service.resolve("a@127.0.0.1"));
    host.stop(server);
    assertEquals(5001, Loop.await(service.resolve("a@127.0.0.1")).getPort());

    EpmdServer next = host.serve(new AnyName(5002));
    assertEquals(5002, Loop.await(service.resolve("a@127.0.0.1")).getPort());
    host.stop(next);
    assertEquals(5002, Loop.await(service.resolve("a@127.0.0.1")).getPort());
  }

  @Test
  void unregisteredNodeClearsTheLastKnownPort() {
    EpmdServer server = host.serve(new AnyName(5001));
    EpmdService service = host.member(EpmdPolicy.AUTO).service();
    Loop.await(service.resolve("a@127.0.0.1"));
    host.stop(server);
    EpmdServer empty = host.serve();
    failure(ConnectFailure.NOT_IN_EPMD, service.resolve("a@127.0.0.1"));
    host.stop(empty);
    failure(ConnectFailure.EPMD_UNREACHABLE, service.resolve("a@127.0.0.1"));
  }

  @Test
  @Tag("full")
  void lastKnownPortsHaveALimit() {
    EpmdServer server = host.serve(new AnyName(5001));
    EpmdService service = host.member(EpmdPolicy.AUTO).service();
    for (int i = 0; i <= EpmdResolver.MAX_REMEMBERED; i++) {
      Loop.await(service.resolve("n" + i + "@127.0.0.1"));
    }
    host.stop(server);
    failure(ConnectFailure.EPMD_UNREACHABLE, service.resolve("n0@127.0.0.1"));
    assertEquals(5001, Loop.await(service.resolve("n1@127.0.0.1")).getPort());
  }

  @Test
  void triesAllAddressesOfAHost() {
    EpmdServer server = host.serve(new AnyName(5001));
    EpmdService service = memberThatLooksUp("127.0.0.3", "127.0.0.2", "127.0.0.1");
    assertEquals(
        new InetSocketAddress("127.0.0.1", 5001), Loop.await(service.resolve("a@somewhere")));
    host.stop(server);
  }

  /** The hosts file of this machine says that the other host is this one. */
  @Test
  void asksElsewhereIfTheEpmdOfThisHostDoesNotKnowTheNode() {
    EpmdServer own = host.serve();
    EpmdServer other = host.serve("127.0.0.2", new AnyName(5001));
    EpmdService service = memberThatLooksUp("127.0.0.1", "127.0.0.2");
    assertEquals(
        new InetSocketAddress("127.0.0.2", 5001), Loop.await(service.resolve("a@somewhere")));
    host.stop(other);
    failure(ConnectFailure.NOT_IN_EPMD, service.resolve("a@somewhere"));
    host.stop(own);
  }

  @Test
  void triesIpv4First() {
    EpmdServer server = host.serve(new AnyName(5001));
    EpmdService service = memberThatLooksUp("::1", "127.0.0.1");
    assertEquals(
        new InetSocketAddress("127.0.0.1", 5001), Loop.await(service.resolve("a@somewhere")));
    host.stop(server);
  }

  @Test
  void triesALimitedNumberOfAddresses() {
    EpmdServer server = host.serve(new AnyName(5001));
    EpmdService service =
        memberThatLooksUp("127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.5", "127.0.0.1");
    failure(ConnectFailure.EPMD_UNREACHABLE, service.resolve("a@somewhere"));
    host.stop(server);
  }

  @Test
  void unknownHostIsReported() {
    EpmdService service =
        memberWith(name -> {
          throw new UnknownHostException(name);
        });
    ConnectException e = failure(ConnectFailure.UNREACHABLE, service.resolve("a@nowhere"));
    assertTrue(e.getMessage().contains("nowhere"), e.getMessage());
  }

  @Test
  void slowHostLookupDoesNotBlockTheEventLoop() {
    CountDownLatch release = new CountDownLatch(1);
    Host.Member member =
        host.member(
            builder -> builder.timeout(Duration.ofMillis(200)).lookup(name -> wait(release)));
    try {
      CompletionStage<InetSocketAddress> stage = member.service().resolve("a@slow");
      assertTrue(member.loop().call(() -> true), "the event loop is not blocked");
      failure(ConnectFailure.TIMEOUT, stage);
    } finally {
      release.countDown();
    }
  }

  @Test
  void silentNameServerDelaysNoOtherHost() {
    CountDownLatch release = new CountDownLatch(1);
    host.serve(new AnyName(5001));
    HostResolver.Lookup lookup =
        name -> name.equals("quick") ? new InetAddress[] {Addresses.LOOPBACK_IPV4} : wait(release);
    EpmdService service =
        host.member(builder -> builder.lookup(lookup).timeout(Duration.ofMinutes(1))).service();
    try {
      for (int i = 0; i < HostResolver.THREADS + HostResolver.MAX_WAITING; i++) {
        service.resolve("a@slow");
      }
      assertEquals(5001, Loop.await(service.resolve("a@quick")).getPort());
      service.suggestAddress("a@slow", Addresses.LOOPBACK_IPV4);
      assertEquals(5001, Loop.await(service.resolve("a@slow")).getPort());
    } finally {
      release.countDown();
    }
  }

  @Test
  void queuedHostLookupsHaveALimit() {
    CountDownLatch release = new CountDownLatch(1);
    Host.Member member = host.member(builder -> builder.lookup(name -> wait(release)));
    try {
      for (int i = 0; i < HostResolver.THREADS + HostResolver.MAX_WAITING; i++) {
        member.service().resolve("a@slow" + i);
      }
      ConnectException e =
          failure(ConnectFailure.UNREACHABLE, member.service().resolve("a@one-too-many"));
      assertTrue(e.getMessage().contains("no room for one-too-many"), e.getMessage());
    } finally {
      release.countDown();
    }
  }

  private static InetAddress[] wait(CountDownLatch release) throws UnknownHostException {
    try {
      release.await();
    } catch (InterruptedException e) {
      throw new UnknownHostException("interrupted");
    }
    throw new UnknownHostException("released");
  }

  private EpmdService memberThatLooksUp(String... addresses) {
    return memberWith(name -> {
      InetAddress[] found = new InetAddress[addresses.length];
      for (int i = 0; i < found.length; i++) {
        found[i] = InetAddress.getByName(addresses[i]);
      }
      return found;
    });
  }

  private EpmdService memberWith(HostResolver.Lookup lookup) {
    return host.member(builder -> builder.lookup(lookup)).service();
  }

  private static ConnectException failure(ConnectFailure failure, CompletionStage<?> stage) {
    ConnectException e = Loop.failureOf(ConnectException.class, stage);
    assertEquals(failure, e.failure(), e.getMessage());
    return e;
  }

  /** Returns the same port for every name. */
  private record AnyName(int port) implements EpmdDirectory {
    @Override
    public CompletionStage<Optional<NodeEntry>> find(String name) {
      return CompletableFuture.completedFuture(Optional.of(NodeEntry.of(name, port, false)));
    }

    @Override
    public CompletionStage<List<RegisteredName>> names() {
      return CompletableFuture.completedFuture(List.of());
    }
  }
}
