package dev.starling.erldist.connection.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.Await;
import dev.starling.erldist.connection.EndpointLog;
import dev.starling.erldist.connection.HeldIdentity;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.RecordingHandler;
import dev.starling.erldist.connection.TestNode;
import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.handshake.TlsHandlers;
import dev.starling.erldist.internal.BusyListener;
import dev.starling.erldist.internal.Callers;
import dev.starling.erldist.internal.Listening;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose thread for TLS is busy, and callers that send only a first message. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "callers use many loopback addresses")
class TlsCrowdTest {
  private static final String HOST = "127.0.0.1";
  private static final String BASE = "base@" + HOST;
  private static final String PARTNER = "partner@" + HOST;

  private static final Duration LONG = Duration.ofMinutes(5);

  /** One is with the thread, and four are in its queue. */
  private static final int BEGUN = 5;

  @TempDir static Path directory;
  private static PrivateAuthority authority;

  private final List<Socket> callers = new ArrayList<>();
  private final Base handler = new Base();
  private final HeldIdentity identity = new HeldIdentity(files(BASE));
  private final byte[] hello = clientHello();

  TlsCrowdTest() throws IOException {}

  @BeforeAll
  static void issueCertificates() throws IOException {
    authority = PrivateAuthority.open(directory);
    authority.issue(HOST, List.of(), Duration.ofDays(1));
  }

  /** Returns when the base has closed them, so that none begins its handshake in the next round. */
  @AfterEach
  void endCallers() throws IOException {
    identity.release();
    for (Socket caller : callers) {
      if (!caller.isOutputShutdown()) {
        caller.shutdownOutput();
      }
    }
    for (Socket caller : callers) {
      try (caller) {
        Await.until("the base has closed a caller", () -> isClosed(caller));
      }
    }
    callers.clear();
  }

  private static final class Base extends RecordingHandler
      implements BusyListener, Listening, Callers {
    final AtomicInteger turnedAway = new AtomicInteger();
    volatile boolean expectsCrowd = true;
    volatile boolean hasJustStarted = true;

    @Override
    public boolean hasJustStarted() {
      return hasJustStarted;
    }

    @Override
    public boolean listens() {
      return true;
    }

    @Override
    public Callers callers() {
      return expectsCrowd ? this : null;
    }

    @Override
    public boolean includes(String node) {
      return node.startsWith("truck");
    }

    @Override
    public int sparedHandshakes() {
      return 0;
    }

    @Override
    public int maxSockets() {
      return 1_000;
    }

    @Override
    public void callerTurnedAway() {
      turnedAway.incrementAndGet();
    }

    @Override
    public void inputWaited(long nanos) {}
  }

  private TestNode startBase(Duration timeout, int places) {
    return TestNode.startWithHandler(
        BASE, handler, it -> it.tls(identity).handshakeTimeout(timeout).maxHandshakes(places));
  }

  private static TestNode startPartner() throws IOException {
    NodeCertificates files = files(PARTNER);
    return TestNode.start(PARTNER, it -> it.tls(files).handshakeTimeout(Duration.ofMinutes(1)));
  }

  /** Returns when the base has read the caller's message. */
  private Socket call(TestNode base, int host) throws IOException {
    return call(base, InetAddress.getByAddress(new byte[] {127, 1, 0, (byte) host}));
  }

  private Socket call(TestNode base, InetAddress from) throws IOException {
    Socket caller = new Socket(HOST, base.endpoint.port(), from, 0);
    callers.add(caller);
    caller.getOutputStream().write(hello);
    awaitTurns(base);
    return caller;
  }

  private static void awaitTurns(TestNode base) {
    for (int turn = 0; turn < 3; turn++) {
      CompletableFuture<Void> next = new CompletableFuture<>();
      var unused = base.eventLoop.schedule(() -> next.complete(null), 1, TimeUnit.MILLISECONDS);
      Await.result(next);
    }
  }

  /** So many call while the event loop is held that it cannot accept them in one turn. */
  private void rush(TestNode base) throws IOException {
    Semaphore held = new Semaphore(0);
    Semaphore released = new Semaphore(0);
    base.eventLoop.execute(() -> {
      held.release();
      released.acquireUninterruptibly();
    });
    held.acquireUninterruptibly();
    try {
      for (int i = 0; i < 40; i++) {
        new Socket(HOST, base.endpoint.port(), InetAddress.getByName("127.1.1.1"), 0).close();
      }
    } finally {
      released.release();
    }
    awaitTurns(base);
  }

