package dev.starling.erldist.epmd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** Tests lookups in the process that serves the EPMD. */
class OwnTablesTest {
  @Test
  void aLookupDoesNotWaitForTheEventLoopThatServesTheEpmd() throws IOException {
    Semaphore resumed = new Semaphore(0);
    try (Host host = new Host()) {
      Host.Member serving = host.member(EpmdPolicy.AUTO).register("a", 5001);
      EpmdService other = host.member(EpmdPolicy.AUTO).register("b", 5002).service();
      serving.loop().eventLoop().execute(resumed::acquireUninterruptibly);
      try {
        assertEquals(5001, Loop.await(other.resolve("a@127.0.0.1")).getPort());
      } finally {
        resumed.release();
      }
    }
  }

  @Test
  void theTableOfAnEpmdThatHasEndedIsNotRead() {
    // No connection holds this name, so it is still in the table after the end.
    EpmdRegistry table = new EpmdRegistry(1, 0);
    table.register(NodeEntry.of("a", 5001, false), true);
    InetSocketAddress address = InetSocketAddress.createUnresolved("ended.invalid", 4369);
    EmbeddedChannel listener =
        new EmbeddedChannel() {
          @Override
          public SocketAddress localAddress() {
            return address;
          }
        };
    OwnTables.add(listener, table);
    assertEquals(OptionalInt.of(5001), OwnTables.port(address, "a"));

    listener.close().syncUninterruptibly();

    assertEquals(OptionalInt.empty(), OwnTables.port(address, "a"));
  }

  @Test
  void anEpmdThatHasEndedIsUnreachable() throws IOException {
    try (Host host = new Host()) {
      host.member(EpmdPolicy.AUTO).register("a", 5001).leave();
      EpmdService other = host.member(EpmdPolicy.AUTO).service();
      ConnectException e = Loop.failureOf(ConnectException.class, other.resolve("a@127.0.0.1"));
      assertEquals(ConnectFailure.EPMD_UNREACHABLE, e.failure());
    }
  }
}
