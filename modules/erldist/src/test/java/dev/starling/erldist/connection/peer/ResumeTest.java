package dev.starling.erldist.connection.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.bytes.MemoryBudget;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.connection.EndpointLog;
import dev.starling.erldist.connection.FaultyPath;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.RecordingHandler;
import dev.starling.erldist.connection.TestNode;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.connection.contract.PacedConnection;
import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.connection.frame.Ledger;
import dev.starling.erldist.connection.frame.SentBytes;
import dev.starling.erldist.endpoint.DistEndpointBuilder;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections that outlast their sockets. */
class ResumeTest {
  private static final String HOST = "127.0.0.1";
  private static final String A = "a@" + HOST;
  private static final String B = "b@" + HOST;
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final Duration AT_ONCE = Duration.ZERO;
  private static final UnaryOperator<DistEndpointBuilder> USUAL = UnaryOperator.identity();
  private static final int ROUNDS = Boolean.getBoolean("starling.long") ? 120 : 12;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final Random random = new Random(1);
  private final EndpointLog log = open(new EndpointLog());

  @TempDir Path directory;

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

  private TestNode node(String name, UnaryOperator<DistEndpointBuilder> options) {
    return node(SocketTransport.best(), name, options);
  }

  private TestNode node(
      SocketTransport transport, String name, UnaryOperator<DistEndpointBuilder> options) {
    return open(
        TestNode.startOn(
            transport,
            name,
            builder -> options.apply(builder.resumeWithin(LONG).connectTimeout(LONG))));
  }

