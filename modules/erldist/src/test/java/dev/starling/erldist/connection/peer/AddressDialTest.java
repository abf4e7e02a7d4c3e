package dev.starling.erldist.connection.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.connection.EndpointLog;
import dev.starling.erldist.connection.FaultyPath;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.TestNode;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.connection.contract.PacedConnection;
import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.endpoint.DistEndpointBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dials of a name with several addresses, and of an address with several nodes. */
class AddressDialTest {
  private static final String TRUCK = "truck@road.test";
  private static final String ONE = "one@inner.test";
  private static final String TWO = "two@inner.test";
  private static final String DEPOT = "depot.test:443";
  private static final Duration LONG = Duration.ofMinutes(5);

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private volatile List<InetSocketAddress> records = List.of();
  @TempDir Path directory;

  /** Every host name has the same records. */
  private final class Names implements NodeResolver {
    @Override
    public CompletionStage<InetSocketAddress> resolve(String node) {
      return resolveAll(node).thenApply(all -> all.get(0));
    }

    @Override
    public CompletionStage<List<InetSocketAddress>> resolveAll(String node) {
      return records.isEmpty()
          ? CompletableFuture.failedStage(new IOException("no name server"))
          : CompletableFuture.completedStage(records);
    }

    @Override
    public CompletionStage<List<InetSocketAddress>> resolveHost(String host, int port) {
      return host.endsWith(".test") ? resolveAll(host) : NodeResolver.super.resolveHost(host, port);
    }
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  private TestNode node(String name) {
    return node(name, options -> options);
  }

  private TestNode node(String name, UnaryOperator<DistEndpointBuilder> options) {
    NodeResolver resolver = name.equals(TRUCK) ? new Names() : node -> new CompletableFuture<>();
    return open(
        TestNode.startWithResolver(
            name,
            resolver,
            builder ->
                options.apply(
                    builder
                        .listenAddress(TestNode.loopback(0))
                        .resumeWithin(LONG)
                        .connectTimeout(LONG))));
  }

  private TestNode certified(String name, String... moreHosts) throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(directory);
    authority.issue(name, List.of(moreHosts), Duration.ofDays(1));
    NodeCertificates files =
        new NodeCertificates(
            NodeName.parse(name),
            authority.certificate(name),
            authority.key(name),
            authority.certificate());
    return node(name, options -> options.tls(files));
  }

  private void publish(int... ports) {
    records = Arrays.stream(ports).mapToObj(TestNode::loopback).toList();
  }

  private int refusingPort() throws IOException {
    Socket bound = open(new Socket());
    bound.bind(TestNode.loopback(0));
    return bound.getLocalPort();
  }

  @Test
  void eachAddressIsTriedAndTheGoodOneComesFirstNextTime() throws IOException {
    TestNode truck = node(TRUCK);
    FaultyPath wrong = open(new FaultyPath(truck, node(TWO)));
    publish(refusingPort(), wrong.port(), node(ONE).endpoint.port());

    Connection connection = Await.result(truck.endpoint.connect(ONE));

    assertSame(connection, Await.result(truck.endpoint.reconnect(ONE, Duration.ZERO)));
    assertEquals(1, wrong.sockets());
  }

  @Test
  void furtherDialsOfAConnectedAddressTryItsRecordsInTurn() {
    TestNode truck = node(TRUCK);
    List<String> names = List.of(ONE, TWO, "three@inner.test");
    publish(names.stream().mapToInt(name -> node(name).endpoint.port()).toArray());

    for (int i = 0; i < 2 * names.size(); i++) {
      Connection found = Await.result(truck.endpoint.connectAt(DEPOT));
      assertEquals(names.get(i % names.size()), found.peer().node());
      if (i == 0) {
        assertEquals(found, Await.result(truck.endpoint.connectAt(DEPOT)), "without an owner");
      }
      truck.onLoop(() -> ((PacedConnection) found).leaveRetriesToOwner(() -> {}, () -> {}));
    }
    truck.handler.awaitEvents(names.stream().map("connected "::concat).toArray(String[]::new));
  }

  @Test
  void aWrongCookieTellsMoreThanARefusal() throws IOException {
    TestNode stranger = node(ONE, options -> options.cookies(() -> List.of(Cookie.of("other"))));
    publish(refusingPort(), stranger.endpoint.port(), refusingPort());

    assertEquals(
        ConnectFailure.COOKIE_REJECTED,
        Await.failure(node(TRUCK).endpoint.connectAt(DEPOT)).failure());
  }

