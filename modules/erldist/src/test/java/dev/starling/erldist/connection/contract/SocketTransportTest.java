package dev.starling.erldist.connection.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.erldist.connection.Await;
import dev.starling.erldist.connection.RawPeer;
import dev.starling.erldist.connection.TestNode;
import dev.starling.erldist.connection.frame.WireFrames;
import dev.starling.erldist.support.Ports;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the same tests with both socket implementations. */
@ParameterizedClass
@EnumSource(SocketTransport.class)
@Tag("slow")
class SocketTransportTest {
  private static final String US = "m@127.0.0.1";
  private static final String PEER = "p@127.0.0.1";

  /** More than the kernel's buffers on both sides can hold. */
  private static final int LARGE_BYTES = 40_000_000;

  private static final TupleTerm FROM_ANN = fromProcess(1);
  private static final TupleTerm FROM_BOB = fromProcess(2);

  @Parameter SocketTransport transport;

  @BeforeEach
  void assumeAvailable() {
    assumeTrue(
        transport != SocketTransport.EPOLL || Epoll.isAvailable(),
        "epoll is not available on this machine");
  }

  private static TupleTerm fromProcess(int id) {
    Pid sender = new Pid(Atom.of(US), id, 0, 1);
    return TupleTerm.of(IntegerTerm.of(6), sender, Atom.EMPTY, Atom.of("there"));
  }

  private static ServerBootstrap server(EventLoopGroup group, Consumer<Channel> onAccepted) {
    return SocketTransport.server(group.next())
        .childHandler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel accepted) {
                onAccepted.accept(accepted);
              }
            });
  }

  @Test
  void eventLoopReportsItsTransport() {
    try (TestNode node = TestNode.startOn(transport, US)) {
      assertEquals(transport, SocketTransport.of(node.eventLoop));
    }
  }

  @Test
  void loopOfANodeAcceptsAConnectionWhileTasksWait() throws Exception {
    int tasks = 500;
    EventLoopGroup group = transport.newNodeLoop(false);
    try (Socket client = new Socket()) {
      AtomicInteger done = new AtomicInteger();
      CompletableFuture<Integer> doneBefore = new CompletableFuture<>();
      Channel server =
          server(group, accepted -> {})
              .handler(
                  new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object accepted) {
                      doneBefore.complete(done.get());
                      context.fireChannelRead(accepted);
                    }
                  })
              .bind(InetAddress.getLoopbackAddress(), 0)
              .sync()
              .channel();
      CompletableFuture<Void> blocked = new CompletableFuture<>();
      CompletableFuture<Void> connected = new CompletableFuture<>();
      group.execute(() -> {
        blocked.complete(null);
        connected.join();
      });
      blocked.get(10, TimeUnit.SECONDS);
      for (int i = 0; i < tasks; i++) {
        group.execute(() -> {
          workFor(1);
          done.incrementAndGet();
        });
      }
      try {
        client.connect(server.localAddress());
      } finally {
        connected.complete(null);
      }

      // Netty's own loop runs at least 64 tasks in a row.
      assertTrue(doneBefore.get(30, TimeUnit.SECONDS) < 32, doneBefore.get() + " tasks");
    } finally {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void tasksDoNotPileUpWhileSocketsKeepTheLoopOfANodeBusy() throws Exception {
    int reads = 30;
    int tasksPerRead = 5;
    AtomicInteger waiting = new AtomicInteger();
    ChannelInboundHandlerAdapter slowEcho =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object bytes) {
            var unused = context.writeAndFlush(bytes);
            workFor(50);
            for (int i = 0; i < tasksPerRead; i++) {
              waiting.incrementAndGet();
              context.executor().execute(this::task);
            }
          }

          private void task() {
            workFor(1);
            waiting.decrementAndGet();
          }
        };
    EventLoopGroup group = transport.newNodeLoop(false);
    try (Socket client = new Socket()) {
      client.connect(
          server(group, accepted -> accepted.pipeline().addLast(slowEcho))
              .bind(InetAddress.getLoopbackAddress(), 0)
              .sync()
              .channel()
              .localAddress());
      for (int i = 0; i < reads; i++) {
        client.getOutputStream().write(i);
        assertEquals(i, client.getInputStream().read());
      }

      // With only 2 ms for tasks after each read, more than half of them would still wait.
      assertTrue(waiting.get() < reads * tasksPerRead / 4, waiting + " tasks wait");
    } finally {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }

  /** Stands for work that blocks the event loop. */
  private static void workFor(int millis) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @Test
  void refusedConnectionIsReportedAsRefused() throws IOException {
    try (TestNode node = TestNode.startOn(transport, US)) {
      node.ports.put(PEER, Ports.free());
      assertEquals(ConnectFailure.REFUSED, Await.failure(node.endpoint.connect(PEER)).failure());
    }
  }

  @Test
  void smallMessageOvertakesLargeMessageOfAnotherProcess() throws IOException {
    BinaryTerm large = BinaryTerm.wrap(new byte[LARGE_BYTES]);
    try (TestNode node = TestNode.startOn(transport, US);
        RawPeer peer = RawPeer.connect(node, PEER)) {
      node.handler.awaitEvent("connected " + PEER);
      Connection connection = node.handler.connected.get(0);
      node.onLoop(() -> {
        assertTrue(connection.send(FROM_ANN, large));
        assertTrue(connection.send(FROM_ANN, Atom.of("behind")));
        assertTrue(connection.isWritable(), "large messages do not count");
      });
      awaitStandstill(node, connection);
      node.onLoop(() -> assertTrue(connection.send(FROM_BOB, Atom.of("overtakes"))));

      WireFrames frames = peer.frames();
      assertTrue(endsWith(frames.next(), "overtakes"));
      WireFrames.Message whole = frames.next();
      assertEquals(1 + (LARGE_BYTES + 5 - 1) / (16 * 1024), whole.fragments());
      assertTrue(whole.bytes().length > LARGE_BYTES);
      assertTrue(endsWith(frames.next(), "behind"));
      Await.until("everything is sent", () -> pendingBytes(node, connection) == 0);
    }
  }

  @Test
  void largeMessageIsReceivedByTheSameImplementation() {
    byte[] content = new byte[5_000_000];
    content[content.length - 1] = 3;
    try (TestNode a = TestNode.startOn(transport, US);
        TestNode b = TestNode.startOn(transport, PEER)) {
      Connection connection = a.connect(b);
      a.onLoop(() -> {
        connection.send(FROM_ANN, BinaryTerm.wrap(content));
        connection.send(FROM_ANN, Atom.OK);
      });
      Await.until("both arrive", () -> b.handler.messages.size() == 2);
      List<Term> payloads = b.handler.messages.stream().map(m -> (Term) m.payload()).toList();
      assertEquals(List.of(BinaryTerm.wrap(content), Atom.OK), payloads);
    }
  }

  private static boolean endsWith(WireFrames.Message message, String atom) {
    byte[] bytes = message.bytes();
    int length = atom.length();
    return new String(bytes, bytes.length - length, length, StandardCharsets.UTF_8).equals(atom);
  }

  private static long pendingBytes(TestNode node, Connection connection) {
    long[] pending = {0};
    node.onLoop(() -> pending[0] = connection.pendingBytes());
    return pending[0];
  }

  /** Waits until the kernel accepts no more data, because the peer does not read. */
  private static void awaitStandstill(TestNode node, Connection connection) {
    long[] last = {-1};
    Await.until(
        "the kernel accepts no more data",
        () -> {
          long pending = pendingBytes(node, connection);
          boolean still = pending == last[0];
          last[0] = pending;
          return still && pending > 0;
        });
  }
}