  private UnaryOperator<DistEndpointBuilder> tls() throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(directory);
    authority.issue(HOST, List.of(), Duration.ofDays(1));
    NodeCertificates files =
        new NodeCertificates(
            NodeName.parse(A),
            authority.certificate(HOST),
            authority.key(HOST),
            authority.certificate());
    return options -> options.tls(files);
  }

  /** Two connected nodes, each of which reaches the other through a proxy. */
  private final class Linked {
    final TestNode a;
    final TestNode b;
    final FaultyPath there;
    final FaultyPath back;
    final Connection connection;
    final List<Term> sent = new ArrayList<>();

    Linked(UnaryOperator<DistEndpointBuilder> options) throws IOException {
      this(node(A, options), node(B, options));
    }

    Linked(TestNode a, TestNode b) throws IOException {
      this.a = a;
      this.b = b;
      there = open(new FaultyPath(a, b));
      back = open(new FaultyPath(b, a));
      connection = Await.result(a.endpoint.connect(B));
      b.handler.awaitEvent("connected " + A);
    }

    /** Sends the same message in both directions. */
    void send(int size) {
      byte[] bytes = new byte[size];
      random.nextBytes(bytes);
      Term message = BinaryTerm.of(bytes);
      sent.add(message);
      for (TestNode from : List.of(a, b)) {
        Pid sender = new Pid(Atom.of(from.name), 1, 0, 1);
        TupleTerm control = TupleTerm.of(IntegerTerm.of(6), sender, Atom.EMPTY, Atom.of("x"));
        from.onLoop(() -> from.handler.connected.get(0).send(control, message));
      }
    }

    void sendAllSizes() {
      for (int i = 0; i < 20; i++) {
        send(random.nextInt(1 << random.nextInt(19)));
      }
    }

    void assertNothingIsLost() {
      for (TestNode to : List.of(a, b)) {
        RecordingHandler handler = to.handler;
        Await.until(
            "all arrive",
            () -> handler.messages.size() >= sent.size() || handler.events.size() > 1);
        assertEquals(1, handler.events.size(), handler.events::toString);
        List<Term> received =
            handler.messages.stream().map(RecordingHandler.Message::payload).toList();
        assertTrue(sent.equals(received), "each arrives once, whole and in order");
      }
    }

    void resetForGood() {
      there.setDown(true);
      back.setDown(true);
      there.reset();
    }
  }

  @Tag("full")
  @ParameterizedTest
  @CsvSource({"true,false", "true,true", "false,false", "false,true"})
  void silenceResetsAndCrossingDialsLoseNothing(boolean nativeSockets, boolean encrypted)
      throws IOException {
    SocketTransport transport = nativeSockets ? SocketTransport.best() : SocketTransport.NIO;
    UnaryOperator<DistEndpointBuilder> options = encrypted ? tls() : USUAL;
    Linked pair = new Linked(node(transport, A, options), node(transport, B, options));
    for (int round = 0; round < ROUNDS; round++) {
      pair.sendAllSizes();
      switch (round % 3) {
        case 0 -> {
          pair.there.reset();
          pair.back.reset();
        }
        case 1 -> {
          pair.there.silence();
          pair.back.silence();
          pair.sendAllSizes();
          pair.a.endpoint.reconnect(B, AT_ONCE);
          pair.b.endpoint.reconnect(A, AT_ONCE);
        }
        default -> {
          // The old socket still delivers during the handshake.
          var dial = pair.a.endpoint.reconnect(B, AT_ONCE);
          pair.sendAllSizes();
          assertSame(pair.connection, Await.result(dial));
        }
      }
      pair.sendAllSizes();
      pair.assertNothingIsLost();
    }
    assertTrue(pair.there.sockets() + pair.back.sockets() > ROUNDS);
    log.await("connection resumed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("full")
  void aFurtherResetDuringTheHandshakeLosesNothing(boolean encrypted) throws IOException {
    Linked pair = new Linked(encrypted ? tls() : USUAL);
    pair.resetForGood();
    Await.until("both dial", () -> pair.there.sockets() == 2 && pair.back.sockets() == 1);
    pair.send(10);

    for (FaultyPath path : List.of(pair.there, pair.back)) {
      path.setDown(false);
      path.reset();
    }

    pair.assertNothingIsLost();
  }

  @ParameterizedTest
  @CsvSource({"true,false", "true,true", "false,false", "false,true"})
  @Tag("full")
  void anOrdinaryCloseByAProxyLosesNothing(boolean bothDial, boolean encrypted) throws IOException {
    Linked pair = new Linked(encrypted ? tls() : USUAL);
    if (!bothDial) {
      pair.b.onLoop(() -> ((PacedConnection) pair.b.handler.connected.get(0)).leaveDialsToPeer());
    }
    pair.sendAllSizes();

    pair.there.finish();
    pair.sendAllSizes();

    pair.assertNothingIsLost();
  }

  @Test
  void aNeighborThatClosesAndVanishesIsGivenUpBeforeOneThatResets() throws IOException {
    TestNode a = node(A, USUAL);
    TestNode b =
        open(
            TestNode.startWithResolver(
                B, node -> new CompletableFuture<>(), options -> options.resumeWithin(LONG)));
    FaultyPath path = open(new FaultyPath(a, b));
    Await.result(a.endpoint.connect(B));
    b.handler.awaitEvent("connected " + A);
    a.ports.clear();

    path.finish();

    b.handler.awaitEvents("connected " + A, "closed " + A + " REMOTE_CLOSED");
    log.await(A + ": connection lost, because it was closed and did not resume");
  }

  @Test
  void anEndThatMustNotDialResumesWhenItsPeerDials() throws IOException {
    Linked pair = new Linked(USUAL);
    pair.b.onLoop(() -> ((PacedConnection) pair.b.handler.connected.get(0)).leaveDialsToPeer());
    pair.there.silence();
    pair.send(10);

    assertThrows(
        CompletionException.class,
        pair.b.endpoint.reconnect(A, AT_ONCE).toCompletableFuture()::join);
    pair.there.reset();
    pair.send(10);

    pair.assertNothingIsLost();
    assertEquals(0, pair.back.sockets());
  }

  @Test
  @Tag("full")
  void anOwnerDecidesOnEachAttemptAfterTheFirst() throws Exception {
    Linked linked =
        new Linked(
            open(
                TestNode.startOn(
                    SocketTransport.best(),
                    A,
                    builder ->
                        builder
                            .resumeWithin(LONG)
                            .connectTimeout(LONG)
                            .handshakeTimeout(Duration.ofSeconds(2)))),
            node(B, USUAL));
    AtomicInteger lost = new AtomicInteger();
    AtomicInteger asked = new AtomicInteger();
    linked.a.onLoop(() -> {
      ((TcpConnection) linked.connection)
          .leaveRetriesToOwner(lost::incrementAndGet, asked::incrementAndGet);
    });
    linked.b.onLoop(() -> {
      ((TcpConnection) linked.b.handler.connected.get(0)).leaveDialsToPeer();
    });
    linked.resetForGood();
    Await.until("the first attempt fails", () -> asked.get() == 1);
    linked.there.setDown(false);
    linked.send(100);
    Thread.sleep(1_000); // Twice the pause of an endpoint without an owner.
    assertEquals(0, linked.b.handler.messages.size());

    Await.result(linked.a.endpoint.reconnect(B, LONG));

    linked.assertNothingIsLost();
    assertEquals(1, lost.get());
  }

  @Test
  @Tag("slow")
  void aSuddenResetWithoutAnAnswerDoesNotWaitForTheTimeLimit() throws IOException {
    TestNode a = node(A, USUAL);
    TestNode b =
        open(
            TestNode.startWithResolver(
                B, node -> new CompletableFuture<>(), options -> options.resumeWithin(LONG)));
    FaultyPath path = open(new FaultyPath(a, b));
    Await.result(a.endpoint.connect(B));
    b.handler.awaitEvent("connected " + A);

    path.close();

    b.handler.awaitEvents("connected " + A, "closed " + A + " UNREACHABLE");
  }

  @Test
  void aDeliberateCloseEndsTheConnectionWithoutADial() throws IOException {
    Linked pair = new Linked(USUAL);
    pair.b.endpoint.disconnect(A);

    pair.a.handler.awaitEvents("connected " + B, "closed " + B + " REMOTE_CLOSED");
    assertEquals(1, pair.there.sockets());
  }

  @Test
  void aCloseThatArrivesAsAResetLeadsToNoNewConnection() throws IOException {
    Linked pair = new Linked(USUAL);
    pair.there.silence();
    Await.result(pair.b.endpoint.disconnect(A));
    pair.there.reset();

    pair.a.handler.awaitEvents("connected " + B, "closed " + B + " RESET");
    assertEquals(List.of("connected " + A, "closed " + A + " LOCAL"), pair.b.handler.events);
  }

  @Test
  void afterAnAnnouncedExitItStillResumes() throws IOException {
    Linked pair = new Linked(USUAL);
    for (int round = 0; round < 2; round++) {
      pair.send(10);
      pair.assertNothingIsLost();
      pair.b.onLoop(() -> ((PacedConnection) pair.b.handler.connected.get(0)).announceExit());
      pair.send(10);
      pair.assertNothingIsLost();
      pair.there.reset();
      pair.back.reset();
      pair.send(10);
      pair.assertNothingIsLost();
    }
  }

  @Test
  void aRefusalEndsTheConnection() throws IOException {
    Linked pair = new Linked(USUAL);
    pair.back.close();
    pair.there.close();

    pair.a.handler.awaitEvents("connected " + B, "closed " + B + " RESET");
    log.await(B + ": connection lost, because it was reset");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givingUpAStalledConnectionIsLogged(boolean isReset) throws IOException {
    Linked pair = new Linked(USUAL);
    if (isReset) {
      pair.resetForGood();
    } else {
      pair.there.setDown(true);
      pair.there.silence();
      pair.a.endpoint.reconnect(B, AT_ONCE);
    }
    Await.until("it dials", () -> pair.there.sockets() > 1);
    pair.send(10);

    pair.a.endpoint.disconnect(B);

    log.await(B + ": connection lost, because the peer does not answer");
  }

  @Test
  void aPeerWithoutAKnownAddressIsLookedUpWhenItResumes() {
    AtomicInteger lookups = new AtomicInteger();
    NodeResolver unanswered =
        node -> {
          lookups.incrementAndGet();
          return new CompletableFuture<>();
        };
    TestNode b =
        open(
            TestNode.startWithResolver(
                B, unanswered, options -> options.resumeWithin(Duration.ofMinutes(5))));
    TestNode a = node(A, USUAL);
    Connection connection = a.connect(b);

    assertSame(connection, Await.result(a.endpoint.reconnect(B, AT_ONCE)));

    b.onLoop(() -> assertEquals(2, lookups.get()));
  }

  @Test
  void aConnectionThatEndsWhileItWritesKeepsNoBytes() {
    MemoryBudget ofAll = new MemoryBudget(10_000);
    Ledger ledger = new Ledger(1, new SentBytes(10_000, ofAll));
    ByteBuf late = Unpooled.wrappedBuffer(new byte[5_000]);

    ledger.release();
    ledger.keep(late).release();

    assertEquals(0, late.refCnt());
    assertTrue(ofAll.reserve(10_000));
  }

  @Test
  @Tag("slow")
  void anInterruptionHasATimeLimit() throws IOException {
    Linked pair = new Linked(options -> options.resumeWithin(Duration.ofSeconds(1)));
    pair.resetForGood();

    Await.until("it ends", () -> pair.a.endpoint.connection(B) == null);
    log.await(B + ": connection lost");
  }

  @Test
  void anInterruptionHasALimitInBytes() throws IOException {
    Linked pair = new Linked(options -> options.maxPendingBytes(1 << 20));
    pair.resetForGood();
    for (int i = 0; i < 200; i++) {
      pair.send(10_000);
    }

    pair.a.handler.awaitEvents("connected " + B, "closed " + B + " OVERFLOW");
  }

  @Test
  void aConnectionWhoseBytesAreForgottenIsReplaced() throws IOException {
    Linked pair = new Linked(options -> options.maxTotalPendingBytes(100_000));
    pair.there.silence();
    for (int i = 0; i < 20; i++) {
      pair.send(10_000);
    }

    assertNotSame(pair.connection, Await.result(pair.a.endpoint.reconnect(B, AT_ONCE)));
    assertEquals(List.of(), pair.a.handler.messages);
    log.await(B + ": connection lost, because a new one replaces it");
  }

  @Test
  void anotherProcessGetsNothingOfTheOldConnection() throws IOException {
    Linked pair = new Linked(USUAL);
    pair.there.silence();
    pair.send(10);
    TestNode restarted = node(B, USUAL); // Even its creation is the same.

    Await.result(pair.a.knows(restarted).endpoint.reconnect(B, AT_ONCE));

    pair.a.handler.awaitEvents("connected " + B, "closed " + B + " REPLACED", "connected " + B);
    assertEquals(List.of(), restarted.handler.messages);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPeerThatCannotResumeKeepsItsSocketAndGetsNoReceipts(boolean dials) throws IOException {
    TestNode plain = open(TestNode.start(dials ? A : B));
    TestNode current = node(dials ? B : A, USUAL);
    Linked pair = dials ? new Linked(plain, current) : new Linked(current, plain);

    assertEquals(
        ConnectFailure.LOCAL,
        Await.failure(current.endpoint.reconnect(plain.name, AT_ONCE)).failure());
    for (int size : new int[] {1_000_000, 1}) {
      pair.send(size);
      pair.assertNothingIsLost();
    }
  }

  @Test
  void suchASocketIsReplacedInTheEnd() throws IOException {
    Duration limit = Duration.ofMillis(100);
    Linked pair =
        new Linked(node(A, options -> options.resumeWithin(limit)), open(TestNode.start(B)));
    Await.until("it is silent", () -> pair.connection.silentNanos() > limit.toNanos());

    assertNotSame(pair.connection, Await.result(pair.a.endpoint.reconnect(B, AT_ONCE)));
  }

  @Tag("full")
  @Test
  void aHandshakeOutlastsItsTimeoutWhileItMakesProgress() throws IOException {
    Duration timeout = Duration.ofSeconds(4);
    UnaryOperator<DistEndpointBuilder> tls = tls();
    UnaryOperator<DistEndpointBuilder> options =
        builder ->
            tls.apply(builder).handshakeTimeout(timeout).connectTimeout(Duration.ofSeconds(1));
    TestNode a = node(A, options);
    open(new FaultyPath(a, node(B, options))).limit(600);

    Duration took = Await.result(a.endpoint.connect(B)).peer().handshake();

    assertTrue(took.compareTo(timeout) > 0, "the path is slow enough");
  }
}