  @Test
  void sixteenAddressesAreTriedAtMost() throws IOException {
    TestNode truck = node(TRUCK);
    FaultyPath wrong = open(new FaultyPath(truck, node(TWO)));
    int[] ports = new int[20];
    Arrays.fill(ports, wrong.port());
    publish(ports);

    assertEquals(List.of(TWO), Await.failure(truck.endpoint.connect(ONE)).nodesFound());
    assertEquals(16, wrong.sockets());
  }

  @Test
  void aConnectionResumesThroughABalancerAlsoWithoutDns() throws IOException {
    TestNode truck = node(TRUCK);
    TestNode one = node(ONE);
    TestNode two = node(TWO);
    FaultyPath balancer = open(new FaultyPath(truck, one));
    balancer.balance(one, two);
    publish(balancer.port());
    Connection connection = Await.result(truck.endpoint.connectAt(DEPOT));

    publish();
    balancer.silence();

    assertSame(connection, Await.result(truck.endpoint.reconnect(ONE, Duration.ZERO)));
    assertEquals(3, balancer.sockets());
    assertEquals(List.of(), two.handler.events);
  }

  @Test
  void aSilentConnectionEndsIfOnlyAnotherNodeAnswers() throws IOException {
    TestNode truck = node(TRUCK);
    FaultyPath balancer = open(new FaultyPath(truck, node(ONE)));
    publish(balancer.port());
    Await.result(truck.endpoint.connectAt(DEPOT));
    balancer.silence();
    balancer.balance(node(TWO));

    truck.endpoint.reconnect(ONE, Duration.ZERO);

    truck.handler.awaitEvents("connected " + ONE, "closed " + ONE + " UNREACHABLE");
    assertEquals(1 + 16, balancer.sockets());
    assertEquals(TWO, Await.result(truck.endpoint.connectAt(DEPOT)).peer().node());
  }

  @Test
  @Tag("slow")
  void twoAddressesOfOneNodeShareAConnectionThatOutlastsEither() throws IOException {
    TestNode truck = node(TRUCK);
    TestNode one = node(ONE);
    FaultyPath left = open(new FaultyPath(truck, one));
    FaultyPath right = open(new FaultyPath(truck, one));
    var first = truck.endpoint.connectAt("127.0.0.1:" + left.port());
    Connection connection = Await.result(truck.endpoint.connectAt("127.0.0.1:" + right.port()));
    assertSame(connection, Await.result(first));
    EndpointLog log = open(new EndpointLog());

    (connection.peer().address().getPort() == left.port() ? left : right).close();

    log.await(ONE + ": connection resumed");
    assertEquals(List.of("connected " + TRUCK), one.handler.events);
  }

  @Test
  void aConnectionResumesAfterManyMissesAndAClosedSocket() throws IOException {
    TestNode truck = node(TRUCK);
    TestNode one = node(ONE);
    TestNode two = node(TWO);
    FaultyPath balancer = open(new FaultyPath(truck, one));
    balancer.balance(one, two, two, two, two, two, two, two, two);
    balancer.closeAtOnce(2);
    publish(balancer.port());
    Connection connection = Await.result(truck.endpoint.connectAt(DEPOT));
    balancer.silence();

    assertSame(connection, Await.result(truck.endpoint.reconnect(ONE, Duration.ZERO)));
  }

  @Test
  void theSecondAddressOfABalancerGetsSeveralTries() throws IOException {
    TestNode truck = node(TRUCK);
    TestNode one = node(ONE);
    FaultyPath second = open(new FaultyPath(truck, one));
    second.balance(node(TWO), one);
    publish(one.endpoint.port());
    Connection connection = Await.result(truck.endpoint.connectAt(DEPOT));
    publish(refusingPort(), second.port());

    assertSame(connection, Await.result(truck.endpoint.reconnect(ONE, Duration.ZERO)));
  }

  @Test
  @Tag("slow")
  void aFailoverWaitsForASilentHostOnlyOnce() throws IOException {
    TestNode truck = node(TRUCK, options -> options.handshakeTimeout(Duration.ofSeconds(2)));
    FaultyPath dead = open(new FaultyPath(truck, node(ONE)));
    publish(dead.port(), node(TWO).endpoint.port());
    Await.result(truck.endpoint.connectAt(DEPOT));
    dead.setDown(true);
    dead.silence();
    truck.endpoint.reconnect(ONE, Duration.ZERO);
    truck.handler.awaitEvent("closed " + ONE + " UNREACHABLE");

    assertEquals(TWO, Await.result(truck.endpoint.connectAt(DEPOT)).peer().node());
    assertEquals(2, dead.sockets());
  }