  private void occupyThread(TestNode base) throws IOException {
    awaitTurns(base);
    identity.hold();
    call(base, 250);
    identity.entered.acquireUninterruptibly();
    int before = identity.engines.get();
    for (int i = 1; i < BEGUN; i++) {
      call(base, 250);
    }
    Await.until("the queue is full", () -> identity.engines.get() == before + BEGUN - 1);
  }

  private static boolean isClosed(Socket caller) throws IOException {
    caller.setSoTimeout(1);
    try {
      caller.getInputStream().readAllBytes();
      return true;
    } catch (SocketTimeoutException open) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }

  /** The held identity ends each handshake with a fatal alert; a busy node sends a warning. */
  private static void assertBegins(Socket caller) throws IOException {
    assertEquals(2, caller.getInputStream().readNBytes(6)[5]);
  }

  @Test
  void callersOfACrowdAreClosedBeforeTheirTimeoutAndCostNoEngine() throws IOException {
    try (EndpointLog log = new EndpointLog();
        TestNode base = startBase(Duration.ofSeconds(7), 256)) {
      for (int round = 1; round <= 2; round++) {
        occupyThread(base);
        int engines = identity.engines.get();
        handler.turnedAway.set(0);
        for (int i = 0; i < Admission.LONG_LINE + 10; i++) {
          call(base, i);
        }

        Await.until("the oldest are closed", () -> handler.turnedAway.get() >= 10);

        assertEquals(engines, identity.engines.get());
        assertTrue(isClosed(callers.get(BEGUN + 9)));
        assertFalse(isClosed(callers.get(BEGUN + 10)));
        assertFalse(isClosed(callers.get(0)));
        identity.release();
        Await.until(
            "the rest begin", () -> identity.engines.get() == engines + Admission.LONG_LINE);
        endCallers();
      }
      log.await("this node is busy with other TLS handshakes");
    }
  }

  @Test
  void aNodeThatExpectsNoCrowdBeginsEachHandshakeOfARush() throws IOException {
    handler.expectsCrowd = false;
    try (TestNode base = startBase(Duration.ofMinutes(1), 256)) {
      occupyThread(base);
      for (int i = 0; i < 50; i++) {
        call(base, i);
      }
      Await.until("all have begun", () -> identity.engines.get() == BEGUN + 50);
    }
  }

  @Test
  void aNodeThatExpectsNoCrowdFormsALineWhenItsQueueIsAboutToFail() throws IOException {
    handler.expectsCrowd = false;
    try (TestNode base = startBase(Duration.ofSeconds(2), 256)) {
      occupyThread(base);
      Await.until(
          "a caller is turned away",
          () -> {
            for (Socket begun : callers.subList(0, BEGUN)) {
              begun.getOutputStream().write(new byte[256]);
            }
            call(base, 1);
            return handler.turnedAway.get() > 0;
          });
    }
  }

  @Test
  void aPartnerThatWaitsAmongTheCrowdMovesAheadWhenThisNodeLooksItUp() throws IOException {
    try (TestNode base = startBase(Duration.ofMinutes(1), 256)) {
      occupyThread(base);
      for (int i = 0; i < 20; i++) {
        call(base, i);
      }
      Socket partner = call(base, 77);
      Await.result(base.endpoint.connect("unknown@127.1.0.77").handle((none, failure) -> failure));

      identity.pass(BEGUN + 1);

      partner.setSoTimeout(30_000);
      assertBegins(partner);
    }
  }

