package dev.starling.erldist.connection.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.Await;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.RecordingHandler;
import dev.starling.erldist.connection.TestNode;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.PacedConnection;
import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.endpoint.DistEndpoint;
import dev.starling.erldist.internal.BusyListener;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A base whose leaves all have sent something when its event loop looks at the sockets. */
@Tag("full")
class ReadTurnsTest {
  private static final String BASE = "base@127.0.0.1";
  private static final int LEAVES = 300;

  private final Base handler = new Base();
  private final TestNode base = TestNode.startWithHandler(BASE, handler, options -> options);
  private final MultiThreadIoEventLoopGroup group =
      new MultiThreadIoEventLoopGroup(1, SocketTransport.best().handlerFactory());
  private final EventLoop leafLoop = group.next();
  private final List<DistEndpoint> endpoints = new ArrayList<>();
  private final List<Connection> leaves = new ArrayList<>();

  private static final class Base extends RecordingHandler implements BusyListener {
    final List<Long> waits = new CopyOnWriteArrayList<>();
    volatile Consumer<Connection> onMessage = from -> {};

    @Override
    public void connected(Connection connection) {
      super.connected(connection);
      if (connection.peer().node().startsWith("truck")) {
        ((PacedConnection) connection).leaveDialsToPeer();
      }
    }

    @Override
    public void received(Connection connection, TupleTerm control, @Nullable Term payload) {
      super.received(connection, control, payload);
      onMessage.accept(connection);
    }

    @Override
    public void callerTurnedAway() {}

    @Override
    public void inputWaited(long nanos) {
      waits.add(nanos);
    }
  }

  @BeforeEach
  void connectLeaves() {
    for (int i = 0; i < LEAVES; i++) {
      leaves.add(connect("truck" + i));
    }
    Await.until("all are connected", () -> handler.connected.size() == LEAVES);
  }

  private Connection connect(String name) {
    DistEndpoint endpoint =
        DistEndpoint.builder(
                NodeName.parse(name + "@127.0.0.1"),
                TestNode.COOKIE,
                node -> CompletableFuture.completedFuture(TestNode.loopback(base.endpoint.port())),
                leafLoop,
                new RecordingHandler())
            .build();
    endpoints.add(Await.result(endpoint.start()));
    return Await.result(endpoint.connect(BASE));
  }

  @AfterEach
  void close() {
    base.close();
    endpoints.forEach(DistEndpoint::close);
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private static void send(Connection from, Term payload) {
    Pid sender = new Pid(Atom.of("any@127.0.0.1"), 1, 0, 1);
    from.send(TupleTerm.of(IntegerTerm.of(6), sender, Atom.EMPTY, Atom.of("x")), payload);
  }

  /** The base reads nothing until the peers have done their work, and have flushed. */
  private void whileBaseIsBlocked(Runnable ofPeers) {
    handler.messages.clear();
    base.onLoop(() -> {
      Await.result(CompletableFuture.runAsync(ofPeers, leafLoop));
      leafLoop.schedule(() -> {}, 20, TimeUnit.MILLISECONDS).syncUninterruptibly();
    });
  }

  @Test
  void aTaskAndAPartnerDoNotWaitForAllLeaves() {
    Connection partner = connect("partner");
    for (int round = 1; round <= 2; round++) {
      CompletableFuture<Integer> beforeTask = new CompletableFuture<>();
      handler.onMessage =
          from -> base.eventLoop.execute(() -> beforeTask.complete(handler.messages.size()));
      handler.waits.clear();

      whileBaseIsBlocked(() -> {
        leaves.forEach(leaf -> send(leaf, Atom.of("leaf")));
        send(partner, Atom.of("partner"));
      });

      Await.until("all have arrived", () -> handler.messages.size() == LEAVES + 1);
      List<Term> order = handler.messages.stream().map(RecordingHandler.Message::payload).toList();
      assertTrue(order.indexOf(Atom.of("partner")) < LEAVES / 2);
      assertTrue(Await.result(beforeTask) < LEAVES / 2);
      Await.until("the wait is reported", () -> !handler.waits.isEmpty());
    }
  }

  @Test
  void aLeafWhoseInputWaitsIsNotSilent() {
    CompletableFuture<Long> heardNow = new CompletableFuture<>();
    handler.onMessage =
        from ->
            base.eventLoop.execute(() ->
                heardNow.complete(
                    handler.connected.stream().filter(it -> it.silentNanos() == 0).count()));

    whileBaseIsBlocked(() -> leaves.forEach(leaf -> send(leaf, Atom.of("leaf"))));

    assertTrue(Await.result(heardNow) > LEAVES / 2);
  }

  @Test
  void theLastMessageOfEachLeafArrivesBeforeItsEnd() {
    whileBaseIsBlocked(() -> {
      leaves.forEach(leaf -> send(leaf, Atom.of("last")));
      leaves.forEach(Connection::close);
    });

    Await.until("all have ended", () -> handler.events.size() == 2 * LEAVES);
    assertEquals(LEAVES, handler.messages.size());
  }

  /** Fails beyond the guard of the handler, which describes it in the log. */
  private static final class Indescribable extends RuntimeException {
    @Override
    public String getMessage() {
      throw new OutOfMemoryError("planted");
    }
  }

  @Test
  void anErrorInWaitingInputEndsOnlyThatConnection() {
    handler.onMessage =
        from -> {
          if (handler.messages.size() == LEAVES / 2) {
            throw new Indescribable();
          }
        };
    for (int ended = 1; ended <= 2; ended++) {
      int expected = ended;
      whileBaseIsBlocked(() -> leaves.forEach(leaf -> send(leaf, Atom.of("leaf"))));

      Await.until("all have arrived", () -> handler.messages.size() == LEAVES + 1 - expected);
      Await.until("one has ended", () -> handler.events.size() == LEAVES + expected);
    }
  }

  @Test
  void moreBytesThanMayWaitArriveWholeAndInOrder() {
    int count = 8;
    int size = 4 * ReadTurns.MAX_BYTES / LEAVES / count;
    whileBaseIsBlocked(() -> {
      for (int i = 0; i < count; i++) {
        BinaryTerm payload = filled(size, i);
        leaves.forEach(leaf -> send(leaf, payload));
      }
    });

    Await.until("all have arrived", () -> handler.messages.size() == count * LEAVES);
    for (Connection leaf : handler.connected) {
      List<Term> ofLeaf =
          handler.messages.stream()
              .filter(message -> message.connection() == leaf)
              .map(RecordingHandler.Message::payload)
              .toList();
      for (int i = 0; i < count; i++) {
        assertEquals(filled(size, i), ofLeaf.get(i));
      }
    }
    assertFalse(handler.waits.isEmpty());
  }

  private static BinaryTerm filled(int size, int value) {
    byte[] bytes = new byte[size];
    Arrays.fill(bytes, (byte) value);
    return BinaryTerm.of(bytes);
  }
}