  @Test
  void anotherProcessOfAConnectedNameDoesNotShareItsConnection() {
    TestNode truck = node(TRUCK);
    publish(node(ONE).endpoint.port());
    Await.result(truck.endpoint.connectAt(DEPOT));

    TestNode namesake = node(ONE, options -> options.creation(2));
    var dial = truck.endpoint.connectAt("127.0.0.1:" + namesake.endpoint.port());

    assertEquals(ConnectFailure.WRONG_NODE, Await.failure(dial).failure());
    assertEquals(List.of("connected " + ONE), truck.handler.events);
  }

  @Test
  void twoAddressesOfANodeThatCannotResumeReplaceItsConnectionOnce() {
    TestNode truck = node(TRUCK);
    TestNode one = open(TestNode.start(ONE));
    publish(one.endpoint.port());
    Connection first = Await.result(truck.endpoint.connectAt(DEPOT));
    Connection second = Await.result(truck.endpoint.connectAt("other.test:443"));

    assertNotSame(first, second);
    assertSame(second, Await.result(truck.endpoint.connectAt(DEPOT)));
    assertSame(second, Await.result(truck.endpoint.connectAt("other.test:443")));
  }

  @Test
  @Tag("full")
  void aLeafThatComesFromItsHostNameIsANeighbor() throws IOException {
    // A neighbor gets 3 s of this timeout, and any other node 35 s.
    TestNode base =
        open(
            TestNode.start(
                ONE,
                options -> options.resumeWithin(LONG).connectTimeout(Duration.ofSeconds(105))));
    TestNode leaf = open(TestNode.start(TRUCK, options -> options.resumeWithin(LONG)));
    FaultyPath path = open(new FaultyPath(leaf, base.knows(leaf)));
    Await.result(leaf.endpoint.connect(ONE));
    base.handler.awaitEvent("connected " + TRUCK);
    base.onLoop(() -> ((PacedConnection) base.handler.connected.get(0)).leaveDialsToPeer());
    leaf.ports.clear();

    path.finish();

    base.handler.awaitEvent("closed " + TRUCK + " REMOTE_CLOSED");
  }

  @Test
  void withoutEpollASlowHandshakeShowsThatANodeIsFar() throws IOException {
    TestNode truck = open(TestNode.startOn(SocketTransport.NIO, TRUCK));
    open(new FaultyPath(truck, node(ONE))).limit(500);

    TcpConnection connection = (TcpConnection) Await.result(truck.endpoint.connect(ONE));

    truck.onLoop(() -> assertFalse(connection.carrier().isNear()));
  }

  @Tag("full")
  @Test
  void aBalancerThatClosesHasNotRejectedTls() throws IOException {
    TestNode truck = certified(TRUCK);
    FaultyPath balancer = open(new FaultyPath(truck, node(ONE)));
    balancer.closeAtOnce(0);
    publish(balancer.port());

    assertEquals(ConnectFailure.CLOSED, Await.failure(truck.endpoint.connectAt(DEPOT)).failure());
  }

  @Tag("full")
  @Test
  void aNodeWithoutACertificateForTheHostDisplacesNoConnection() throws IOException {
    TestNode truck = certified(TRUCK);
    publish(certified(ONE, "depot.test").endpoint.port());
    Connection connection = Await.result(truck.endpoint.connectAt(DEPOT));
    publish(certified(TWO).endpoint.port());

    assertEquals(
        ConnectFailure.TLS, Await.failure(truck.endpoint.reconnect(ONE, Duration.ZERO)).failure());
    truck.onLoop(() -> assertSame(connection, truck.endpoint.connection(ONE)));
  }

  @Tag("full")
  @Test
  void theCertificateMustCoverTheDialedHost() throws IOException {
    TestNode truck = certified(TRUCK);
    publish(certified(TWO).endpoint.port());
    String reason = Await.failure(truck.endpoint.connectAt(DEPOT)).reason();
    assertTrue(reason.contains("not for the dialed host depot.test"), reason);

    publish(certified(ONE, "depot.test").endpoint.port());
    assertTrue(Await.result(truck.endpoint.connectAt(DEPOT)).peer().encrypted());
  }

  @Tag("full")
  @Test
  void theCertificateMustAlsoCoverTheClaimedName() throws IOException {
    TestNode truck = certified(TRUCK);
    PrivateAuthority authority = PrivateAuthority.open(directory);
    authority.issue(ONE, List.of("depot.test"), Duration.ofDays(1));
    NodeCertificates ofOne =
        new NodeCertificates(
            NodeName.parse(ONE),
            authority.certificate(ONE),
            authority.key(ONE),
            authority.certificate());
    publish(node(TWO, options -> options.tls(ofOne)).endpoint.port());

    String reason = Await.failure(truck.endpoint.connectAt(DEPOT)).reason();

    assertTrue(reason.contains("not for " + TWO), reason);
    assertNull(truck.endpoint.connection(TWO));
  }
}