  @Test
  void aLongLineRestsUntilAPartnerHasAnswered() throws IOException {
    try (TestNode base = startBase(Duration.ofHours(1), 256);
        ServerSocket frozen = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      base.ports.put(PARTNER, frozen.getLocalPort());
      for (int round = 1; round <= 2; round++) {
        occupyThread(base);
        int engines = identity.engines.get();
        for (int i = 0; i < 30; i++) {
          call(base, i);
        }
        var unused = base.endpoint.connect(PARTNER);
        try (Socket dial = frozen.accept()) {
          assertTrue(dial.getInputStream().read() > 0);
          rush(base);
          identity.release();
          for (Socket begun : callers.subList(0, BEGUN)) {
            assertBegins(begun);
          }
          call(base, 31);
          assertEquals(engines, identity.engines.get());
        }
        call(base, 32);
        Await.until("all have begun", () -> identity.engines.get() == engines + 32);
        endCallers();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFrozenPartnerDelaysNobodyUnlessAYoungBaseIsOverrun(boolean isYoung) throws IOException {
    handler.hasJustStarted = isYoung;
    try (TestNode base = startBase(Duration.ofHours(1), 256);
        ServerSocket frozen = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      base.ports.put(PARTNER, frozen.getLocalPort());
      occupyThread(base);
      int engines = identity.engines.get();
      for (int i = 0; i < 30; i++) {
        call(base, i);
      }
      var unused = base.endpoint.connect(PARTNER);
      try (Socket dial = frozen.accept()) {
        assertTrue(dial.getInputStream().read() > 0);
        if (!isYoung) {
          rush(base);
        }
        identity.release();
        Await.until("all have begun", () -> identity.engines.get() == engines + 30);
      }
    }
  }

  /** The rest takes 6 s, and the dial 14 s. Single callers keep the line long meanwhile. */
  @Test
  void aRestEndsSoonAfterARush() throws IOException {
    try (TestNode base = startBase(Duration.ofSeconds(14), 256);
        ServerSocket frozen = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      base.ports.put(PARTNER, frozen.getLocalPort());
      for (int round = 1; round <= 2; round++) {
        occupyThread(base);
        int engines = identity.engines.get();
        for (int i = 0; i < 30; i++) {
          call(base, i);
        }
        var dialed = base.endpoint.connect(PARTNER);
        try (Socket dial = frozen.accept()) {
          assertTrue(dial.getInputStream().read() > 0);
          rush(base);
          identity.release();
          Await.until(
              "the line is served",
              () -> {
                call(base, 31);
                return identity.engines.get() >= engines + 16;
              });
          assertFalse(dialed.toCompletableFuture().isDone());
        }
        Await.result(dialed.handle((none, failure) -> failure));
        endCallers();
      }
    }
  }

  @Test
  void aFrozenPartnerDoesNotStopTheLineForGood() throws IOException {
    try (TestNode base = startBase(Duration.ofMillis(700), 256);
        ServerSocket frozen = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress())) {
      AtomicInteger dials = new AtomicInteger();
      Runnable dial =
          () -> {
            String name = "partner" + dials.incrementAndGet() + "@" + HOST;
            base.ports.put(name, frozen.getLocalPort());
            var unused = base.endpoint.connect(name);
          };
      var unused = base.eventLoop.scheduleWithFixedDelay(dial, 0, 100, TimeUnit.MILLISECONDS);
      occupyThread(base);
      for (int i = 0; i < 30; i++) {
        call(base, i);
      }
      rush(base);
      identity.release();
      int engines = identity.engines.get();

      Await.until(
          "a long line is served",
          () -> {
            for (int i = 0; i < 20; i++) {
              call(base, i);
            }
            rush(base);
            return identity.engines.get() > engines + 30;
          });
    }
  }

  @Test
  void aCallerThatWaitsUntilItsTimeoutIsNotBlamed() throws IOException {
    try (EndpointLog log = new EndpointLog();
        TestNode base = startBase(Duration.ofSeconds(3), 256)) {
      occupyThread(base);
      Socket late = call(base, 1);
      String address = late.getLocalSocketAddress().toString();
      // The begun ones must outlast it, or it would get their place in the queue.
      while (handler.turnedAway.get() == 0 && identity.engines.get() == BEGUN) {
        for (Socket begun : callers.subList(0, BEGUN)) {
          begun.getOutputStream().write(new byte[256]);
        }
        late.setSoTimeout(200);
        try {
          late.getInputStream().readAllBytes();
        } catch (SocketTimeoutException waits) {
          // Not yet.
        }
      }

      log.await("busy with other TLS handshakes, so " + address);
      assertFalse(log.lines().stream().anyMatch(line -> line.contains(address + " failed")));
    }
  }

  @Test
  void aPartnerAndBegunHandshakesOutlastACrowdThatFillsAllPlaces() throws IOException {
    try (TestNode base = startBase(Duration.ofMinutes(1), 30);
        TestNode partner = startPartner()) {
      base.connect(partner);
      for (int round = 1; round <= 2; round++) {
        Await.result(base.endpoint.disconnect(PARTNER));
        Await.until("the partner has noticed", () -> partner.endpoint.connection(BASE) == null);
        occupyThread(base);
        var connecting = partner.knows(base).endpoint.connect(BASE);
        for (int i = 0; i < 100; i++) {
          call(base, i);
        }
        assertFalse(isClosed(callers.get(0)));

        identity.release();

        assertTrue(Await.result(connecting).peer().encrypted());
        endCallers();
      }
    }
  }

  @Test
  void aFloodFromOneHostDisplacesAndDelaysOnlyItself() throws IOException {
    try (TestNode base = startBase(Duration.ofMinutes(1), 30)) {
      occupyThread(base);
      for (int i = 0; i < 20; i++) {
        call(base, 1);
      }
      Socket vehicle = call(base, 2);
      for (int i = 0; i < 50; i++) {
        call(base, 1);
      }
      assertFalse(isClosed(vehicle));

      // Of the next two turns, the flood gets one.
      identity.pass(BEGUN + 2);

      vehicle.setSoTimeout(30_000);
      assertBegins(vehicle);
    }
  }

  @Test
  void aCallerThatIsTurnedAwayLearnsWhyAndKeepsResuming() throws IOException {
    NodeCertificates files = files(PARTNER);
    try (TestNode base =
            TestNode.startWithHandler(
                BASE,
                handler,
                it ->
                    it.tls(identity)
                        .handshakeTimeout(LONG)
                        .connectTimeout(LONG) // After a reset, it waits for a third of that.
                        .maxHandshakes(30)
                        .resumeWithin(LONG));
        TestNode leaf =
            TestNode.start(
                PARTNER,
                it ->
                    it.tls(files).handshakeTimeout(LONG).connectTimeout(LONG).resumeWithin(LONG))) {
      TcpConnection connection = (TcpConnection) leaf.connect(base);
      handler.awaitEvent("connected " + PARTNER);
      base.onLoop(((TcpConnection) handler.connected.get(0))::leaveDialsToPeer);
      List<ConnectException> failures = new ArrayList<>();
      for (int round = 1; round <= 2; round++) {
        occupyThread(base);
        leaf.onLoop(() -> connection.handleSocketFailed(CloseReason.UNREACHABLE));
        for (int dial = 0; dial < 4; dial++) {
          var attempt = leaf.endpoint.reconnect(BASE, Duration.ZERO).toCompletableFuture();
          // Callers from its own host displace it.
          Await.until(
              "it is turned away",
              () -> call(base, InetAddress.getLoopbackAddress()) != null && attempt.isDone());
          failures.add(
              (ConnectException) assertThrows(CompletionException.class, attempt::join).getCause());
        }
        endCallers();
        Await.until(
            "it has resumed",
            () -> !CompletableFuture.supplyAsync(connection::isInterrupted, leaf.eventLoop).join());
      }

      assertEquals(List.of("connected " + BASE), leaf.handler.events);
      for (ConnectException failure : failures) {
        assertEquals("the peer is busy with the TLS handshakes of other callers", failure.reason());
      }
    }
  }

  @Test
  void theJdkIgnoresTheWarningOfABusyNode() throws IOException {
    SSLEngine engine = files(PARTNER).dial();
    engine.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(64 << 10));

    SSLEngineResult result =
        engine.unwrap(TlsHandlers.busyAlert().nioBuffer(), ByteBuffer.allocate(64 << 10));

    assertEquals(SSLEngineResult.Status.OK, result.getStatus());
  }

  @Test
  void theLoopDoesNotWaitForTheThreadWhenACallerLeaves() throws IOException {
    try (TestNode base = startBase(Duration.ofMinutes(1), 256);
        TestNode partner = startPartner()) {
      try {
        for (int round = 1; round <= 2; round++) {
          identity.hold();
          Socket leaver = call(base, 1);
          identity.entered.acquireUninterruptibly();
          leaver.shutdownOutput();

          Await.until("its socket is closed", () -> isClosed(leaver));
          call(base, 2);
          endCallers();
        }
      } finally {
        identity.release();
      }
      assertTrue(partner.connect(base).peer().encrypted());
    }
  }

  private static NodeCertificates files(String node) throws IOException {
    return new NodeCertificates(
        NodeName.parse(node),
        authority.certificate(HOST),
        authority.key(HOST),
        authority.certificate());
  }

  private static byte[] clientHello() throws IOException {
    ByteBuffer hello = ByteBuffer.allocate(64 << 10);
    files(PARTNER).dial().wrap(ByteBuffer.allocate(0), hello);
    return Arrays.copyOf(hello.array(), hello.position());
  }
}
