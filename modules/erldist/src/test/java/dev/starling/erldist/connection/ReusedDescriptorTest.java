package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.endpoint.DistEndpoint;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A node closes a caller to make room, and accepts another one with the same file descriptor. In
 * the same batch of events, the new socket is then told that the old one has hung up.
 */
@Tag("slow")
@Isolated("other tests would take the descriptor")
class ReusedDescriptorTest {
  /** The control message {@code {ok}} with a binary that is decoded while the socket is paused. */
  private static final String LARGE =
      "000186ae 70 83 68 01 77 02 6f6b 83 6d 000186a0" + "00".repeat(100_000);

  private final EventLoopGroup group = SocketTransport.best().newNodeLoop(false);
  private final EventLoop loop = group.next();
  private final RecordingHandler handler = new RecordingHandler();
  private final List<Socket> sockets = new ArrayList<>();
  private final DistEndpoint base =
      Await.result(
          DistEndpoint.builder(
                  NodeName.parse("base@127.0.0.1"),
                  TestNode.COOKIE,
                  node -> new CompletableFuture<>(),
                  loop,
                  handler)
              .maxHandshakes(1)
              .build()
              .start());

  @AfterEach
  void close() throws IOException {
    base.close();
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void theNewSocketCanPauseAndReadOn() throws IOException {
    for (int round = 1; round <= 4; round++) {
      RawPeer truck = new RawPeer(dialInPlaceOfOneThatHangsUp());
      truck.sendName("truck" + round + "@127.0.0.1", 1).expectStatus("ok");
      truck.finishDialing();

      int connected = round;
      for (int i = 0; i < 3; i++) {
        int count = handler.messages.size() + 1;
        truck.sendHex(LARGE);
        Await.until(
            "the message or the end has arrived",
            () -> handler.messages.size() == count || handler.events.size() > connected);
        assertEquals(connected, handler.events.size(), handler.events::toString);
      }
    }
  }

  private Socket dialInPlaceOfOneThatHangsUp() throws IOException {
    Socket old = dial();
    new RawPeer(old).sendName("old@127.0.0.1", 1).expectStatus("ok");
    return Await.result(
        CompletableFuture.supplyAsync(
            () -> {
              try {
                dial(); // Makes the base close the old socket.
                Socket next = dial();
                old.shutdownOutput();
                return next;
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            },
            loop));
  }

  private Socket dial() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), base.port());
    sockets.add(socket);
    return socket;
  }
}
