package dev.starling.erldist.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.contract.SocketTransport;
import dev.starling.erldist.internal.PatientTimeout;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** What lets nodes connect on a machine that is too busy. */
class OverloadTest {
  @Test
  void aServerAcceptsAllWaitingConnectionsInOneTurn() throws Exception {
    CompletableFuture<Integer> firstTurn = new CompletableFuture<>();
    ChannelInboundHandlerAdapter counter =
        new ChannelInboundHandlerAdapter() {
          private int accepted;

          @Override
          public void channelRead(ChannelHandlerContext context, Object child) {
            accepted++;
            ((Channel) child).unsafe().closeForcibly();
          }

          @Override
          public void channelReadComplete(ChannelHandlerContext context) {
            firstTurn.complete(accepted);
          }
        };
    EventLoopGroup group = SocketTransport.best().newNodeLoop(false);
    try {
      Channel server =
          SocketTransport.server(group.next())
              .option(ChannelOption.AUTO_READ, false)
              .handler(counter)
              .childHandler(new ChannelInboundHandlerAdapter())
              .bind(InetAddress.getLoopbackAddress(), 0)
              .sync()
              .channel();
      for (int i = 0; i < 40; i++) {
        try (Socket client = new Socket()) {
          client.connect(server.localAddress());
        }
      }
      server.config().setAutoRead(true);
      assertEquals(40, firstTurn.get(30, TimeUnit.SECONDS));
    } finally {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void aTimeoutDoesNotCountTheDelayOfItsOwnLoop() {
    EmbeddedChannel clock = new EmbeddedChannel();
    clock.freezeTime();
    AtomicInteger fired = new AtomicInteger();
    var timer =
        PatientTimeout.start(clock.eventLoop(), Duration.ofSeconds(1), fired::incrementAndGet);
    clock.advanceTimeBy(1, TimeUnit.MINUTES);
    runFor(clock, 900);
    assertEquals(0, fired.get());
    runFor(clock, 100);
    assertEquals(1, fired.get());
    assertTrue(timer.isDone());
  }

  private static void runFor(EmbeddedChannel clock, int millis) {
    for (int i = 0; i < millis; i++) {
      clock.advanceTimeBy(1, TimeUnit.MILLISECONDS);
      clock.runScheduledPendingTasks();
    }
  }
}
